# SPDX-License-Identifier: LGPL-2.1-or-later
#
# One make, no recursion. Each directory has a Makemodule.am with its sources:
#
#   libvouch_base_la_SOURCES       libvouch.so
#   libvouch_pacemaker_la_SOURCES  the module that talks to the cluster
#   unit_tests          tests/unit/NAME: built from tests/unit/NAME.c alone, linked
#                       with the core and cmocka, run by `make check`
#   developer_programs  built by `make developer-programs`, never installed
#
# To add a source, add its path (from the top) to the variable in the
# Makemodule.am beside it. To add a unit test, add its name to
# tests/unit/Makemodule.am.

AM_CPPFLAGS = -D_GNU_SOURCE= -I$(top_srcdir)/lib -I$(top_srcdir) \
	$(JSON_CFLAGS) $(PQ_CFLAGS) $(QB_CFLAGS) $(XML_CFLAGS) $(OCF_CFLAGS) \
	$(CRYPTO_CFLAGS) -idirafter $(PG_SERVER_INCLUDEDIR) \
	-DVOUCH_OCFDIR='"$(ocfdir)"' \
	-DVOUCH_BINDIR='"$(bindir)"' \
	-DVOUCH_PKGLIBDIR='"$(pkglibdir)"' \
	-DVOUCH_PKGLIBEXECDIR='"$(pkglibexecdir)"' \
	-DVOUCH_SYSCONFDIR='"$(sysconfdir)/vouch"' \
	-DVOUCH_STATEDIR='"$(localstatedir)/lib/vouch"' \
	-DVOUCH_ALERTDIR='"$(localstatedir)/lib/vouch-alerts"'
AM_CFLAGS = -std=gnu17 $(WARN_CFLAGS) $(SANITIZER_FLAGS)
common_ldflags = $(SANITIZER_FLAGS) -Wl,--as-needed -Wl,-z,relro -Wl,-z,now
AM_LDFLAGS = $(common_ldflags) $(NO_LTO_FLAGS)
# Where the speed of a decision matters.
fast_ldflags = $(common_ldflags) $(LTO_FLAGS)

ocfdir = $(OCF_ROOT_DIR)/resource.d/vouch

core_libs = $(QB_LIBS) $(JSON_LIBS) $(PQ_LIBS) $(CRYPTO_LIBS)

bin_PROGRAMS =
check_PROGRAMS =
lib_LTLIBRARIES =
noinst_LTLIBRARIES =
pkglib_LTLIBRARIES =
include_HEADERS =
dist_pkgdata_DATA =
BUILT_SOURCES =
TESTS =
CLEANFILES =
EXTRA_DIST = autogen.sh LICENSE COPYING.GPL-2 COPYING.LGPL-2.1
unit_tests =
libvouch_base_la_SOURCES =
developer_programs =

include lib/Makemodule.am
include lib/kernel/Makemodule.am
include lib/common/Makemodule.am
include lib/evidence/Makemodule.am
include lib/engines/Makemodule.am
include lib/cluster/Makemodule.am
include lib/authority/Makemodule.am
include lib/storage/Makemodule.am
include lib/log/Makemodule.am
include lib/records/Makemodule.am
include lib/standby/Makemodule.am
include lib/explain/Makemodule.am
include lib/summary/Makemodule.am
include lib/resource/Makemodule.am
include lib/call/Makemodule.am
include lib/diagnosis/Makemodule.am
include lib/commands/Makemodule.am
include lib/api/Makemodule.am
include agents/Makemodule.am
include ocf/Makemodule.am
include module/Makemodule.am
include tests/unit/Makemodule.am
include tests/cases/Makemodule.am
include tests/bench/Makemodule.am
include tests/model/Makemodule.am
include tests/simulator/Makemodule.am
include tests/mutants/Makemodule.am
include tests/fuzz/Makemodule.am
include tests/crash/Makemodule.am
include tests/proofs/Makemodule.am
include tests/cluster/Makemodule.am
include contrib/Makemodule.am

# A tarball has every file of the repository, whatever the lists here contain.
dist-hook:
	$(top_srcdir)/contrib/export '$(distdir)'
# The agents' directory is not below the prefix.
AM_DISTCHECK_CONFIGURE_FLAGS = --with-ocf-root="$$dc_install_base/lib/ocf"
# `make distcheck` runs the compiled tests, as the builds of the packages do. The other tests read
# the repository, write below its build/, or start servers: `make check` has run them before.
AM_MAKEFLAGS = $(if $(filter distcheck,$(MAKECMDGOALS)),TESTS='$$(unit_tests)')

EXTRA_PROGRAMS = $(developer_programs)
developer-programs: $(developer_programs)
.PHONY: developer-programs

check_PROGRAMS += $(unit_tests)
TESTS += $(unit_tests)
AM_TESTS_ENVIRONMENT = TOP_SRCDIR='$(abs_top_srcdir)' TOP_BUILDDIR='$(abs_top_builddir)'; \
	export TOP_SRCDIR TOP_BUILDDIR;
CLEANFILES += $(developer_programs)
