# SPDX-License-Identifier: GPL-2.0-or-later
"""The commits of files/lab-client. Each guest runs its own client, so even an isolated primary has a client."""

import re

from .guest import Guest

SCHEMA = """create role root login;
create table acked (id uuid primary key default gen_random_uuid());
grant all on acked to root;
create function insert_on_primary(out key uuid) language plpgsql as $$ begin
    if not pg_is_in_recovery() then insert into acked default values returning id into key; end if;
end $$;"""


def acknowledged(*guests: Guest) -> set[str]:
    return {key for guest in guests for key in re.findall(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", guest.read("acks"))}


def verify(primary: Guest, guests: list[Guest]) -> tuple[int, int]:
    """Returns how many commits the guests have acknowledged, and how many of them the primary lacks."""
    keys = acknowledged(*guests)
    return len(keys), len(keys - set(primary.sql("select id from acked").split()))
