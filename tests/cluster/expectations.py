# SPDX-License-Identifier: GPL-2.0-or-later
"""A campaign prints one result for a whole trial, so its checks collect their failures. Tests use labtest.Report."""


class Expectations:
    wrong: list[str]

    def expect(self, so: object, otherwise: str) -> bool:
        if not so:
            self.wrong.append(otherwise)
        return bool(so)
