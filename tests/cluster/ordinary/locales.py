# SPDX-License-Identifier: GPL-2.0-or-later
"""Languages and time zones."""
import json

from ordinary.on_nodes import USR_WRITABLE, everywhere, pacemaker_restart, put_back, saved, tools_agree, undisturbed, warned
from trial import Trial
from weeks_cluster import Cluster

ZONES = ("Pacific/Kiritimati", "America/St_Johns", "Asia/Kathmandu")
GERMAN = USR_WRITABLE + "localedef --no-archive -i de_DE -f ISO-8859-1 de_DE"


def zones_differ(c: Cluster) -> None:
    with undisturbed(c):
        for node, zone in zip(c.nodes, ZONES):
            c.shell(node, saved("/etc/localtime") + "ln -sf /usr/share/zoneinfo/%s /etc/localtime" % zone)
    tools_agree(c)
    for node in c.nodes:
        c.expect(json.loads(c.it.on(node, "vouch", "--output-as=json", "history", "--since=1h").stdout),
                 "the history of the last hour is empty on " + node)


def german_service(c: Cluster) -> None:
    everywhere(GERMAN)(c)
    with undisturbed(c):
        pacemaker_restart(c, "LANG=de_DE LC_ALL=de_DE TZ=Europe/Berlin")


def locale_on_primary(c: Cluster) -> None:
    c.shell(c.named("primary"), GERMAN.replace("de_DE", "de_AT"))
    c.sql("create database wien template template0 encoding 'LATIN1' locale 'de_AT'")
    node = c.named("standby")
    c.until(lambda: c.sql("select count(*) from pg_database where datname = 'wien'", node) == "1", 60)
    warned(c, node, "locales", "de_AT")


TRIALS = [
    Trial("locale-on-primary-alone", "A locale is generated on the primary alone, and a database is made with it.",
          locale_on_primary, lambda c: (c.sql("drop database wien"), everywhere("rm -rf /usr/lib/locale/de_AT")(c)),
          warns="locales", fix=everywhere(GERMAN.replace("de_DE", "de_AT")), drawn=False,
          now="Doctor names the locale on each node that lacks it."),
    Trial("time-zones-differ", "Each node gets another time zone, up to 17 hours and a half apart.", zones_differ,
          everywhere(put_back("/etc/localtime"))),
    Trial("pacemaker-speaks-german", "Pacemaker is started again with a German locale in Latin-1, and hands it to the servers.",
          german_service, pacemaker_restart),
]
