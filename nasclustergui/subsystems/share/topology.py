"""The rows of Samba, of NFS and of the floating addresses in the Overview."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow, online_count_text
from nasclustergui.subsystems.share.availability import displayed_node_status, node_names, takeover_candidates
from nasclustergui.subsystems.share.failover.overview import volume_rows
from nasclustergui.subsystems.share.model.ctdb import PublicAddress
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.topology import nfs_row
from nasclustergui.subsystems.share.texts import session_count_text, share_count_text
from nasclustergui.ui.theme.states import DisplayState


def topology_rows(state: ShareState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    if state.public_addresses:
        yield _address_row(state, scenario)
    if state.clustered_nodes or any(node.smbd_running for node in state.nodes):
        yield _with_online_count(_samba_row(state), scenario)
    yield from volume_rows(state, scenario)
    if state.nfs.config:
        yield _with_online_count(nfs_row(state), scenario)


def _samba_row(state: ShareState) -> TopologyRow:
    members = tuple(_samba_member(state, name) for name in node_names(state))
    return TopologyRow(
        "share/smb",
        Layer.CLIENT_ACCESS,
        "Samba",
        members,
        type_label=share_count_text(len(state.shares)),
        icon="share-2",
        open_action_id="share.smb",
    )


def _with_online_count(row: TopologyRow, scenario: FailureScenario) -> TopologyRow:
    members = row.members
    expected = sum(member.state != DisplayState.STOPPED for member in members)
    online = sum(member.state == DisplayState.OK and member.node not in scenario.offline_nodes for member in members)
    if online == expected:
        return row
    return replace(
        row,
        state=DisplayState.WARNING if online else DisplayState.CRITICAL,
        status_text=online_count_text(online, expected),
    )


def _samba_member(state: ShareState, name: str) -> TopologyMember:
    display_state, label = displayed_node_status(state, name)
    if display_state is not DisplayState.OK:
        return TopologyMember(name, display_state, label)
    sessions = state.sessions_on(name)
    member = TopologyMember(name, detail=session_count_text(len(sessions)) if sessions else "")
    return member._replace(label=_("leader"), icon="crown") if state.ctdb and state.ctdb.leader == name else member


def _address_row(state: ShareState, scenario: FailureScenario) -> TopologyRow:
    members = tuple(
        TopologyMember(address.node, label=address.address) for address in state.public_addresses if address.node
    )
    row = TopologyRow(
        "share/addresses",
        Layer.CLIENT_ACCESS,
        _("Floating addresses"),
        members,
        type_label="CTDB",
        icon="globe",
        open_action_id="share.nodes",
    )
    held = sum(_stays_reachable(state, address, scenario) for address in state.public_addresses)
    if held == len(state.public_addresses):
        return row
    return replace(row, state=DisplayState.CRITICAL, status_text=online_count_text(held, len(state.public_addresses)))


def _stays_reachable(state: ShareState, address: PublicAddress, scenario: FailureScenario) -> bool:
    return bool(address.node and takeover_candidates(state, address) - scenario.offline_nodes)
