# SPDX-License-Identifier: GPL-2.0-or-later
"""The reasons why a mutation of `mutate` can do no harm. A key is the beginning of a mutation's name: a file, a function, or one mutation.

Harm is a lost commit, a split brain, a crash, or an outage that the product would not have without the mutation.
"""
HARMLESS: dict[str, str] = {
}
