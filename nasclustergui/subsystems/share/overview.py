"""What the Overview, the Nodes page and the status bar show of the shares."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.objects import smb_share_path
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH
from nasclustergui.subsystem import Capacity, NodeComponent, OverviewTile
from nasclustergui.subsystems.share.availability import displayed_node_status, serving_nodes, share_status
from nasclustergui.subsystems.share.failover.overview import volume_capacities
from nasclustergui.subsystems.share.health import problems
from nasclustergui.subsystems.share.model import CtdbFlag, ShareState
from nasclustergui.subsystems.share.size_limits.usage import limit_capacities
from nasclustergui.subsystems.share.texts import session_count_text
from nasclustergui.ui.theme.states import DisplayState


def _available_count(state: ShareState) -> int:
    return sum(bool(serving_nodes(state, share)) for share in state.shares)


def overview_tiles(state: ShareState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
    if state is None:
        return (
            OverviewTile(
                "share-2", _("SMB shares"), DASH, tooltip_detail=_("no data yet"), display_state=DisplayState.UNKNOWN
            ),
        )
    worst = next(iter(problems(state)), None)
    display_state = worst.severity.name.lower() if worst else DisplayState.OK
    healthy = [share for share in state.shares if share_status(state, share)[0] is DisplayState.OK]
    tile = OverviewTile(
        icon="share-2",
        title=_("SMB shares"),
        value=str(len(healthy)),
        healthy_paths=tuple(smb_share_path(share.name) for share in healthy),
        unit=_("of {total} healthy").format(total=len(state.shares)),
        tooltip_detail=worst.title if worst else session_count_text(len(state.sessions)),
        display_state=DisplayState.STALE if error else display_state,
        stale=error is not None,
    )
    return (tile,) if state.shares else ()


def capacities(state: ShareState) -> Iterator[Capacity]:
    yield from volume_capacities(state)
    yield from limit_capacities(state)


def health_summary(state: ShareState) -> str:
    total = len(state.shares)
    text = ngettext("{available} of {n} SMB share available", "{available} of {n} SMB shares available", total)
    return text.format(available=_available_count(state), n=total) if total else ""


def version(state: ShareState) -> str:
    versions = sorted({node.samba_version for node in state.nodes if node.samba_version})
    return f"Samba {'/'.join(versions)}" if versions else ""


def online_nodes(state: ShareState) -> frozenset[str]:
    members = state.ctdb.members if state.ctdb else ()
    return frozenset(member.node for member in members if CtdbFlag.DISCONNECTED not in member.flags)


def node_components(state: ShareState, profile: Profile) -> Iterator[NodeComponent]:
    for node in state.samba_nodes:
        display_state, status = displayed_node_status(state, node.name)
        is_faulty = display_state is DisplayState.CRITICAL
        remarks = state.addresses_on(node.name)
        if sessions := state.sessions_on(node.name):
            remarks.append(session_count_text(len(sessions)))
        yield NodeComponent(
            node.name,
            node_severity=DisplayState.WARNING if is_faulty else DisplayState.OK,
            status_text=_("Not serving shares") if is_faulty else "",
            name="Samba",
            icon="share-2",
            key="share/smb",
            row_status=(display_state, status, ", ".join(remarks)),
            stale=bool(node.error),
        )
