#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch join and vouch rejoin on servers as people have them: files that the configuration names, WAL on its own disk, links,
keys and slots are kept, or named before anything changes. The join token yields one password, and ends with the last join."""
import hmac
import json
import os
import re
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import CLEAN_ENV, ETC, MAJOR, PGDATA, fed, fresh_lab, inside, join, kill, scripted, vouchlab  # noqa: E402
from labtest import PG_BIN, Failed, main  # noqa: E402

JOIN = ("join", "n1", "--token-file=-", "--yes")
WAL = "/var/lib/waldisk/"
KEYS = "/etc/ssl/db keys"
SECRETS = ("other-password", "ldap-secret", "conninfo-secret", "PRIVATE KEY")
# A node's /usr is read-only.
LOCALE = "cp -a /usr/lib/locale /var/lib/; mount --bind /var/lib/locale /usr/lib/locale; cp -aL /usr/lib/locale/C.utf8 /usr/lib/locale/de_XY.utf8"
CERTIFICATE = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%s -keyout server.key -out server.crt 2>/dev/null;"


def shell(it, node, text):
    return it.on(node, "sh", "-ec", "cd /; " + text, timeout=300).stdout.strip()


def seen(it, node, text):
    return it.on(node, "sh", "-c", text, check=False).stdout.strip()


def server_make(it, node, *options):
    shell(it, node, "install -d -o postgres %s; pg_createcluster --locale=C.UTF-8 %s main -- --no-sync %s" % (WAL, MAJOR, " ".join(options)))


def primary_make(it):
    server_make(it, "n1", "--waldir=%sone" % WAL, "--allow-group-access")
    shell(it, "n1", """
        install -d -o postgres '{keys}' /var/lib/space /var/lib/logs; cd '{keys}'; {certificate}
        chown root:postgres server.key; chmod 640 server.key; cp server.crt {etc}/ca.crt
        printf '#!/bin/sh\\n' >/etc/archive.sh; chmod 755 /etc/archive.sh
        cd {etc}; mkdir empty.d; echo '# nothing yet' >tuning.conf; echo 'alice, @more' >admins; echo bob >more
        echo 'host postgres postgres 10.86.0.0/24 trust' >>pg_hba.conf # for the lab, which asks who is the primary
        echo 'hostssl all @admins 10.86.0.0/24 ldap ldapserver=localhost ldapbasedn=x ldapbindpasswd=ldap-secret' >>pg_hba.conf
        printf '%s\\n' "include 'tuning.conf'" "include_dir 'empty.d'" "ssl_ca_file = '{etc}/ca.crt'" "ssl = on" \\
            "ssl_cert_file = '{keys}/server.crt'" "ssl_key_file = '{keys}/server.key'" "logging_collector = on" "work_mem = 7MB" \\
            "archive_mode = on" "archive_command = '/etc/archive.sh %p'" "max_replication_slots = 4" >>postgresql.conf
        echo "my.source = 'password=conninfo-secret'" >conf.d/secret.conf
        chown -R postgres: .; chmod 600 conf.d/secret.conf; chmod 750 empty.d {data}; chown root:postgres admins; chmod 640 admins
        ln -s /var/lib/logs {data}/log; {locale}; pg_ctlcluster {major} main start
        install -d /etc/vouch; echo 'elsewhere:5432:*:reports:other-password' >/etc/vouch/passfile
        chown postgres /etc/vouch/passfile; chmod 600 /etc/vouch/passfile
        """.format(keys=KEYS, etc=ETC, data=PGDATA, major=MAJOR, certificate=CERTIFICATE % "n1", locale=LOCALE))
    it.sql("n1", "create tablespace space location '/var/lib/space'")
    it.sql("n1", "create database german template template0 locale 'de_XY.UTF-8'")
    it.sql("n1", "create table fired (tag text); create function note() returns event_trigger language plpgsql as "
           "'begin insert into public.fired values (tg_tag); end'")
    it.sql("n1", "create extension citext; create table orders tablespace space as select g from generate_series(1, 200000) g")


def as_token(it, word, query):
    login = hmac.new(word.encode(), b"vouch join: password", "sha256").hexdigest()
    return it.on("n2", "env", "PGPASSWORD=" + login, PG_BIN + "psql", "-XAtwh", "n1", "-U", "vouch_join", "postgres", "-c", query, check=False)


def opened(word, hexadecimal):
    """Decrypts AES-256-GCM without checking the tag: that is CTR mode from block 2."""
    box, key = bytes.fromhex(hexadecimal), hmac.new(word.encode(), b"vouch join: key", "sha256").hexdigest()
    return subprocess.run(["openssl", "enc", "-d", "-aes-256-ctr", "-K", key, "-iv", box[:12].hex() + "00000002"], input=box[28:],
                          capture_output=True, check=True).stdout.decode()


def token_yields(it, report, word):
    text = opened(word, as_token(it, word, "select pg_vouch.invitation()").stdout.strip())
    report.check("token: it yields the password of vouch's role, and no other secret",
                 "*:*:*:vouch:" in text and not any(secret in text for secret in SECRETS), [s for s in SECRETS if s in text])
    report.check("token: its role cannot fetch the configuration files", as_token(it, word, "select pg_vouch.invitation_files()").returncode != 0)


def state_of(it, node):
    return seen(it, node, "find /etc/vouch /etc/postgresql -type f -printf '%p %i\\n' | sort; ls /var/lib/postgresql/*; pgrep -ox postgres")


def pasted(it, node, command):
    """The lab has no ssh, so the part of the pipeline that ssh runs is run on n1 directly."""
    before, remote, after = re.fullmatch(r"(.*) \| ssh root@\S+ (.*?) \| (.*)", command).groups()
    data = b""
    for where, part in ((node, before), ("n1", remote), (node, after)):
        data = subprocess.run(inside(it, where, "sh", "-c", part), input=data, stdout=subprocess.PIPE, check=True, env=CLEAN_ENV).stdout


def refusal(it, report, word):
    extensions = "/usr/share/postgresql/%s/extension" % MAJOR
    shell(it, "n2", "mount -t tmpfs none %s; install -d -o postgres /var/lib/space %s/extra; mount -t tmpfs -o size=1m,uid=postgres none /var/lib/space;"
          "touch /var/lib/space/left; mount -t tmpfs none %s/extra" % (extensions, PGDATA, PGDATA))
    it.sql("n1", "select pg_create_physical_replication_slot('taken' || g) from generate_series(1, 4) g")
    before = state_of(it, "n2")
    done = fed(it, "n2", *JOIN, secret=word)
    report.check("join: it refuses before it stops, moves or copies anything", done.returncode == 1 and state_of(it, "n2") == before, done.stderr)
    for name in (KEYS + "/server.key", KEYS + "/server.crt", "/etc/archive.sh", "/var/lib/logs", "citext", "de_XY.UTF-8",
                 "tablespace space, is not empty", "MB free", "extra is a mount point", "max_replication_slots = 5"):
        report.check("join: the refusal names " + name, name in done.stderr, done.stderr[-300:])
    print("".join("# " + line for line in done.stderr.splitlines(True)), flush=True)
    shell(it, "n2", "umount %s; umount /var/lib/space; umount %s*/extra" % (extensions, PGDATA))
    it.sql("n1", "select pg_drop_replication_slot('taken' || g) from generate_series(1, 4) g")
    return next((line.strip() for line in done.stderr.splitlines() if " ssh " in line), None)


def by_hand(it, node):
    """What an administrator copies if no command was printed, so that the later checks can run."""
    pasted(it, node, "true | ssh root@n1 tar -cPf - '%s' /etc/archive.sh /var/lib/logs %s | tar -xpPf -" % (KEYS, ETC))


def modes(it, node):
    return seen(it, node, "cd %s; stat -c '%%n %%U:%%G %%a' admins more tuning.conf empty.d conf.d/secret.conf ca.crt %s; cat admins" % (ETC, PGDATA))


def joined(it, report, word):
    command = refusal(it, report, word)
    report.check("join: the refusal has a command that copies the files", command)
    for node in ("n2", "n3"):
        shell(it, node, LOCALE + "; install -d -o postgres /var/lib/space")
        pasted(it, node, command) if command else by_hand(it, node)
    shell(it, "n2", "cd '%s'; %s chown postgres server.key; chmod 600 server.key;"
          "echo 'mine:5432:*:me:own-password' >/etc/vouch/passfile" % (KEYS, CERTIFICATE % "n2"))
    key, wal = shell(it, "n2", "cat '%s/server.key'" % KEYS), shell(it, "n2", "ls %stwo" % WAL)
    impact = join(it, "n2", word).get("impact", [])
    print("".join("# %s\n" % entry["text"] for entry in impact), end="", flush=True)
    report.check("join: the plan names the replaced file", any(ETC + "/pg_hba.conf" == entry["name"] for entry in impact), impact)
    report.check("join: the named files come with owner and mode", modes(it, "n2") == modes(it, "n1"), (modes(it, "n2"), modes(it, "n1")))
    report.check("join: the node's own key is kept", shell(it, "n2", "cat '%s/server.key'" % KEYS) == key)
    report.check("join: the node's own WAL disk is kept", seen(it, "n2", "readlink %s/pg_wal" % PGDATA) == WAL + "two")
    report.check("join: the old data directory has its WAL", wal.split()[0] in seen(it, "n2", "ls %s.before-vouch/pg_wal/" % PGDATA))
    report.check("join: the primary's link is there", seen(it, "n2", "readlink %s/log" % PGDATA) == "/var/lib/logs")
    passfile = shell(it, "n2", "cat /etc/vouch/passfile")
    report.check("join: the passfile keeps its lines, and gets no other password", "own-password" in passfile and "other-password" not in passfile)
    report.check("token: it lasts while a node has yet to join", as_token(it, word, "select 1").returncode == 0)


def token_is_gone(it, word):
    return (as_token(it, word, "select 1").returncode != 0 and not seen(it, "n1", "ls /var/lib/vouch/pgsql/invitation*") and
            it.sql("n1", "select count(*) from pg_proc where proname like 'invitation%'") == "0")


def cut_off_at(it, node, word, step):
    with subprocess.Popen(inside(it, node, "vouch", *JOIN), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, env=CLEAN_ENV) as program:
        program.stdin.write(word)
        program.stdin.close()
        for line in program.stdout:
            if step in line:
                kill(program.pid)
                return
    raise Failed("the join ended before %s: %s" % (step, line))


def last_join(it, report, word):
    it.sql("n1", "create event trigger audit on ddl_command_start execute function note(); alter event trigger audit enable always")
    cut_off_at(it, "n3", word, " kB (")
    cut_off_at(it, "n3", word, ": eligibility")
    join(it, "n3")
    report.check("join: a node without a link gets the primary's WAL disk", seen(it, "n3", "readlink %s/pg_wal" % PGDATA) == WAL + "one")
    report.check("token: it ends with the last join, although that was cut off twice", token_is_gone(it, word))
    report.check("token: its end fires no event trigger, and leaves each enabled",
                 it.sql("n1", "select (select count(*) from fired), evtenabled from pg_event_trigger") == "0|A")
    it.sql("n1", "drop event trigger audit")
    word = scripted(it, "n1", "setup", "--invite")["word"]
    join(it, "n2")
    report.check("token: a join that has nothing to do leaves a new token alone", as_token(it, word, "select 1").returncode == 0)
    shell(it, "n3", "rm /etc/vouch/pgsql.conf")
    join(it, "n3", word)
    report.check("token: that of setup --invite ends when it was used", token_is_gone(it, word))


def own_make(it, node):
    shell(it, node, "cd %s; %s chown postgres: server.*; chmod 600 server.key; echo %s >notes.txt; chown postgres: notes.txt; chmod 604 notes.txt"
          % (PGDATA, CERTIFICATE % node, node))
    for setting in ("ssl_cert_file = 'server.crt'", "ssl_key_file = 'server.key'", "log_directory = 'pg_log'", "cluster.own = '%s'" % node):
        shell(it, node, 'echo "%s" >>%s/postgresql.auto.conf' % (setting, PGDATA))
    shell(it, node, "cd %s; install -d -m 750 -o postgres -g postgres pg_log; echo old >pg_log/old.log; chown postgres: pg_log/old.log" % PGDATA)
    shell(it, node, "cd {0}; mkdir pg_dumps_{1}; echo dump >pg_dumps_{1}/monday.sql; ln -s monday.sql pg_dumps_{1}/latest; "
          "echo {1} >postmaster.log; chown -hR postgres: pg_dumps_{1} postmaster.log".format(PGDATA, node))


def own_of(it, node):
    return seen(it, node, "cd %s; stat -c '%%N %%U:%%G %%a' . server.key notes.txt pg_log; readlink pg_wal log; "
                "md5sum server.key; cat notes.txt pg_log/old.log postmaster.log pg_dumps_%s/latest; "
                "grep cluster.own postgresql.auto.conf" % (PGDATA, node))


def follows(it, node):
    return it.becomes(lambda: it.sql(node, "select status from pg_stat_wal_receiver") == "streaming")


def recloned(it, report):
    own_make(it, "n2")
    for node in ("n1", "n2"):
        shell(it, node, "cd %s; mkdir reports; echo %s >reports/today; chown -R postgres: reports" % (PGDATA, node))
    it.sql("n2", "select pg_create_physical_replication_slot('backup', true)")
    before, server = own_of(it, "n2"), seen(it, "n2", "pgrep -ox postgres")
    done = fed(it, "n2", "rejoin", "--method=copy", "--yes")
    report.check("rejoin: --yes drops no slot of the node's own, and stops no server", done.returncode == 1 and "slot backup" in done.stderr and
                 "--discard=replication-slots" in done.stderr and seen(it, "n2", "pgrep -ox postgres") == server, done.stderr)
    if done.returncode != 0:
        scripted(it, "n2", "rejoin", "--method=copy", "--discard=replication-slots")
    report.check("rejoin: a re-clone keeps the node's own files, links and modes", own_of(it, "n2") == before, own_of(it, "n2"))
    reports = seen(it, "n2", "cd %s; cat reports/today reports.before-vouch/today" % PGDATA)
    report.check("rejoin: a directory that the primary has too is kept aside", reports.split() == ["n1", "n2"], reports)
    report.check("rejoin: the re-cloned node follows", follows(it, "n2"))


def rewound(it, report):
    for function in ("pg_ls_dir(text, boolean, boolean)", "pg_stat_file(text, boolean)", "pg_read_binary_file(text)",
                     "pg_read_binary_file(text, bigint, bigint, boolean)"):
        it.sql("n1", "grant execute on function pg_catalog.%s to vouch" % function)
    own_make(it, "n1")
    it.sql("n1", "create unlogged table cache as select 1")
    it.wait_for("both standbys are synchronous", lambda: sum(
        member["counts"] for member in json.loads(it.on("n1", "vouch", "--output-as=json", "contract", "show").stdout)["members"]) == 2)
    it.sql("n1", "checkpoint")
    before = own_of(it, "n1")
    it.run("stall")
    it.sql("n1", "set synchronous_commit = local; insert into orders select generate_series(1, 200000)")
    it.sql("n1", "checkpoint")
    it.sql("n1", "select pg_create_physical_replication_slot('late', true)")
    shell(it, "n1", "sync")
    it.run("power", "off", "n1")
    it.wait_for("a standby is promoted", it.promoted)
    it.run("heal")
    it.sql(it.promoted(), "checkpoint")
    it.run("power", "on", "n1")
    it.wait_for("n1 has diverged", lambda: "accepts no connections" in it.on("n1", "vouch", "health", check=False).stdout)
    shell(it, "n1", "cd %s; install -d -o postgres spool; mount -t tmpfs -o uid=$(id -u postgres) none spool; "
          "runuser -u postgres -- sh -c 'echo job >spool/job'" % PGDATA)
    done = fed(it, "n1", "rejoin", "--method=rewind", "--yes")
    report.check("rejoin: a mount point that the primary lacks is refused first",
                 done.returncode == 1 and "spool is a mount point" in done.stderr, done.stderr)
    it.on("n1", "crm_resource", "--wait", timeout=300)  # the refused command has had the server restarted
    shell(it, it.promoted(), "install -d -o postgres %s/spool" % PGDATA)
    answer = scripted(it, "n1", "rejoin", "--method=rewind")
    spooled = seen(it, "n1", "cat %s/spool*/job" % PGDATA)
    report.check("rejoin: the files of a mounted directory are kept", spooled.split() == ["job"], spooled)
    named = {entry["kind"]: entry["effect"] for entry in answer.get("impact", [])}
    report.check("rejoin: what the failover made useless is named, and needs no --discard",
                 named == {"replication-slots": "changes", "unlogged-tables": "changes", "files": "changes"}, answer)
    report.check("rejoin: a rewind keeps the node's own files, links and modes", own_of(it, "n1") == before, own_of(it, "n1"))
    report.check("rejoin: the rewound node follows", follows(it, "n1"))


def debian(report):
    with fresh_lab("joink", "--frugal", servers=False) as it:
        vouchlab.database.in_parallel(lambda work: work(), [
            lambda: primary_make(it), lambda: shell(it, "n3", "install -d -o postgres " + WAL),
            lambda: (server_make(it, "n2", "--waldir=%stwo" % WAL), shell(it, "n2", "pg_ctlcluster %s main start" % MAJOR))])
        word = scripted(it, "n1", "setup")["word"]
        token_yields(it, report, word)
        report.check("token: a second setup prints the same token", scripted(it, "n1", "setup")["word"] == word)
        joined(it, report, word)
        last_join(it, report, word)
        recloned(it, report)
        rewound(it, report)


if __name__ == "__main__":
    sys.exit(main({"debian": debian}))
