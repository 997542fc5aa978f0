# SPDX-License-Identifier: GPL-2.0-or-later
"""The account of the database's user, and the account that runs the commands."""
from ordinary.on_nodes import AS_POSTGRES, everywhere, harmless, in_standby, put_back, saved, tools_agree, undisturbed
from trial import Trial, own_lab
from weeks_cluster import Cluster

FILES = ("/etc/passwd", "/etc/group", "/etc/shadow", "/etc/gshadow")
AS_BEFORE = everywhere(put_back(*FILES))
# Only inside the directories that are the node's own.
RENUMBER = ("old=$(id -u postgres); sed -i \"/^postgres:/s/:$old:/:%s:/\" /etc/passwd; "
            "find /var/lib/postgresql/vouch /var/lib/vouch /var/log/postgresql /run/postgresql "
            "-uid $old -exec chown -h postgres {} +")


def stray_passwords(c: Cluster) -> None:
    everywhere("cd ~postgres; echo '*:*:*:*:outdated' > .pgpass; chown postgres: .pgpass; chmod 644 .pgpass")(c)
    tools_agree(c, "env", "PGPASSWORD=other")


def renumbered(c: Cluster) -> None:
    node = c.kept["node"] = c.named("standby")
    c.kept["number"] = c.it.on(node, "id", "-u", "postgres").stdout.strip()
    with in_standby(c, node):
        c.shell(node, RENUMBER % 2026)


def number_back(c: Cluster) -> None:
    with in_standby(c, c.kept["node"]):
        c.shell(c.kept["node"], RENUMBER % c.kept["number"])


def typed_by_postgres(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c):
        c.shell(node, "cd /; %svouch health; %svouch files" % (AS_POSTGRES, AS_POSTGRES))
        for user in ("postgres", "nobody"):
            done = c.it.on(node, "runuser", "-u", user, "--", "vouch", "--yes", "switchover", node, check=False)
            c.expect(done.returncode != 0 and "root" in done.stderr + done.stdout,
                     "%s is not told to be root: %s" % (user, done.stderr + done.stdout))
            done = c.it.on(node, "runuser", "-u", user, "--", "vouch", "status", check=False)
            c.expect(not done.stdout.startswith("No primary") and "root" in done.stderr + done.stdout,
                     "vouch status says to %s: %s" % (user, (done.stderr + done.stdout)[:400]))


TRIALS = [
    Trial("primary-group-changed", "`usermod -g` gives postgres a new first group and one more, under the running servers.",
          harmless(saved(*FILES) + "groupadd dba; usermod -g dba -aG postgres,backup postgres"), AS_BEFORE),
    Trial("account-locked", "The account postgres is locked, expires, and gets the shell `nologin`.",
          harmless(saved(*FILES) + "usermod -L -e 1 -s /usr/sbin/nologin postgres"), AS_BEFORE),
    Trial("home-out-of-reach", "The home of postgres is moved below a directory that only root may enter.",
          harmless(saved(*FILES) + "install -d -m 700 /var/lib/homes; "
                   "sed -i '/^postgres:/s|:/var/lib/postgresql:|:/var/lib/homes/postgres:|' /etc/passwd"),
          everywhere(put_back(*FILES) + "rmdir /var/lib/homes")),
    Trial("other-passwords-about", "Members need a password; `~postgres/.pgpass`, which all may read, and root's `PGPASSWORD` have "
          "others.", stray_passwords, lab=own_lab("--passwords"), drawn=False,
          now="The tools and the agents use the passfile of vouch, and ignore both."),
    Trial("user-renumbered", "On one node, in standby mode, postgres gets another number, and its files with it.", renumbered,
          number_back),
    Trial("typed-without-root", "postgres and an ordinary user run status and switchover, which need root.",
          typed_by_postgres,
          now="`vouch status` names the primary, and reports that only root can query Pacemaker."),
]
