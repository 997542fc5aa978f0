#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks the SELinux module and the firewalld services offline. Debian's policy and firewalld are unpacked, not installed."""
import contextlib
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import STAGE, TOP, Failed, main  # noqa: E402


@contextlib.contextmanager
def unpacked(packages):
    with tempfile.TemporaryDirectory() as place:
        def sh(script):
            done = subprocess.run(["sh", "-ec", script], cwd=place, env={**os.environ, "top": TOP, "stage": STAGE},
                                  capture_output=True, text=True, check=False)
            if done.returncode != 0:
                raise Failed(script + ": " + done.stderr + done.stdout)
            return done.stdout

        sh('"$top/contrib/packages-install" "$top/contrib/packages-policies"')
        sh(f"apt-get download {packages}; for file in *.deb; do dpkg-deb -x $file .; done")
        yield sh


def selinux(report):
    with unpacked("selinux-policy-default") as sh:
        sh("for file in usr/share/selinux/default/*.bz2; do bzcat $file | /usr/libexec/selinux/hll/pp >${file##*/}.cil; done")
        sh('secilc --mls true --disable-neverallow -o policy *.cil "$stage/usr/share/vouch/vouch.cil"')
        for domain, path, permission, wanted in (("postgresql_t", "/var/lib/vouch/pgsql/invitation", "read", True),
                                                 ("postgresql_t", "/var/lib/vouch/pgsql/invitation", "unlink", True),
                                                 ("postgresql_t", "/var/lib/vouch/pgsql/journal", "write", False),
                                                 ("postgresql_t", "/var/lib/other/invitation", "read", False),
                                                 ("postgresql_t", "/etc/vouch/passfile", "read", True),
                                                 ("postgresql_t", "/usr/lib/pgsql/vouch.so", "execute", True),
                                                 ("postgresql_t", "/usr/lib/vouch/postgresql/17/vouch.so", "execute", True),
                                                 ("logrotate_t", "/var/lib/vouch/pgsql/events.jsonl", "rename", True)):
            label = sh(f"selabel_lookup -b file -f file_contexts -k {path}").split(":")[-2]
            rules = sh(f"sesearch -A -s {domain} -t {label} -c file -p {permission} policy")
            report.check(f"selinux: {domain} may {'' if wanted else 'not '}{permission} {path}", bool(rules) == wanted, label + rules)


def firewalld(report):
    tool = "PYTHONPATH=usr/lib/python3/dist-packages usr/bin/firewall-offline-cmd --system-config etc/firewalld " \
           "--default-config usr/lib/firewalld "
    with unpacked("firewalld python3-firewall") as sh:
        sh(f'cp -r "$stage/usr/lib/firewalld" usr/lib; {tool} --add-service=vouch; {tool} --check-config')
        for service, wanted in (("vouch", "5432/tcp"), ("vouch", "includes: high-availability"), ("vouch-health", "8008/tcp")):
            seen = sh(tool + "--info-service=" + service)
            report.check(f"firewalld: {service} has {wanted}", wanted in seen, seen)


if __name__ == "__main__":
    sys.exit(main({"selinux": selinux, "firewalld": firewalld}))
