# SPDX-License-Identifier: GPL-2.0-or-later
# contrib/package-rpm builds with this.
Name: vouch
Version: 0.2.0
Release: 1%{?dist}
Summary: Proves that a PostgreSQL promotion is safe, or refuses it
License: GPL-2.0-or-later AND LGPL-2.1-or-later
Source0: vouch-%{version}.tar.xz
BuildRequires: autoconf automake gcc libtool make pkgconfig
BuildRequires: pkgconfig(cmocka) pkgconfig(json-c) >= 0.14 pkgconfig(libpq) pkgconfig(libcrypto)
BuildRequires: pkgconfig(libcmap) >= 3.1.0 pkgconfig(libquorum) >= 3.1.0
BuildRequires: pkgconfig(libqb) pkgconfig(libxml-2.0)
BuildRequires: pkgconfig(pacemaker-cib) pkgconfig(pacemaker-fencing)
# The tests' evidence.
BuildRequires: python3
Requires(postun): findutils
Recommends: pacemaker >= 2.1
Recommends: pacemaker-cli

%description
vouch decides whether a PostgreSQL standby may become the primary in a
Pacemaker cluster. It collects the evidence, promotes what it can prove safe,
and refuses the rest. Either way it says why.

%package libs
Summary: Proof that a database promotion is safe: the library

%description libs
libvouch decides from evidence in a JSON document whether a database's standby
may be promoted, and says why. It asks no cluster and no database.

%package devel
Summary: Proof that a database promotion is safe: development files
Requires: %{name}-libs%{?_isa} = %{version}-%{release}

%description devel
What a C program needs to be built with libvouch.

%prep
%setup -q

%build
./autogen.sh
%configure
%make_build

%install
%make_install
find %{buildroot} -name '*.la' -delete

# The compiled tests. The others need programs that a build has no other use for.
%check
make check %{?_smp_mflags} TESTS='$(unit_tests)'

# $1 is 0 at a removal, and 1 at an upgrade. vouch-server@ is not stopped: a removal stops no database.
%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
	systemctl stop vouch-health.socket 'vouch-metrics@*.timer' 'vouch-monitor@*.timer' || :
fi

%postun
if [ "$1" = 0 ] && [ -d /etc/systemd/system ]; then
	find /etc/systemd/system -lname '*/lib/systemd/system/vouch-*' -delete
	[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
fi

%files
%license LICENSE COPYING.GPL-2
%config(noreplace) %{_sysconfdir}/logrotate.d/vouch
%dir %{_sysconfdir}/vouch
%{_bindir}/vouch
%{_bindir}/vouch-promote
%{_libdir}/vouch
%{_libexecdir}/vouch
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
