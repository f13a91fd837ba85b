"""The table of peers, and the card with the details of the selected one."""

from collections.abc import Collection

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, SettingDifference, VolumeDifference
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PoolSurvey, bricks_on
from nasclustergui.subsystems.gluster.peers.preflight import known_by_address_only
from nasclustergui.subsystems.gluster.versions import format_versions
from nasclustergui.ui.tables.cell import CellKind, natural_sort_key
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import Cell, Label, Row, Tree

NO_DIAGNOSIS = PeerDiagnosis()
NO_SURVEY = PoolSurvey({}, {})
DETAILS_COLUMN = 5
MAX_DIFFERENCE_ROWS = 6  # rows of differences shown before scrolling


def create_peer_table() -> Tree:
    return Tree(
        [
            (_("Node"), 220),
            (_("Host names in the pool"), 220),
            (_("Version"), 84),
            (_("Bricks"), 72),
            (_("Status"), 160),
            (_("Details"), STRETCH),
        ],
        right_aligned=(3,),
        flat=True,
        hide_below_width={2: 1080, 1: 900},
        accessible_name=_("Peers of the trusted storage pool"),
    )


def peer_rows(
    state: GlusterState,
    survey: PoolSurvey = NO_SURVEY,
    diagnosis: PeerDiagnosis = NO_DIAGNOSIS,
    profile_nodes: Collection[str] = (),
) -> list[Row]:
    """Return a row per peer, followed by those node names in `profile_nodes` that are not in the pool."""
    members = [
        _peer_row(peer, state, survey, diagnosis)
        for peer in sorted(state.peers, key=lambda peer: natural_sort_key(peer.name))
    ]
    member_nodes = {peer.node for peer in state.peers}
    return members + [_non_member_row(node, survey) for node in profile_nodes if node not in member_nodes]


def peer_badge(peer: Peer, diagnosis: PeerDiagnosis = NO_DIAGNOSIS) -> StatusBadge:
    """Return the peer's status badge and its explanation."""
    name = peer.name
    in_majority = diagnosis.has_majority and name in diagnosis.agreeing_nodes and name not in diagnosis.rejected_nodes
    if in_majority and peer.state is PeerState.REJECTED:
        text = _("The queried node is the rejected one; this peer belongs to the majority.")
        return StatusBadge("warn", _("In the majority"), text)
    if peer.state is PeerState.REJECTED or name in diagnosis.rejected_nodes:
        text = _("This peer's volume configuration differs from that of the others. Its bricks are not managed.")
        if volumes := _differing_volumes(name, diagnosis):
            text = _(
                "This peer's configuration of {volumes} differs from that of the others. Its bricks are not managed."
            )
        elif name in diagnosis.agreeing_nodes:
            text = _("This peer's configuration now matches the others. The peers only need to reconnect.")
        return StatusBadge("critical", _("Rejected"), text.format(volumes=volumes))
    if peer.state is PeerState.HALF_ACCEPTED:
        text = _(
            "Only one side has accepted the other. This is normal for a few seconds; "
            "if it persists, restart glusterd on this peer."
        )
        if diagnosis.has_mixed_versions:
            text = _("The nodes run different versions of GlusterFS: {versions}.")
        elif _differing_volumes(name, diagnosis):
            text = _("This peer's configuration of {volumes} differs from that of the others.")
        text = text.format(
            versions=format_versions(diagnosis.nodes_by_version), volumes=_differing_volumes(name, diagnosis)
        )
        return StatusBadge("warn", _("Probe incomplete"), text)
    if peer.state is PeerState.LEAVING:
        return StatusBadge("busy", _("Removing"), _("The peer was removed; the pool is still being notified."))
    if peer.state is PeerState.JOINING:
        return StatusBadge(
            "busy", _("Joining"), _("The peer was added; the pool is still exchanging its configuration.")
        )
    if peer.state is PeerState.DISCONNECTED or not peer.connected:
        text = _("glusterd on this peer is not responding. Volumes cannot be deleted until it is back online.")
        return StatusBadge("critical", _("Disconnected"), text)
    if unseen := diagnosis.unseen_peers.get(name):
        text = _(
            "This peer is not connected to {nodes}, so changes may be refused. "
            "Check name resolution and port 24007 between them."
        )
        return StatusBadge("warn", _("Partly connected"), text.format(nodes=", ".join(unseen)))
    if name in diagnosis.differing_nodes:
        text = _(
            "This peer's configuration of {volumes} differs from that of the others. "
            "The peer will be rejected when it next connects."
        )
        return StatusBadge("warn", _("Drifted"), text.format(volumes=_differing_volumes(name, diagnosis)))
    if known_by_address_only(peer):
        return StatusBadge(
            "ok", _("Connected"), _("The pool knows this peer only by its IP address. You can add a host name.")
        )
    return StatusBadge("ok", _("Connected"))


def _differing_volumes(name: str, diagnosis: PeerDiagnosis) -> str:
    return ", ".join(volume.volume for volume in diagnosis.volume_differences if name in volume.differing_nodes)


