# SPDX-License-Identifier: GPL-2.0-or-later
"""Builds a library that gives a server another collation version."""
import re
import subprocess
import tempfile

from labtest import PG_BIN

# An ICU of another release, as PostgreSQL sees it: another version, and another order.
OTHER_ICU = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>
typedef int compare(const void *, const char *, int32_t, const char *, int32_t, int *);
void ucol_getVersion_ICU(const void *collator, uint8_t version[4])
{
	(void)collator;
	version[0] = version[1] = 9;
	version[2] = version[3] = 0;
}
int ucol_strcollUTF8_ICU(const void *collator, const char *a, int32_t n, const char *b, int32_t m, int *status)
{
	compare *real = (compare *)dlsym(RTLD_NEXT, "ucol_strcollUTF8_ICU");
	return -real(collator, a, n, b, m, status);
}
"""
LIBRARY = "/var/lib/postgresql/other-icu.so"
VERSION = "SELECT pg_collation_actual_version(oid) FROM pg_collation WHERE collname = 'und-x-icu'"


def other_icu() -> bytes:
    with open(PG_BIN + "postgres", "rb") as f:
        found = re.search(rb"ucol_getVersion(_\d+)", f.read())
    source = OTHER_ICU.replace("_ICU", found.group(1).decode() if found else "")
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run(["gcc", "-shared", "-fPIC", "-x", "c", "-", "-o", directory + "/icu.so", "-ldl"], input=source,
                       text=True, check=True)
        with open(directory + "/icu.so", "rb") as f:
            return f.read()
