# SPDX-License-Identifier: GPL-2.0-or-later
"""Roles: the replication role, the superuser, and settings that roles carry."""
from ordinary.dba import NAMED, calmly, doctor_says, harmless, in_turn, psql, typed, undisturbed
from trial import Action, Trial, own_lab
from weeks_cluster import Cluster

OF_ALL = ("statement_timeout = '30s'", "lock_timeout = '1s'", "idle_in_transaction_session_timeout = '1s'",
          "default_transaction_isolation = serializable", "default_transaction_deferrable = on", "search_path = app, public")


def told(check: str, *phrases: str) -> Action:
    return lambda c: doctor_says(c, c.named("standby"), check, *phrases)


def locked_out(name: str, tells: str, wrong: str, right: str, advice: str) -> Trial:
    """No agent can let the replication role in again, as that is the administrator's to decide."""
    return Trial(name, tells, in_turn(typed(wrong), told("role", advice)), warns="role", fix=typed(right), now=NAMED)


def superuser_without_login(c: Cluster) -> None:
    node = c.named("primary")
    with undisturbed(c):
        psql(c, node, "create role admin superuser login", "alter role postgres nologin")
    doctor_says(c, node, "role", "ALTER ROLE postgres LOGIN")
    psql(c, node, "alter role postgres login", user="admin")


def expires_soon(c: Cluster) -> None:
    c.sql("do $$begin execute format('alter role vouch valid until %L', now() + interval '3 days'); end$$")


def password_changed(c: Cluster) -> None:
    c.sql("alter role vouch password 'of the next quarter'")


def password_written(c: Cluster) -> None:
    for node in c.members:
        c.shell(node, "echo '*:*:*:vouch:of the next quarter' > /etc/vouch/passfile")


def of_role(name: str, tells: str, role: str, *settings: str) -> Trial:
    return Trial(name, tells, harmless(*("alter role %s set %s" % (role, setting) for setting in settings)),
                 typed("alter role %s reset all" % role), now="vouch's sessions set their own values.")


ON_ANY_CLUSTER = True
TRIALS = [
    locked_out("vouch-nologin", "An audit takes LOGIN from the replication role.", "alter role vouch nologin",
               "alter role vouch login", 'ALTER ROLE "vouch" LOGIN'),
    locked_out("vouch-noreplication", "An audit takes REPLICATION from the replication role.", "alter role vouch noreplication",
               "alter role vouch replication", 'ALTER ROLE "vouch" REPLICATION'),
    locked_out("vouch-renamed", "The replication role gets another name.", "alter role vouch rename to replicator",
               "alter role replicator rename to vouch", 'CREATE ROLE "vouch" LOGIN REPLICATION'),
    Trial("vouch-dropped-and-made-again", "The replication role is dropped with its grants, and made again without them.",
          harmless("drop owned by vouch", "drop role vouch", "create role vouch login replication"), drawn=False),
    Trial("vouch-connection-limit", "The replication role may have one connection; PostgreSQL does not count those of replication.",
          typed("alter role vouch connection limit 1"), typed("alter role vouch connection limit -1")),
    Trial("postgres-nologin", "Personal superusers are made, and the role postgres loses LOGIN for a while.",
          superuser_without_login, typed("drop role admin")),
    # A standby answers no serializable session, so the weeks could not see that a node is back.
    Trial("settings-of-all-roles", "`ALTER ROLE ALL` sets timeouts, serializable transactions and another search path.",
          harmless(*("alter role all set " + setting for setting in OF_ALL)), typed("alter role all reset all"), drawn=False),
    of_role("settings-of-vouch", "The replication role is made read-only, with tight limits and without a search path.", "vouch",
            "default_transaction_read_only = on", "statement_timeout = 1", "idle_session_timeout = 1", "temp_file_limit = 0",
            "work_mem = '64kB'", "search_path = ''", "wal_sender_timeout = 100", "bytea_output = escape"),
    of_role("habits-of-postgres", "The superuser gets a person's habits: German dates, a time zone, LATIN1, quoted names.",
            "postgres", "datestyle = 'German, DMY'", "intervalstyle = iso_8601", "timezone = 'Asia/Kathmandu'",
            "client_encoding = latin1", "quote_all_identifiers = on", "extra_float_digits = -10", "array_nulls = off",
            "transform_null_equals = on", "standard_conforming_strings = off", "exit_on_error = on"),
    Trial("application-asynchronous", "The role of a bulk load gets `synchronous_commit = off` in one database.",
          harmless("create role loader login", "alter role loader in database postgres set synchronous_commit = off"),
          typed("drop role loader")),
    Trial("many-roles", "Two thousand roles are made, each in a group and with a setting of its own.",
          harmless("create role staff",
                   "do $$begin for n in 1..2000 loop execute format('create role staff_%s login in role staff; "
                   "alter role staff_%1$s set work_mem = 8192', n); end loop; end$$"),
          typed("do $$begin for n in 1..2000 loop execute format('drop role staff_%s', n); end loop; end$$", "drop role staff")),
    Trial("vouch-password-expires", "A policy lets the password of the replication role end in three days; then it is changed.",
          calmly(in_turn(expires_soon, told("role", "VALID UNTIL"), password_changed, password_written)), warns="role",
          fix=typed("alter role vouch valid until 'infinity'"), lab=own_lab("--passwords"), now=NAMED),
]
