"""The Peers section: view, add, name, remove and repair the peers of the pool."""

from collections.abc import Callable

from nasclustergui.core.clock import is_playback
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.objects import node_path
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.peers.actions import peer_actions
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, diagnose_peers
from nasclustergui.subsystems.gluster.peers.dialogs import AddPeerDialog
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, PoolSurvey
from nasclustergui.subsystems.gluster.peers.plans import plan_probe, plan_repair_peer
from nasclustergui.subsystems.gluster.peers.read import run_preflight, survey_pool
from nasclustergui.subsystems.gluster.peers.view.table import (
    DETAILS_COLUMN,
    NO_DIAGNOSIS,
    NO_SURVEY,
    PeerCard,
    create_peer_table,
    peer_rows,
)
from nasclustergui.subsystems.gluster.versions import format_versions
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import Banner, Row, as_widget, col, row, stretched

# refresh intervals while visible: normally, and when there is a problem
REFRESH_MS = 60_000
PROBLEM_REFRESH_MS = 8_000
SURVEY_TIMEOUT_MS = 60_000


class PeersSection(GlusterSection):
    """The table of peers, the card of the selected one, and a banner about rejected peers."""

    filter_placeholder = N_("Filter peers")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.diagnosis: PeerDiagnosis = NO_DIAGNOSIS
        self.tree = create_peer_table()
        self.action_set = ActionSet(
            self,
            peer_actions(self._needs_repair),
            self.tree,
            handlers={
                "add-peer": self.open_add_dialog,
                "add": self.open_add_dialog,
                "name": lambda peer: self.open_add_dialog("" if peer.node in peer.hostnames else peer.node),
                "repair": lambda peer: self.propose_with_state(plan_repair_peer, peer.node, self.diagnosis),
            },
        )
        refresh_button = tool_button(_("Refresh nodes"), "refresh-cw", self.read, "quiet")
        self.banner = Banner(DisplayState.CRITICAL, title="")
        self.details_pane = self.card = PeerCard(self)
        self.action_bar: ActionBar = self.action_set.create_bar(refresh_button)
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 8)))
        self._banner_row.hide()
        self.setLayout(col(self.action_bar, self._banner_row, stretched(self.tree), gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _describe_row, self.action_set)
        self.reading = self.add_polled_query(
            survey_pool, self._on_survey, interval_ms=REFRESH_MS, timeout_ms=SURVEY_TIMEOUT_MS
        )
        self._problem_timer = single_shot_timer(self, PROBLEM_REFRESH_MS, self.reading.refresh)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        changed = _peer_states(view.state) != _peer_states(self.state)
        super().set_section_data(view)
        self._show()
        if changed and not view.read_only_reason:
            self.read()

    def select(self, key: str) -> None:
        """Select a row by node name or row key. Other names, such as those of volumes, clear the selection."""
        keys = (row.key for row in self._rows() if key in (row.key, row.cells[0].text))
        self.tree.select_key(next(keys, ""))

    def create_new(self) -> None:
        self.action_set.trigger("add-peer")

    # ---- Reading

    @property
    def survey(self) -> PoolSurvey:
        return self.reading.value or NO_SURVEY

    def read(self) -> None:
        self.action_bar.set_status(_("Querying the nodes…"))
        self.reading.refresh()

    def _on_survey(self) -> None:
        error = self.reading.error
        if error:
            text = _("Could not query the nodes: {reason}")
        elif is_playback():  # a recording knows for how long a response stayed the same, but not each time it was read
            text = _("As of {time}")
        else:
            text = _("Each node queried directly at {time}")
        self.action_bar.set_status(text.format(reason=error, time=short_time(self.reading.read_at)))
        self._show()
        diagnosis = self.diagnosis
        if diagnosis.node_errors or diagnosis.rejected_nodes or diagnosis.differing_nodes or diagnosis.unseen_peers:
            self._problem_timer.start()

    # ---- Display

    def _nodes(self) -> tuple[str, ...]:
        profile = self.reader.profile
        return tuple(node.name for node in profile.nodes) if profile is not None else ()

    def _rows(self) -> list[Row]:
        return peer_rows(self.state, self.survey, self.diagnosis, self._nodes())

    def _show(self) -> None:
        if self.section_data is None:  # the survey may arrive before the first view
            return
        self.diagnosis = diagnose_peers(self.survey, self.state) if self.survey is not NO_SURVEY else NO_DIAGNOSIS
        self.tree.update_rows(self._rows())
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self.action_set.update()
        self._show_banner()
        self._show_card()

    def _show_banner(self) -> None:
        diagnosis = self.diagnosis
        affected = diagnosis.rejected_nodes or diagnosis.differing_nodes
        self._banner_row.setVisible(bool(affected))
        if not affected:
            return
        if not diagnosis.has_majority:
            title = _("The nodes have different configurations, and there is no majority")
            text = _(
                "Compare the differences below and decide which is correct. "
                "Without a majority, the application cannot repair peers."
            )
        elif diagnosis.rejected_nodes:
            title = ngettext("{nodes} is rejected by the pool", "{nodes} are rejected by the pool", len(affected))
            text = _("{nodes} have the same configuration. Repairing copies it to the rejected peer.")
        else:
            title = ngettext(
                "{nodes} has a different configuration", "{nodes} have a different configuration", len(affected)
            )
            text = _("{nodes} have the same configuration.")
        if diagnosis.has_mixed_versions:
            text = _(
                "The nodes run different versions of GlusterFS: {versions}. Bring them all to the same version first."
            )
        state = "critical" if diagnosis.rejected_nodes or not diagnosis.has_majority else "warn"
        text = text.format(
            nodes=", ".join(diagnosis.agreeing_nodes), versions=format_versions(diagnosis.nodes_by_version)
        )
        self.banner.set_message(state, title.format(nodes=", ".join(affected)), text)

    def _show_card(self) -> None:
        selected = self.tree.current_row()
        if selected is None:
            self.card.hide()
        elif isinstance(selected.data, Peer):
            self.card.show_peer(selected.data, self.state, self.survey, self.diagnosis)
        else:
            self.card.show_node(str(selected.data), explanation=selected.cells[DETAILS_COLUMN].text)

    # ---- Actions

    def open_add_dialog(self, host: str = "") -> AddPeerDialog:
        member_nodes = {peer.node for peer in self.state.peers}
        candidates = [node for node in self._nodes() if node not in member_nodes]

        def plan(preflight: PeerPreflight) -> Plan:
            return plan_probe(preflight, self.state, self.reader.cluster_name)

        dialog = self.open_form(AddPeerDialog, candidates, self._check_host, plan)
        if host:
            dialog.choose(host)
        return dialog

    def _check_host(
        self, host: str, done: Callable[[PeerPreflight], object], failed: Callable[[NasError], object]
    ) -> None:
        state = self.state
        self.reader.read(self.dialog, lambda pool, job: run_preflight(pool, host, state, job), done, failed)

    def action_state(self) -> GlusterState:
        return self.state

    def action_target(self) -> Peer | None:
        return self.selected_item(Peer)

    def _needs_repair(self, item: object) -> bool:
        if not isinstance(item, Peer):
            return False
        is_outvoted = item.state is PeerState.REJECTED and item.name not in self.diagnosis.agreeing_nodes
        return is_outvoted or item.name in self.diagnosis.rejected_nodes


def _peer_states(state: GlusterState) -> object:
    """Return a summary of the peers and their states. The nodes are queried again when it changes."""
    return tuple((peer.uuid, peer.state, peer.connected) for peer in state.peers)


def _describe_row(row: Row) -> RowDescription:
    """Describe a peer, with the links of its node, or a node outside the pool."""
    if not isinstance(row.data, Peer):
        return RowDescription(_("Node"))
    return RowDescription(_("Peer"), node_path(row.data.node), facts=[("UUID", row.data.uuid)])
