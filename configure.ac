dnl SPDX-License-Identifier: LGPL-2.1-or-later
AC_PREREQ([2.69])
AC_INIT([vouch], [0.4.0])
AC_CONFIG_SRCDIR([lib/vouch.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AC_CONFIG_HEADERS([config.h])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects no-dist-gzip dist-xz no-define])
AM_SILENT_RULES([yes])

AC_PROG_CC
AC_USE_SYSTEM_EXTENSIONS
dnl No static library: the one interface is the shared library, and everything
dnl in this tree is then compiled once.
LT_INIT([disable-static dlopen])
AC_SYS_LARGEFILE
AC_PROG_SED
dnl Python generates the wrappers of lib/engines/postgresql/unprivileged.
AM_PATH_PYTHON([3.9])
PKG_PROG_PKG_CONFIG([0.29])

AC_ARG_ENABLE([fatal-warnings],
	[AS_HELP_STRING([--enable-fatal-warnings], [a compiler warning ends the build])],
	[], [enable_fatal_warnings=no])
AC_ARG_ENABLE([sanitizers],
	[AS_HELP_STRING([--enable-sanitizers], [build with the address and undefined-behaviour sanitizers])],
	[], [enable_sanitizers=no])
AC_ARG_WITH([ocf-root],
	[AS_HELP_STRING([--with-ocf-root=DIR], [where OCF resource agents live (default: as Pacemaker says, else /usr/lib/ocf)])],
	[OCF_ROOT_DIR="$withval"], [OCF_ROOT_DIR=""])

PKG_CHECK_MODULES([QB], [libqb >= 2.0])
PKG_CHECK_MODULES([JSON], [json-c >= 0.14])
PKG_CHECK_MODULES([PQ], [libpq >= 13])
PKG_CHECK_MODULES([CRYPTO], [libcrypto >= 1.1.1])
PKG_CHECK_MODULES([SYSTEMD], [libsystemd >= 237])
PKG_CHECK_MODULES([CMOCKA], [cmocka >= 1.1])
dnl Its quorum tells ring, members and quorum in one notice since then.
PKG_CHECK_MODULES([COROSYNC], [libcmap >= 3.1.0 libquorum >= 3.1.0], [],
	[AC_MSG_ERROR([vouch needs Corosync 3.1.0 or later, with its headers: $COROSYNC_PKG_ERRORS])])
PKG_CHECK_MODULES([XML], [libxml-2.0])
PKG_CHECK_MODULES([PACEMAKER], [pacemaker-fencing >= 2.1 pacemaker-cib glib-2.0])
dnl Only headers are used of this one: OCF codes and names.
PKG_CHECK_MODULES([OCF], [pacemaker-service >= 2.1])

dnl Not ours to warn about.
PACEMAKER_CFLAGS=$(echo "$PACEMAKER_CFLAGS" | $SED 's/-I/-isystem /g')
OCF_CFLAGS=$(echo "$OCF_CFLAGS" | $SED 's/-I/-isystem /g')

