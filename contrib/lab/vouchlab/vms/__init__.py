# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster of virtual machines. See virtual-machines.md in the lab's directory."""
