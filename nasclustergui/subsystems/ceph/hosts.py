"""Ask the nodes for their addresses, their mapped images, their object gateways and their safeguards."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.addresses import NODE_INTERFACES_SCRIPT
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.ceph.model import CephHost, ImageMapping
from nasclustergui.subsystems.ceph.parse import translate_parse_errors
from nasclustergui.subsystems.ceph.safeguards.parse import parse_safeguards, safeguards_script

HOST_TIMEOUT = 10.0  # Seconds


def read_host(node: Node, fsid: str, job: Job) -> CephHost:
    """Read one node. Images of another cluster than `fsid` are left out, unless that is empty."""
    script = load_compact_script("ceph", "host.sh").with_constants(OWN_INTERFACES=NODE_INTERFACES_SCRIPT)
    command = replace(shell(safeguards_script() + script, timeout=HOST_TIMEOUT), include_in_recording=False)
    return parse_host(node.name, node.run(command.as_side_effect_free(), job), fsid)


def read_hosts(nodes: Nodes, previous: Sequence[CephHost], fsid: str, job: Job) -> tuple[CephHost, ...]:
    """Read all nodes. One that cannot be read keeps its previous values, with the error."""
    results = gather_outcomes({name: partial(read_host, nodes[name], fsid) for name in nodes.online_names()}, job)
    known = {host.node: host for host in previous}
    hosts = []
    for name in nodes:
        result = results.get(name) or NasError(_("{node} is unreachable").format(node=name))
        if isinstance(result, NasError):
            result = replace(known.get(name) or CephHost(name, addresses=(nodes[name].host,)), error=str(result))
        hosts.append(result)
    return tuple(hosts)


def parse_host(node: str, result: Result, fsid: str) -> CephHost:
    tags = require_tagged_lines(node, result)
    with translate_parse_errors():
        return CephHost(
            node=node,
            hostname=tags["hostname"][0],
            addresses=tuple(tags.get("address", ())),
            mappings=tuple(_mappings(node, tags.get("mapping", ()), fsid)),
            rbdmap_images=tuple(spec if "/" in spec else f"rbd/{spec}" for spec in tags.get("boot", ())),
            gateway_units=tuple(sorted({unit for unit in tags.get("gateway", ()) if _is_of_cluster(unit, fsid)})),
            safeguards=parse_safeguards(tags),
        )


def _is_of_cluster(unit: str, fsid: str) -> bool:
    """Return whether a gateway's unit can belong to the cluster. Those of cephadm contain its ID."""
    return not fsid or unit.startswith(("ceph-radosgw@", f"ceph-{fsid}@"))


def _mappings(node: str, lines: Sequence[str], fsid: str) -> Iterator[ImageMapping]:
    for line in lines:
        number, cluster_fsid, pool, namespace, image, snapshot = line.split("\t")
        if not fsid or cluster_fsid in (fsid, ""):
            spec = "/".join(filter(None, (pool, namespace, image)))
            yield ImageMapping(node, spec, device=f"/dev/rbd{number}", snapshot="" if snapshot == "-" else snapshot)


def nodes_running_monitor(nodes: Nodes, job: Job) -> list[str]:
    """Return the nodes that report a monitor process at once. This works without a quorum."""
    command = Command(("pgrep", "-x", "ceph-mon"), timeout=3.0, include_in_recording=False, read_only=True)
    results = gather_outcomes({name: partial(nodes[name].run, command) for name in nodes.online_names()}, job)
    return sorted(name for name, result in results.items() if isinstance(result, Result) and not result.status)
