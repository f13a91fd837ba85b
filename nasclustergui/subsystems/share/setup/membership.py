"""Add a node that joins the cluster to CTDB, and remove one that leaves. No I/O."""

from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import NodeRole
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.announcements.model import is_announced
from nasclustergui.subsystems.share.announcements.steps import removal_steps
from nasclustergui.subsystems.share.config.change_log import has_change_log
from nasclustergui.subsystems.share.samba.change_log_steps import last_copy_step
from nasclustergui.subsystems.share.setup import steps
from nasclustergui.subsystems.share.setup.config import NODES_FILE
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbSetupFacts
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps


def join_steps(facts: SmbSetupFacts, node: str) -> LifecycleSteps:
    """Return the steps that follow the node's entry into the pool. An obstacle does not prevent the join."""
    is_edge = any(entry.name == node and entry.role == NodeRole.COMPUTE_ONLY for entry in facts.profile.nodes)
    if is_edge or not facts.ctdb_members or node not in facts.nodes or facts.nodes[node].is_ctdb_member:
        return LifecycleSteps()
    in_pool = replace(facts.nodes[node], volumes=facts.ctdb_members[0].volumes)
    try:
        return smb_setup_steps(replace(facts, nodes={**facts.nodes, node: in_pool}), SmbClusterSpec(nodes=(node,)))
    except InvalidInput as error:
        title = _("{node} will not serve shares").format(node=node)
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, error.message_with_hint),))


def leave_steps(facts: SmbSetupFacts, node: str) -> LifecycleSteps:
    leaving = facts.nodes.get(node)
    own_steps = tuple(steps.leave_steps(leaving)) if leaving and leaving.ctdb.private_addresses else ()
    if own_steps and facts.share_state is not None and is_announced(facts.share_state):
        own_steps = (*removal_steps([node]), *own_steps)
    remaining = [member for member in facts.ctdb_members if member.name != node]
    if not remaining:
        warning = Consequence(Severity.CRITICAL, _("No reachable node is left to serve the shares"))
        return LifecycleSteps(own_steps, (warning,) if own_steps else ())
    ctdb = remaining[0].ctdb
    absent = set(ctdb.private_addresses) - {member.private_address for member in remaining}
    removed = _addresses_of(facts, node) & absent
    consequences = []
    if absent - removed and (removed or node in facts.profile.share.nodes):
        title = _("CTDB nodes that cannot be reached: {nodes}").format(nodes=", ".join(sorted(absent - removed)))
        text = _("Make sure that {node} is commented out in {file} on all nodes, then run “ctdb reloadnodes”.")
        consequences.append(Consequence(Severity.WARN, title, text.format(node=node, file=NODES_FILE)))
    if not removed and not own_steps:
        return LifecycleSteps(consequences=tuple(consequences))
    text = _("Its floating addresses move to the other nodes, and their clients reconnect. Its Samba stays stopped.")
    consequences.append(Consequence(Severity.INFO, _("{node} is removed from CTDB").format(node=node), text))
    if facts.share_state and any(map(has_change_log, facts.share_state.shares)):
        own_steps = (last_copy_step(node), *own_steps) if own_steps else ()
        if any(member.change_collector.lacks_copies for member in facts.share_state.nodes):
            title = _("“Who changed this?” no longer shows the changes that were made through {node}").format(node=node)
            consequences.append(Consequence(Severity.WARN, title, _("Run “cluster upgrade”.")))
    node_lines = [f"#{line}" if line in removed else line for line in ctdb.nodes_file_lines]
    return LifecycleSteps((*own_steps, *steps.node_list_steps(remaining, node_lines)), tuple(consequences))


def _addresses_of(facts: SmbSetupFacts, node: str) -> set[str]:
    if node in facts.nodes:
        return set(facts.nodes[node].all_addresses)
    member = facts.share_state.ctdb_member(node) if facts.share_state else None
    return {member.address} if member else {entry.host for entry in facts.profile.nodes if entry.name == node}
