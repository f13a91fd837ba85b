"""Choose the nodes for a change, or refuse it."""

from collections.abc import Sequence

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.failover_faults import outage_reason
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def require_admin_node(state: ShareState) -> ShareNode:
    """Return a node on which Samba's clustered databases can be changed."""
    if not state.clustered_nodes:
        raise InvalidInput(_("Samba is not clustered on these nodes."), hint=_("Set up clustered SMB first."))
    usable = [node for node in state.clustered_nodes if node.ctdb_leader and node.has_current_accounts]
    if not usable:
        if reason := next((node.accounts_error for node in state.clustered_nodes if node.accounts_error), ""):
            raise InvalidInput(_("Samba's password database cannot be read."), hint=reason)
        if any(node.ctdb_leader for node in state.clustered_nodes) and (error := config_read_error(state)):
            raise InvalidInput(str(error), hint=error.hint)
        hint = _("Shares and users are stored in CTDB's databases. Check CTDB on the nodes.")
        raise InvalidInput(_("CTDB is not ready on any node."), hint=hint)
    return min(usable, key=lambda node: bool(node.failed_checks))


def require_all_members(state: ShareState) -> tuple[ShareNode, ...]:
    """Return the clustered nodes, for a change that none of them may miss."""
    require_admin_node(state)
    assert state.ctdb is not None
    readable = {node.name for node in state.nodes if not node.error}
    if missing := [member.node for member in state.ctdb.members if member.node not in readable]:
        hint = _("They must be online, and listed as share nodes in the cluster settings.")
        raise InvalidInput(unreadable_members_text(missing), hint=hint)
    return tuple(node for node in state.clustered_nodes if not node.error)


def require_mounted_volume(state: ShareState, name: str) -> FailoverVolume:
    volume = state.require_failover_volume(name)
    if not volume.holder:
        text = _("Failover volume {volume} is not mounted.").format(volume=name)
        raise InvalidInput(text, field="volume", hint=outage_reason(volume))
    return volume


def require_holder(state: ShareState, volume: str) -> ShareNode:
    """A former holder may still list the mount, but its files are outdated."""
    holder = require_mounted_volume(state, volume).holder
    return next(node for node in state.nodes if node.name == holder)


def config_read_error(state: ShareState) -> NasError | None:
    """Return why the shares are unknown or out of date, or None if they are current."""
    reasons = [node.error or node.config_error for node in state.clustered_nodes or state.samba_nodes]
    if not reasons or not all(reasons):
        return None
    return NasError(_("Samba's configuration cannot be read on any node."), hint=reasons[0])


def accounts_read_error(state: ShareState) -> NasError | None:
    """Return why the users are unknown or out of date, or None if they are current."""
    nodes = state.clustered_nodes or state.samba_nodes
    reason = next((node.accounts_error for node in nodes if node.accounts_error), "")
    if reason and not any(node.has_current_accounts for node in nodes):
        return NasError(_("Samba's password database cannot be read."), hint=reason)
    return config_read_error(state)


def sessions_read_error(state: ShareState) -> NasError | None:
    """Return why the list of sessions is incomplete, or None."""
    reason = next((node.sessions_error for node in state.nodes if node.sessions_error), "")
    return NasError(join_sentences(_("The SMB sessions cannot be read")), hint=reason) if reason else None


def unreadable_members_text(nodes: Sequence[str]) -> str:
    text = _("This change must reach all CTDB nodes, but these cannot be read: {nodes}.")
    return text.format(nodes=summarize_names(nodes))


def require_registry_share(state: ShareState, name: str) -> SmbShare:
    require_admin_node(state)  # Without one, a missing share may only be unreadable.
    share = state.require_share(name)
    if not share.in_registry or not any(node.name in share.nodes for node in state.clustered_nodes):
        text = _("{name} is defined in the nodes' own Samba configuration.").format(name=share.name)
        raise InvalidInput(text, hint=_("Change it there. Only shares in the clustered registry are changed here."))
    return share
