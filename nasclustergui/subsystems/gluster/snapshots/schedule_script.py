"""The shell script that takes scheduled snapshots on the nodes, and the systemd units that run it."""

import re

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.programs.steps import with_is_newer

SCRIPT_PATH = "/usr/local/sbin/nasclustergui-snapshot"
UNIT_PREFIX = "nasclustergui-snapshot-"

# Kept simple so that it can be read on the node during an incident. It only deletes snapshots that it created.
SCRIPT = resource_text("gluster", "scheduled_snapshot.sh")

# A template for `str.format`. `peers` holds the UUIDs of the peers that have the schedule, in takeover order.
SERVICE_TEMPLATE = """\
# Installed by NAS Cluster GUI
[Unit]
Description=Snapshot of GlusterFS volume {schedule.volume}, {schedule.period}
After=glusterd.service

[Service]
Type=oneshot
TimeoutStartSec=1h
ExecStart=/usr/local/sbin/nasclustergui-snapshot {schedule.volume} {schedule.period} {schedule.keep} {peers}
"""

# `Persistent=` is omitted: after a power cut, every node would take a snapshot while the bricks are still healing.
TIMER_TEMPLATE = """\
# Installed by NAS Cluster GUI
[Unit]
Description=Snapshot of GlusterFS volume {schedule.volume}, {schedule.period}

[Timer]
OnCalendar={schedule.calendar}
AccuracySec=1s

[Install]
WantedBy=timers.target
"""

INSTALL_SCRIPT = with_is_newer(with_replace_file(load_script("gluster", "schedule_install.sh")))

REMOVE_SCRIPT = load_script("gluster", "schedule_remove.sh")

LIST_SCRIPT = load_script("gluster", "schedule_list.sh")

# The script's messages, each with its translatable form.
SCRIPT_MESSAGES = (
    (r"This node is not one of the peers .*", N_("This node is not one of the peers named in the schedule.")),
    (r"(\S+) is there already\.", N_("{0} already exists.")),
    (
        r"(\S+) was taken, but old ones are not deleted: (.*)",
        N_("{0} was created, but old snapshots were not deleted: {1}"),
    ),
    (
        r"(\S+) was taken, but (\S+) could not be deleted: (.*)",
        N_("{0} was created, but {1} could not be deleted: {2}"),
    ),
)


def translate_message(text: str) -> str:
    """Translate a message that the script wrote on a node."""
    for pattern, sentence in SCRIPT_MESSAGES:
        if match := re.fullmatch(pattern, text):
            return _(sentence).format(*match.groups())
    return text
