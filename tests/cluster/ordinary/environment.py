# SPDX-License-Identifier: GPL-2.0-or-later
"""What root's shell, or Pacemaker's service, hands down to the programs of vouch."""
from ordinary.on_nodes import everywhere, pacemaker_restart, tools_agree, undisturbed
from trial import Action, Trial
from weeks_cluster import Cluster

# As somebody has them who works with another database all day.
OF_A_SERVICE = ("PGSERVICE=reports", "PGHOSTADDR=127.0.0.1")
OF_A_CLIENT = ("PGHOST=localhost", "PGPORT=6432", "PGUSER=app", "PGDATABASE=shop", "PGPASSWORD=other", "PGDATA=/srv/other",
               "PGSSLMODE=verify-full", "PGCHANNELBINDING=require", "PGTZ=Asia/Kolkata", "PGDATESTYLE=German",
               "PGCLIENTENCODING=LATIN1", "PGOPTIONS=-cstatement_timeout=1", "PGTARGETSESSIONATTRS=read-write")


def of_pacemaker(before: str) -> Action:
    def do(c: Cluster) -> None:
        with undisturbed(c):
            pacemaker_restart(c, before)
    return do


def from_cron(c: Cluster) -> None:
    tools_agree(c, "sh", "-c", 'umask 077; cd $(mktemp -d); rmdir "$PWD"; exec env -i PATH=/usr/bin:/bin "$@" <&-', "-")


def noisy(c: Cluster) -> None:
    everywhere("echo 'echo Welcome. This machine is watched.; echo no tty >&2; cd /tmp' > /etc/profile.d/welcome.sh; "
               "printf '%s\\n' '\\timing on' '\\x on' '\\set AUTOCOMMIT off' '\\echo hello' > ~postgres/.psqlrc; "
               "echo 'echo hello; exit' > ~postgres/.bash_profile")(c)
    tools_agree(c, "env", "BASH_ENV=/etc/profile.d/welcome.sh", "PSQLRC=/var/lib/postgresql/.psqlrc")


TRIALS = [
    Trial("root-has-client-variables", "Root's profile sets `PGSERVICE`, `PGSSLMODE` and more for another database than vouch's.",
          lambda c: tools_agree(c, "env", *OF_A_SERVICE, *OF_A_CLIENT),
          now="The programs of vouch drop such variables before they connect."),
    Trial("pacemaker-has-pg-variables", "Pacemaker is restarted on all nodes with `PGSERVICE` and other `PG*` variables.",
          of_pacemaker(" ".join(OF_A_SERVICE + OF_A_CLIENT)), pacemaker_restart,
          now="The agent drops such variables before it connects."),
    Trial("pacemaker-hardened", "Pacemaker's service gets the umask 077, 256 open files, no core files, no `HOME`, and a `LANG` "
          "that is not installed.", of_pacemaker("umask 077; ulimit -n 256; ulimit -c 0; unset HOME LC_ALL; LANG=sv_SE.UTF-8"),
          pacemaker_restart),
    Trial("typed-by-cron", "The tools run as from cron: only a short `PATH`, no input, the umask 077, in a directory that is gone.",
          from_cron),
    Trial("noisy-profiles", "The shells' profiles print a banner, and `~postgres/.psqlrc` turns timing on and autocommit off.",
          noisy, everywhere("rm -f /etc/profile.d/welcome.sh ~postgres/.psqlrc ~postgres/.bash_profile")),
]