saved_CPPFLAGS="$CPPFLAGS"
CPPFLAGS="$CPPFLAGS $OCF_CFLAGS"
AC_CHECK_HEADERS([crm/common/agents.h crm/common/results.h crm/services.h], [],
	[AC_MSG_ERROR([Pacemaker's headers are missing; on Debian: apt-get install pacemaker-dev])],
	[AC_INCLUDES_DEFAULT])
CPPFLAGS="$saved_CPPFLAGS"

dnl The page checksum is in a server header. Any major version will do, and
dnl pg_config may belong to one whose headers are not installed.
AC_ARG_VAR([PG_SERVER_INCLUDEDIR], [directory of PostgreSQL's server headers])
AC_MSG_CHECKING([for PostgreSQL's server headers])
AS_IF([test -z "$PG_SERVER_INCLUDEDIR"], [
	for PG_SERVER_INCLUDEDIR in "$(pg_config --includedir-server 2>/dev/null)" \
		"$($PKG_CONFIG --variable=includedir libpq)/server" \
		/usr/include/postgresql/*/server /usr/include/pgsql/server /usr/pgsql-*/include/server; do
		test ! -f "$PG_SERVER_INCLUDEDIR/storage/checksum_impl.h" || break
	done])
AS_IF([test -f "$PG_SERVER_INCLUDEDIR/storage/checksum_impl.h"],
	[AC_MSG_RESULT([$PG_SERVER_INCLUDEDIR])],
	[AC_MSG_RESULT([no])
	 AC_MSG_ERROR([PostgreSQL's storage/checksum_impl.h is missing; set PG_SERVER_INCLUDEDIR, or on Debian: apt-get install postgresql-server-dev-all])])

AS_IF([test -z "$OCF_ROOT_DIR"],
	[ocf_resource_dir=$($PKG_CONFIG --variable=ocfdir pacemaker 2>/dev/null)
	 AS_CASE([$ocf_resource_dir],
		[*/resource.d], [OCF_ROOT_DIR=${ocf_resource_dir%/resource.d}],
		[OCF_ROOT_DIR=/usr/lib/ocf])])
AC_SUBST([OCF_ROOT_DIR])

dnl Warnings are asked for one by one, so that another compiler's lack of one
dnl does not stop the build.
AC_DEFUN([VOUCH_TRY_FLAG], [
	AC_MSG_CHECKING([whether $CC takes $1])
	saved_CFLAGS="$CFLAGS"
	CFLAGS="$CFLAGS -Werror $1"
	AC_COMPILE_IFELSE([AC_LANG_PROGRAM([], [])],
		[AC_MSG_RESULT([yes]); $2="$$2 $1"],
		[AC_MSG_RESULT([no])])
	CFLAGS="$saved_CFLAGS"
])
WARN_CFLAGS=""
m4_foreach_w([flag], [-Wall -Wextra -Wshadow -Wconversion -Wformat-security
	-Wstrict-prototypes -Wmissing-prototypes -Wold-style-definition -Wvla
	-Wpointer-arith -Wwrite-strings -Wundef -Wimplicit-fallthrough
	-fstack-protector-strong],
	[VOUCH_TRY_FLAG(flag, [WARN_CFLAGS])])
AS_IF([test "x$enable_fatal_warnings" = xyes], [WARN_CFLAGS="$WARN_CFLAGS -Werror"])
AC_SUBST([WARN_CFLAGS])

SANITIZER_FLAGS=""
AS_IF([test "x$enable_sanitizers" = xyes],
	[SANITIZER_FLAGS="-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer"])
AC_SUBST([SANITIZER_FLAGS])
AM_CONDITIONAL([SANITIZERS], [test "x$enable_sanitizers" = xyes])

dnl The kernel is many small functions in several files. Optimised as one when it
dnl is linked, it decides a third faster. That takes a second for each link, so
dnl that programs are linked without it, unless the builder's CFLAGS ask for it.
LTO_FLAGS=""
NO_LTO_FLAGS=""
AS_CASE([" $CFLAGS $enable_sanitizers "], [*" -flto"* | *" yes "*], [], [
	AC_MSG_CHECKING([whether $CC optimises when it links])
	saved_CFLAGS="$CFLAGS"
	CFLAGS="$CFLAGS -Werror -flto=auto -ffat-lto-objects"
	AC_LINK_IFELSE([AC_LANG_PROGRAM([], [])],
		[AC_MSG_RESULT([yes])
		 LTO_FLAGS="-flto=auto -ffat-lto-objects"
		 NO_LTO_FLAGS="-fno-lto"],
		[AC_MSG_RESULT([no])])
	CFLAGS="$saved_CFLAGS"])
AC_SUBST([LTO_FLAGS])
AC_SUBST([NO_LTO_FLAGS])

AC_CONFIG_FILES([Makefile lib/vouch.pc])
AC_OUTPUT

AC_MSG_NOTICE([
  vouch $PACKAGE_VERSION
  prefix:          $prefix
  OCF agents:      $OCF_ROOT_DIR/resource.d/vouch
  fatal warnings:  $enable_fatal_warnings
  sanitizers:      $enable_sanitizers])
