# SPDX-License-Identifier: GPL-2.0-or-later
"""The README's playbook builds a cluster on bare Debian machines. The long test test_playbook also changes that cluster."""
import pytest

from playbooks import build, on_bare_machines


def test_installation(report):
    on_bare_machines(report, build)
    if not report.results:
        pytest.skip("this machine cannot boot nodes with systemd")
