"""Tell a plan that stops, deletes or opens a volume which shares, exports and clients depend on it."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.share_volume import GlusterShareVolume
from nasclustergui.subsystems.share.access.consequences import access_consequences
from nasclustergui.subsystems.share.access.prediction import with_volume_options
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.consequences import clients_text

_MAX_NAMES = 10


def plan_consequence(state: ShareState, plan: Plan) -> Consequence | None:
    for step in plan.steps:
        match [word for word in step.command.argv if not word.startswith("--")]:
            case ["gluster", "volume", "stop" | "delete", volume, *_rest]:
                if text := join_sentences(*_describe_users(state, volume)):
                    title = _("Shares depend on volume {volume}").format(volume=volume)
                    return Consequence(Severity.CRITICAL, title, text)
    after = with_volume_options(state, plan)
    return None if after is state else next(access_consequences(state, after), None)


def _describe_users(state: ShareState, volume: str) -> Iterator[str]:
    if volume == state.cluster_lock_volume:
        yield _("The volume holds CTDB's cluster lock, so the shares and exports of all volumes stop.")
    if shares := state.shares_on(GlusterShareVolume(volume)):
        yield _("SMB shares: {names}.").format(names=summarize_names((share.name for share in shares), _MAX_NAMES))
        if users := {f"{session.user} ({session.client})" for share in shares for session in state.sessions_of(share)}:
            yield _("Connected users: {names}.").format(names=summarize_names(sorted(users), _MAX_NAMES))
        if any(node.error or node.sessions_error for node in state.nodes):
            yield _("The sessions of some nodes are unknown.")
    if paths := [export.path for export in state.nfs.node_exports if export.volume == volume]:
        yield _("NFS exports: {names}.").format(names=summarize_names(paths, _MAX_NAMES))
        yield clients_text(state.nfs)
