"""Read what the nodes already have of Ceph."""

from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.ceph.safeguards.parse import (
    OTHER_PORTS_SCRIPT,
    parse_other_ports,
    parse_safeguards,
    safeguards_script,
)
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE, CephSetupFacts, CephSetupNode


def read_setup_facts(nodes: Nodes, addresses: Mapping[str, str], job: Job) -> CephSetupFacts:
    """Read the nodes, given as addresses by name. Raises NasError."""
    tasks = {name: partial(_read_node, nodes[name], address) for name, address in addresses.items()}
    return CephSetupFacts(tuple(gather_or_raise(tasks, job).values()))


def _read_node(node: Node, address: str, job: Job) -> CephSetupNode:
    script = load_script("ceph", "survey.sh").with_prelude(safeguards_script(), OTHER_PORTS_SCRIPT)
    command = shell(script, CONFIGURATION_FILE, timeout=60.0)
    tags = require_tagged_lines(node.name, node.run(replace(command, include_in_recording=False), job))
    return CephSetupNode(
        name=node.name,
        address=address,
        hostname=tags["hostname"][0],
        boot_id=tags["boot"][0],
        configuration="".join(f"{line}\n" for line in tags.get("configuration", ())),
        has_daemon_data="data" in tags,
        running_daemons=frozenset(tags.get("running", ())),
        is_clock_synchronized="synchronized" in tags,
        has_admin_keyring="admin-keyring" in tags,
        has_monitor_keyring="monitor-keyring" in tags,
        safeguards=parse_safeguards(tags),
        other_ports=parse_other_ports(tags),
    )
