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

my $init = \&PostgreSQL::Test::Cluster::init;
*PostgreSQL::Test::Cluster::init = sub {
	my ($node, %options) = @_;

	$init->(@_);
	my $settings = "shared_preload_libraries = '$library'\nvouch.member_role = member\nvouch.hold_consumers = on\n";
	# The module is passive without WAL senders.
	$settings .= "wal_level = replica\nmax_wal_senders = 4\n" unless $options{allows_streaming};
	$node->append_conf('postgresql.conf', $settings);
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
