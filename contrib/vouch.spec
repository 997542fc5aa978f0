# SPDX-License-Identifier: GPL-2.0-or-later
# contrib/package-rpm builds the packages from this file.
# The programs' own name for the library (lib/Makemodule.am) is private to the main package.
%global __provides_exclude_from ^%{_libdir}/vouch/
%global __requires_exclude ^libvouch[.]so[.][0-9]+[(]
# Two packages have the library, so they cannot both have a link for its build id.
%global _build_id_links none

# The package has a server module for each supported PostgreSQL whose server headers are installed.
# --define 'pgmajorversion 17' requires those of the PGDG, and --define 'pg_config PATH...' chooses the versions.
%global modules %{?pg_config:PG_CONFIGS='%{pg_config}'}

Name: vouch
Version: 0.4.0
Release: 1%{?dist}
Summary: PostgreSQL failover for Pacemaker that proves each promotion safe
License: GPL-2.0-or-later AND LGPL-2.1-or-later
Source0: vouch-%{version}.tar.xz
BuildRequires: autoconf automake gcc libtool make pkgconfig
BuildRequires: pkgconfig(cmocka) pkgconfig(json-c) >= 0.14 pkgconfig(libpq) pkgconfig(libcrypto) pkgconfig(libsystemd)
BuildRequires: pkgconfig(libcmap) >= 3.1.0 pkgconfig(libquorum) >= 3.1.0
BuildRequires: pkgconfig(libqb) pkgconfig(libxml-2.0) pkgconfig(glib-2.0)
BuildRequires: pkgconfig(pacemaker-cib) pkgconfig(pacemaker-fencing) pkgconfig(pacemaker-service)
# PGXS and the server headers, which include those of GSSAPI and ICU.
%if 0%{?pgmajorversion}
BuildRequires: postgresql%{pgmajorversion}-devel
%else
BuildRequires: postgresql-server-devel
%endif
BuildRequires: pkgconfig(krb5-gssapi) pkgconfig(icu-i18n)
# Generates the evidence documents for the tests.
BuildRequires: python3
Requires: diffutils findutils /usr/bin/openssl
Requires(post): (policycoreutils if selinux-policy)
Requires(postun): findutils
# The Pacemaker module works only with the library of its own build.
Requires: (%{name}-libs%{?_isa} = %{version}-%{release} if %{name}-libs%{?_isa})
Recommends: pacemaker >= 2.1
Recommends: pacemaker-cli

%description
vouch manages PostgreSQL failover in a Pacemaker cluster. It promotes a
standby only after proving that no acknowledged commit is lost and that no
other node can write. Otherwise it vetoes the promotion, and reports the cause.

%package libs
Summary: Proof that a database promotion is safe: the library
# The library loads libpq on first use, so RPM does not find this dependency.
Recommends: libpq.so.5()(64bit)

%description libs
libvouch decides from the evidence in a JSON document whether a standby may be
promoted, and explains the decision. It also promotes and demotes a server,
which needs libpq and, in a Pacemaker cluster, the package vouch.

%package devel
Summary: Proof that a database promotion is safe: development files
Requires: %{name}-libs%{?_isa} = %{version}-%{release}

%description devel
The files for building C programs with libvouch.

%prep
%setup -q

%build
./autogen.sh
%configure
%make_build %{modules}

%install
%make_install %{modules}
ls %{buildroot}%{_libdir}/vouch/postgresql/*/vouch.so ||
	{ echo "error: no supported PostgreSQL has its server headers installed" >&2; exit 1; }
find %{buildroot} -name '*.la' -delete
# The directory must exist before vouch runs, so that it gets its SELinux context.
mkdir -p %{buildroot}%{_localstatedir}/lib/vouch

# Runs only the compiled tests. The other tests would need more build dependencies.
%check
make check %{?_smp_mflags} PG_CONFIGS=none TESTS='$(unit_tests)'

# The health service is restarted while its socket keeps listening.
%post
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || :
	systemctl try-restart vouch-health@all.service || :
fi

%posttrans
if [ -e /etc/selinux/config ] && command -v semodule >/dev/null; then
	semodule -X 200 -i %{_datadir}/vouch/vouch.cil && restorecon -R %{_localstatedir}/lib/vouch || :
fi

# $1 is 0 for a removal, and 1 for an upgrade. vouch-server@ keeps running, because removing
# the package must not stop a database.
%preun
if [ "$1" = 0 ] && [ -e %{_datadir}/vouch/removal-check ]; then
	%{_datadir}/vouch/removal-check || exit 1
fi
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
	systemctl stop vouch-health.socket 'vouch-metrics@*.timer' 'vouch-monitor@*.timer' || :
fi

%postun
if [ "$1" = 0 ] && [ -e /etc/selinux/config ] && command -v semodule >/dev/null; then
	semodule -X 200 -r vouch && restorecon -Ri %{_localstatedir}/lib/vouch || :
fi
if [ "$1" = 0 ] && [ -d /etc/systemd/system ]; then
	find /etc/systemd/system -lname '*/lib/systemd/system/vouch-*' -delete
	rm -f /run/systemd/system/postgres*.service.d/vouch-*.conf
	[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
fi

%files
%license LICENSE COPYING.GPL-2 COPYING.LGPL-2.1
%config(noreplace) %{_sysconfdir}/logrotate.d/vouch
%dir %{_sysconfdir}/vouch
%dir %{_localstatedir}/lib/vouch
%{_bindir}/vouch
%{_bindir}/vouch-promote
%{_libdir}/vouch
%{_libexecdir}/vouch
%{_prefix}/lib/firewalld/services/vouch*.xml
%{_prefix}/lib/ocf/resource.d/vouch
%{_prefix}/lib/systemd/system/vouch-*
%{_datadir}/bash-completion/completions/vouch*
%{_datadir}/doc/vouch
%{_mandir}/man*/*vouch*
%{_datadir}/vouch

%files libs
%license LICENSE COPYING.LGPL-2.1
%{_libdir}/libvouch.so.*

%files devel
%{_includedir}/vouch.h
%{_libdir}/libvouch.so
%{_libdir}/pkgconfig/vouch.pc
