# SPDX-License-Identifier: GPL-2.0-or-later
# Loads the server module into each server of one of PostgreSQL's TAP tests, and records whether the module is active after each start.
# A query for that would change the statistics and the logs that the tests check.
package WithModule;

use strict;
use warnings;
no warnings 'redefine';

use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;

my $library = $ENV{VOUCH_LIBRARY};

# Otherwise every standby would hold reads. PostgreSQL::Test::Utils has removed the variable.
$ENV{PGSERVICEFILE} = '/nonexistent/vouch.service';

# PostgreSQL 15's tests do not know INITDB_TEMPLATE, and initdb would take most of their time.
my $run = \&PostgreSQL::Test::Utils::system_or_bail;
*PostgreSQL::Test::Utils::system_or_bail = sub {
	return $run->("@_" =~ /^initdb -D (\S+) -A trust -N$/ ? ('cp', '-a', $ENV{INITDB_TEMPLATE}, $1) : @_);
};

my $init = \&PostgreSQL::Test::Cluster::init;
*PostgreSQL::Test::Cluster::init = sub {
	my ($node, %options) = @_;

	$init->(@_);
	my $settings = "shared_preload_libraries = '$library'\nvouch.member_role = member\nvouch.hold_consumers = $ENV{VOUCH_HOLD_CONSUMERS}\n";
	# The module is passive without WAL senders.
	$settings .= "wal_level = replica\nmax_wal_senders = 4\n" unless $options{allows_streaming};
	$node->append_conf('postgresql.conf', $settings);
};

sub request {
	my ($node, $sql) = @_;

	return unless grep { slurp_file($_) =~ /^\s*synchronous_standby_names/m } glob($node->data_dir . '/postgresql*.conf');
	local $ENV{PGAPPNAME} = 'vouch';
	$node->safe_psql('postgres', $sql);
}

# A new primary holds reads until a standby connects. The agent of two nodes releases them too.
my $promote = \&PostgreSQL::Test::Cluster::promote;
*PostgreSQL::Test::Cluster::promote = sub {
	$promote->(@_);
	request($_[0], "SET vouch.reads = 'release'");
};

# A reload does not change the contract, so this requests the value of the files as the agent would.
my $serial = 0;
sub contract_request {
	$serial++;
	request($_[0], qq{
		SELECT format('SET vouch.contract = %L', concat_ws(' ', current_setting('vouch.state')::json->>'run', $serial, setting))
		FROM pg_file_settings WHERE name = 'synchronous_standby_names' ORDER BY seqno DESC LIMIT 1 \\gexec});
}

my $reload = \&PostgreSQL::Test::Cluster::reload;
*PostgreSQL::Test::Cluster::reload = sub {
	$reload->(@_);
	contract_request($_[0]);
};

# Only the agent may call pg_promote().
my $psql = \&PostgreSQL::Test::Cluster::psql;
*PostgreSQL::Test::Cluster::psql = sub {
	local $ENV{PGAPPNAME} = $_[2] =~ /pg_promote/ ? 'vouch' : $ENV{PGAPPNAME};
	my @result = wantarray ? $psql->(@_) : scalar $psql->(@_);

	contract_request($_[0]) if $_[2] =~ /pg_reload_conf/;
	return wantarray ? @result : $result[0];
};

my $update_pid = \&PostgreSQL::Test::Cluster::_update_pid;
*PostgreSQL::Test::Cluster::_update_pid = sub {
	my ($node) = @_;

	$update_pid->(@_);
	my $maps = $node->{_pid} && eval { slurp_file("/proc/$node->{_pid}/maps") } or return;
	my $is_active = index($maps, $library) >= 0 && slurp_file($node->logfile) !~ /server module/;
	append_to_file($ENV{VOUCH_STARTS}, $is_active ? "active\n" : "passive\n");
};

1;
