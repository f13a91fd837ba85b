"""Ask the nodes what runs on them, and what a shutdown has stopped."""

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.power.model import MAC_ADDRESSES_FILE, NodePower, PowerFacts
from nasclustergui.cluster.power.tasks import task_command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.daemons.read import MISSING_MOUNTS_SCRIPT
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.session.session import CONNECT_TIMEOUT, Session
from nasclustergui.subsystem.power import PowerTask
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE

_MAC_ADDRESS = re.compile(r"[0-9a-f]{2}(:[0-9a-f]{2}){5}")
_NOT_RESTORED = "!"


def survey_nodes(session: Session, job: Job, tasks: Sequence[PowerTask] = ()) -> PowerFacts:
    """Read all nodes, including what runs of the given tasks. A node that is powering off counts as missing."""
    session.nodes.connect_all(wait=CONNECT_TIMEOUT)
    results = gather_outcomes({name: partial(_survey, session.nodes[name], tasks) for name in session.nodes}, job)
    nodes = {name: result for name in session.nodes if isinstance(result := results.get(name), NodePower)}
    missing = {name: str(results.get(name, "")) for name in session.nodes if name not in nodes}
    return PowerFacts(session.profile, nodes, missing)


def _survey(node: Node, tasks: Sequence[PowerTask], job: Job) -> NodePower:
    script = load_compact_script("power", "survey.sh").with_prelude(MISSING_MOUNTS_SCRIPT)
    command = shell(script, MAC_ADDRESSES_FILE, ALERTMANAGER_CONFIG_FILE)
    tags = require_tagged_lines(node.name, node.run(replace(command, include_in_recording=False), job))
    system_states = tags.get("system", [""])
    if "stopping" in system_states:
        raise NasError(_("{node} is shutting down").format(node=node.name))
    listed: dict[str, list[str]] = {}
    unreadable = {}
    for task in tasks:
        if task.runs_on(node.name):
            result = node.run(replace(task_command(task, "list"), include_in_recording=False), job)
            if result.status:
                unreadable[task.name] = result.stderr.strip().rpartition("\n")[2]
            elif lines := result.stdout.splitlines():
                listed[task.key] = lines
    stored = (line.partition(" ") for line in tags.get("wake", ()))
    return NodePower(
        has_systemd=system_states[0] not in ("", "offline"),
        records=frozenset(tags.get("record", ())),
        has_missing_mounts="unmounted" in tags,
        has_alertmanager="alertmanager" in tags,
        mac_addresses=tuple(filter(_MAC_ADDRESS.fullmatch, tags.get("mac", ()))),
        stored_mac_addresses={mac: name for mac, _blank, name in stored if _MAC_ADDRESS.fullmatch(mac)},
        running={key: tuple(line.removeprefix(_NOT_RESTORED) for line in lines) for key, lines in listed.items()},
        manual_mounts=tuple(line[1:] for lines in listed.values() for line in lines if line.startswith(_NOT_RESTORED)),
        unreadable_tasks=unreadable,
    )
