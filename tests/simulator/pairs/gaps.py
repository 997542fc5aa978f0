# SPDX-License-Identifier: GPL-2.0-or-later
"""The vetoes without two histories. A row of limits.md is named by its first words."""

# These rows are about unsupported configurations.
UNSUPPORTED = (
    "Fencing is disabled",
    "A fence device reports success before the machine is off",
    "There is only watchdog fencing",
    "A member is a remote node",
    "The clone lacks `notify=true`",
    "`record-pending=false` is set",
)

# These promotions would do their harm only later. Each row has a counterexample in judge/harmful.py, which lifts its veto.
REFUTED = {
    "A member that the majority needs": "no majority stores a grant",
}
