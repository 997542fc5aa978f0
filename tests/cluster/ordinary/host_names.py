# SPDX-License-Identifier: GPL-2.0-or-later
"""What a machine is called, and how names become addresses."""
import advisory
import trial_steps
from ordinary.on_nodes import DATA, everywhere, findings, harmless, parameter_set, put_back, saved, settled, told, undisturbed
from trial import Trial
from weeks_cluster import Cluster

NEW_ID = "tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id"
# The name server is the node itself, which drops the questions.
NO_RESOLVER = (saved("/etc/resolv.conf") + "rm /etc/resolv.conf; echo 'nameserver 127.0.0.53' > /etc/resolv.conf; "
               "nft 'add table inet resolver; add chain inet resolver in { type filter hook input priority 0; }; "
               "add rule inet resolver in ip daddr 127.0.0.53 udp dport 53 drop'; ")
# Pacemaker's fencer cannot start while fence_ipmilan waits for the name server; see limits.md. So a reboot ends the silence.
UNTIL_REBOOT = "mv /etc/resolv.conf /run/resolv.conf; ln -s /run/resolv.conf /etc/resolv.conf; "
RESOLVER_BACK = put_back("/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/hosts") + "nft delete table inet resolver || true"


def names_back(c: Cluster) -> None:
    for node in c.nodes:
        c.shell(node, "hostname " + node)


def by_name(c: Cluster) -> None:
    parameter_set(c, "members", " ".join(node + "=" + node for node in c.nodes))
    c.expect(c.until(lambda: all(c.it.on(node, "grep", "-q", c.nodes[0], "/var/lib/vouch/pgsql/addresses", check=False).returncode == 0
                                 for node in c.nodes), 150), "a node has recorded no addresses")


def by_address(c: Cluster) -> None:
    everywhere(RESOLVER_BACK)(c)
    parameter_set(c, "members", c.inside.members)


def own_name_on_loopback(c: Cluster) -> None:
    with undisturbed(c):
        by_name(c)
        everywhere(saved("/etc/hosts") + 'sed -i "1a 127.0.1.1 $(hostname).example.org $(hostname)" /etc/hosts')(c)


def names_unknown(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c):
        by_name(c)
        settled(c, node)
        c.expect("hostaddr=" in c.it.on(node, "cat", DATA + "/vouch.service").stdout, "the WAL receiver of %s needs the name server" % node)
        c.shell(node, NO_RESOLVER + UNTIL_REBOOT + saved("/etc/hosts") + "echo '127.0.0.1 localhost' > /etc/hosts")


def primary_knows_no_names(c: Cluster) -> None:
    node = c.named("primary")
    notes = advisory.search("asked") + " || true"
    with undisturbed(c):
        by_name(c)
        settled(c, node)
        c.shell(node, NO_RESOLVER + UNTIL_REBOOT + saved("/etc/hosts") + "echo '127.0.0.1 localhost' > /etc/hosts")
        for _ in range(2):  # a whole minute lies between these
            before = c.it.on(node, "sh", "-c", notes).stdout
            c.expect(c.until(lambda: c.it.on(node, "sh", "-c", notes).stdout != before, 150), "the primary's monitor looks no more")


def one_new_id(c: Cluster) -> None:
    with undisturbed(c):
        c.shell(c.named("standby"), NEW_ID)


def new_ids_shown(c: Cluster) -> None:
    """The primary comes back as another machine, which cannot attest that the former one has stopped writing (P6-A1)."""
    primary = c.named("primary")
    c.types(primary, "vouch", "--yes", "restart", *(node for node in c.nodes if node != primary), seconds=300)
    trial_steps.whole(c, "after the standbys were started again")
    done = c.it.on(primary, "vouch", "--yes", "restart", primary, check=False, timeout=300)
    c.expect(primary + " is the primary again." in done.stdout + done.stderr, "vouch restart says: " + done.stdout + done.stderr)
    trial_steps.whole(c, "after the primary was started again")
    c.expect(not any("machine" in findings(c, node) for node in c.nodes), "vouch doctor still tells of a new id")


TRIALS = [
    Trial("machine-ids-renewed", "All nodes get a new `/etc/machine-id`, as machines do that were cloned from one image.",
          told(NEW_ID, "machine", "vouch restart"), warns="machine", fix=new_ids_shown,
          limit="the first switchover from a primary whose `/etc/machine-id` has changed",
          now="Doctor advises restarting the servers one by one, while a primary can admit them."),
    Trial("machine-id-of-successor", "The next primary gets a new `/etc/machine-id`, and nobody restarts anything.", one_new_id,
          drawn=False),
    Trial("host-names-full-in-capitals", "Each machine calls itself by its full name in capitals from now on.",
          harmless("hostname $(hostname | tr a-z A-Z).Example.ORG"), names_back),
    Trial("hosts-renamed", "Each machine gets a name that has nothing of its name in the cluster.",
          harmless("hostname db-prod-$(hostname | tr -d a-z)"), names_back),
    Trial("resolver-silent", "Until a reboot, the name server is silent, and is asked before `/etc/hosts`; `members` has addresses.",
          harmless(NO_RESOLVER + UNTIL_REBOOT + saved("/etc/nsswitch.conf") + "sed -i 's/^hosts:.*/hosts: dns files/' /etc/nsswitch.conf"),
          everywhere(RESOLVER_BACK)),
    Trial("own-name-on-loopback", "`members` has names, and `/etc/hosts` gives each machine's own name 127.0.1.1, as Debian does.",
          own_name_on_loopback, by_address),
    Trial("hosts-file-overwritten", "`members` has names; a standby's `/etc/hosts` is overwritten, and its name server is silent.",
          names_unknown, by_address, now="vouch uses the addresses that it has recorded."),
    Trial("hosts-file-of-primary", "The same befalls the primary, whose monitor asks the other members once a minute.",
          primary_knows_no_names, by_address, now="vouch uses the addresses that it has recorded."),
]