def _peer_row(peer: Peer, state: GlusterState, survey: PoolSurvey, diagnosis: PeerDiagnosis) -> Row:
    badge = peer_badge(peer, diagnosis)
    bricks = len(bricks_on(peer, state))
    subtitle = "" if peer.node else _("not in this cluster's profile")
    if peer.node and peer.node == state.queried_node:
        subtitle = _("queried for pool status")
    explanation = badge.detail
    if not peer.node and not explanation:
        explanation = _("The application cannot log in to this peer. Add it to the cluster's profile.")
    cells = (
        Cell(peer.name, CellKind.NAME, "server", secondary_text=subtitle, bold=True),
        Cell(", ".join(peer.hostnames), CellKind.MONO),
        _version_cell(survey.configs.get(peer.node)),
        Cell(format_count(bricks), CellKind.NUMBER),
        Cell(badge.label, CellKind.STATE, state=badge.state),
        Cell(explanation, tip=explanation),
    )
    return Row("peer/" + peer.uuid, cells, sort_values=(peer.name, None, None, float(bricks)), data=peer)


def _non_member_row(node: str, survey: PoolSurvey) -> Row:
    """Return the row of a profile node that is not in the pool."""
    config = survey.configs.get(node)
    reason = survey.node_errors.get(node, "")
    explanation = reason
    if config is not None and config.peers:
        explanation = _("This node belongs to another pool, with {peers}.").format(peers=", ".join(config.peers))
    elif config is not None and not config.version:
        explanation = _("GlusterFS is not installed on this node.")
    elif config is not None:
        explanation = _("This node can be added to the pool.")
    cells = (
        Cell(node, CellKind.NAME, "server", secondary_text=_("only in the profile")),
        Cell(DASH, color_role="text_muted"),
        _version_cell(config),
        Cell(DASH, CellKind.NUMBER, color_role="text_muted"),
        Cell(_("Not in the pool"), CellKind.STATE, state=DisplayState.UNKNOWN if reason else DisplayState.STOPPED),
        Cell(explanation, tip=explanation),
    )
    return Row("node/" + node, cells, sort_values=(node,), data=node)


def _version_cell(config: NodeConfig | None) -> Cell:
    version = config.version if config is not None else ""
    return Cell(version or DASH, color_role="" if version else "text_muted")


class PeerCard(SelectionCard):
    def __init__(self, parent: QWidget) -> None:
        self._bricks = Label("", "caption", "text_secondary", wrap=True)
        headers = [(_("Volume and setting"), STRETCH), (_("Majority"), 150), (_("This node"), 150)]
        self.differences = Tree(headers, sort_by_severity=False, accessible_name=_("Differing settings"))
        super().__init__(parent, extra_widgets=[self._bricks, self.differences])

    def show_node(self, node: str, explanation: str) -> None:
        """Show a profile node that is not in the pool."""
        self._bricks.hide()
        self.differences.hide()
        self.show_item(name=node, badge=StatusBadge("stopped", _("Not in the pool")), summary="", note=explanation)

    def show_peer(self, peer: Peer, state: GlusterState, survey: PoolSurvey, diagnosis: PeerDiagnosis) -> None:
        """Show a pool member."""
        badge = peer_badge(peer, diagnosis)
        name = peer.name
        config = survey.configs.get(peer.node)
        facts = [", ".join(peer.hostnames), _("UUID {id}").format(id=peer.uuid)]
        if config is not None and config.version:
            facts.append(_("GlusterFS {version}").format(version=config.version))
        if config is not None and config.op_version:
            facts.append(_("op-version {number}").format(number=config.op_version))
        note = badge.detail or _("This peer is connected to all others and has the same configuration.")
        if not badge.detail and name not in survey.peer_lists:
            note = survey.node_errors.get(name, "")
        bricks = ", ".join(f"{volume.name} ({brick.path})" for volume, brick in bricks_on(peer, state)) or _("none")
        self._bricks.set_text(_("Bricks: {bricks}").format(bricks=bricks))
        self._bricks.show()
        self._show_differences(name, diagnosis)
        self.show_item(name, badge, summary=" · ".join(facts), note=note)

    def _show_differences(self, name: str, diagnosis: PeerDiagnosis) -> None:
        rows = [
            _volume_row(volume, name, diagnosis)
            for volume in diagnosis.volume_differences
            if name in volume.differing_nodes
        ]
        self.differences.setVisible(bool(rows))
        self.differences.update_rows(rows)
        lines = min(MAX_DIFFERENCE_ROWS, sum(1 + len(difference_row.children) for difference_row in rows))
        self.differences.setFixedHeight(theme.size("header") + lines * theme.size("row") + 4)


def _volume_row(volume: VolumeDifference, name: str, diagnosis: PeerDiagnosis) -> Row:
    if name in volume.missing_on_nodes:
        own_text = _("volume missing")
        majority_text = _("volume exists")
    elif set(diagnosis.agreeing_nodes) <= set(volume.missing_on_nodes):
        own_text = _("volume exists")
        majority_text = _("missing")
    elif volume.settings:
        own_text = majority_text = ""
    else:
        own_text = majority_text = _("same settings, different checksum")
    cells = (Cell(volume.volume, CellKind.NAME, "database", bold=True), Cell(majority_text), Cell(own_text))
    lines = tuple(_setting_row(volume.volume, line, name, diagnosis) for line in volume.settings)
    return Row(volume.volume, cells, children=lines, initially_expanded=True)


def _setting_row(volume: str, line: SettingDifference, name: str, diagnosis: PeerDiagnosis) -> Row:
    majority_value = next(
        (value for value, nodes in line.nodes_by_value.items() if set(diagnosis.agreeing_nodes) & set(nodes)), None
    )
    own_value = next((value for value, nodes in line.nodes_by_value.items() if name in nodes), None)
    cells = (
        Cell(line.key, CellKind.MONO),
        Cell(majority_value or DASH, CellKind.MONO),
        Cell(own_value or DASH, CellKind.MONO),
    )
    return Row(f"{volume}/{line.key}", cells)
