# SPDX-License-Identifier: LGPL-2.1-or-later
MODULE_big = vouch
OBJS = catalogs.o commit.o consumer.o contract.o epoch.o reads.o self_test.o sender.o session.o settings.o subscription.o vouch.o wait.o
PGFILEDESC = "vouch - keeps commits invisible until they are replicated"

PG_CONFIG ?= pg_config
PGXS := $(shell $(PG_CONFIG) --pgxs)
include $(PGXS)

$(OBJS): module.h

# PostgreSQL 18 may have been built by GCC 14, and older compilers reject this option.
override CFLAGS := $(filter-out -Wmissing-variable-declarations,$(CFLAGS))
