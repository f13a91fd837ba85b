"""Give CTDB its nodes' new private addresses."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk, Step, in_parallel
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.references import ServiceFiles
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeSteps, NameChange
from nasclustergui.subsystems.share.ctdb.read import (
    CtdbAddresses,
    listed_addresses,
    read_ctdb_addresses,
    require_all_members,
)
from nasclustergui.subsystems.share.samba.ctdb_health import wait_until_healthy_step
from nasclustergui.subsystems.share.setup.config import NODES_FILE, render_nodes_file


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    edge_nodes = {node.name for node in cluster.profile.nodes if node.role == NodeRole.EDGE}
    if edge_nodes.difference(cluster.profile.share.nodes).issuperset(change.moved_nodes):
        return ChangeSteps()
    return address_steps(change, read_ctdb_addresses(cluster, job))


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    """Change nothing: CTDB knows its nodes by address."""
    return ChangeSteps()


def address_steps(change: AddressChange, nodes: Sequence[CtdbAddresses]) -> ChangeSteps:
    if not nodes:
        return ChangeSteps()
    lines = _new_lines(nodes[0], change)
    text = render_nodes_file(lines)
    new_addresses = set(change.replacements.values()).intersection(listed_addresses(text))
    if any(_new_lines(node, change) != lines for node in nodes):
        raise InvalidInput(_("The nodes belong to different CTDB clusters."))
    require_all_members(nodes, listed_addresses(text))
    serving = [node.node for node in nodes if node.is_active and not node.own & new_addresses]
    if 2 * len(serving) < len(nodes):  # They have probably lost the cluster lock, and banned themselves.
        serving = []
    stopped = [node.node for node in nodes if node.node not in serving]
    title = _("Update CTDB's list of nodes")
    # The leader can lose its cluster lock unnoticed when the bricks change. A node that joins it never ends recovery.
    steps = list(in_parallel(_("Stop CTDB"), map(_stop_step, serving)))
    steps += (step for node in nodes for step in _renumber_steps(node, change))
    steps += [
        replace_file_step(node.node, title, NODES_FILE, text, old=node.nodes_text, can_undo=False) for node in nodes
    ]
    steps += in_parallel(_("Start CTDB"), (step for node in nodes for step in _start_steps(node.node)))
    restart_title = _("CTDB restarts on {nodes}").format(nodes=", ".join((*stopped, *serving)))
    restart_text = _("All shares are unavailable meanwhile, and clients must reconnect.")
    return ChangeSteps(
        preparation=in_parallel(_("Stop CTDB"), map(_stop_step, stopped)),
        services=[ServiceFiles(("/etc/ctdb/ctdb.conf",))],
        steps=steps,
        other_files=[NODES_FILE],
        consequences=[Consequence(Severity.WARN, restart_title, restart_text), *_stranded_address_warnings(nodes)],
    )


def _renumber_steps(node: CtdbAddresses, change: AddressChange) -> Iterator[Step]:
    """Keep the shares and users, which CTDB stores under the node's line number. This must precede the new list."""
    old_lines = _lines(node)
    for move in change.moves:
        if move.node == node.node and move.old in old_lines:
            numbers = (old_lines.index(move.old), _new_lines(node, change).index(move.new))
            command = shell(load_script("share", "renumber_databases.sh"), *map(str, numbers), timeout=300.0)
            yield Step(_("Copy CTDB's databases to the new node number"), node.node, command, driver="nodes")


def _stop_step(node: str) -> Step:
    return unit_step(node, _("Stop CTDB"), UnitVerb.STOP, "ctdb", risk=Risk.CAUTION)


def _start_steps(node: str) -> Iterator[Step]:
    """Mount again first: once glusterd has restarted, a mount from localhost never receives another volfile."""
    remount = shell(load_script("share", "remount.sh"), timeout=300.0)
    yield Step(_("Mount the volumes of the shares again"), node, remount, driver="nodes", risk=Risk.CAUTION)
    yield unit_step(node, _("Start CTDB"), UnitVerb.START, "ctdb")
    yield wait_until_healthy_step(node)


def _lines(node: CtdbAddresses) -> list[str]:
    return [line.strip() for line in node.nodes_text.splitlines() if line.strip()]


def _new_lines(node: CtdbAddresses, change: AddressChange) -> list[str]:
    """Delete each old address and add the new one. A running CTDB accepts no other address in an existing line."""
    lines = _lines(node)
    added = [change.replacements[line] for line in lines if line in change.replacements]
    return [f"#{line}" if line in change.replacements else line for line in lines] + added


def _stranded_address_warnings(nodes: Sequence[CtdbAddresses]) -> Iterator[Consequence]:
    stranded = {address for node in nodes for address in node.floating if node.interface_for(address) is None}
    if stranded:
        title = _("Outside the nodes' networks: {addresses}").format(addresses=", ".join(sorted(stranded)))
        yield Consequence(Severity.WARN, title, _("Change the floating addresses afterwards."))
