# SPDX-License-Identifier: GPL-2.0-or-later
"""All golden cases, whichever file they stand in, and the evidence of each as a document that can be read."""
import importlib
import json
from typing import Any, Callable

import cases

for more in ("corners", "faults", "test_branches", "test_devices", "test_histories", "test_policies", "test_resume", "test_stopped",
             "witnesses", "test_amendments", "interrupted", "rivals", "restarted"):
    importlib.import_module(more)

# What it must decide, what makes its evidence, and its description.
Case = tuple[str, Callable[[], dict[str, Any]], str]
CASES: dict[str, Case] = cases.CASES


def document(name: str) -> str:
    """The evidence of a case."""
    _, build, _ = CASES[name]
    return json.dumps(build(), indent=1) + "\n"
