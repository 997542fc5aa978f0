# SPDX-License-Identifier: GPL-2.0-or-later
"""How people fence."""
from posted.parts import NODES, cib, clone, database, element, ipmi, ipmi_of, primitive
from posted.running import accepted, lab
from trial import Trial

KDUMP = primitive("kdump", "stonith:fence_kdump", "pcmk_host_list='n1 n2 n3' pcmk_reboot_action=off pcmk_monitor_action=metadata "
                  "pcmk_status_action=metadata timeout=3")

TRIALS = [
    Trial("kdump-then-power", "Two fencing levels: `fence_kdump` waits for the report of a crash dump, and then IPMI cuts the power.",
          accepted("fenc"), source="ClusterLabs/fence-agents 370",
          lab=lab(cib=cib(clone(database()), KDUMP, *(ipmi_of(number) for number in (1, 2, 3)), levels="".join(
              element("fencing-level", "id=level-%s-%d target=%s index=%d devices=%s" % (node, index, node, index, device))
              for node in NODES for index, device in ((1, "kdump"), (2, "fence-" + node))))),
          now="Both levels count as proof."),
    Trial("one-device-for-all", "One fence device serves all nodes, by `pcmk_host_map`, after a random delay.",
          accepted("fenc"), source="OndrejHome/ansible.ha-cluster-pacemaker 15",
          lab=lab(cib=cib(clone(database()), ipmi(
              "fence-all", "pcmk_host_map=n1:10.86.0.101;n2:10.86.0.102;n3:10.86.0.103 port_as_ip=1 pcmk_host_argument=plug "
              "pcmk_monitor_action=metadata pcmk_delay_max=3s username=admin password=@PASSWORD@"))),
          now="It counts for each node of the map."),
]
