"""The Quorum section of a volume: its rules, a diagram of its sets, and the effect of one more failure."""

from collections.abc import Callable

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QMenu, QScrollArea

from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.sets_diagram import SetsDiagram
from nasclustergui.subsystems.gluster.quorum import text as quorum_text
from nasclustergui.subsystems.gluster.quorum.actions import quorum_actions
from nasclustergui.subsystems.gluster.quorum.model import (
    BrickSetQuorum,
    QuorumStatus,
    ServerQuorum,
    SimulatedLoss,
    describe_rule,
    effective_quorum_type,
    fixed_quorum_count,
    quorum_status,
)
from nasclustergui.subsystems.gluster.quorum.plans import plan_client_quorum, plan_ratio, plan_server_quorum
from nasclustergui.subsystems.gluster.quorum_rules import Access
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    Button,
    Cell,
    Label,
    Panel,
    Row,
    Tree,
    col,
    row,
    stretched,
)

RATIOS = ("", "50", "51", "67", "75", "90")  # server quorum percentages in the menu; "" is the default
MAX_DIAGRAM_HEIGHT = 220  # the diagram scrolls beyond this height


class QuorumRuleCard(Panel):
    """Shows one quorum rule: its name, status, explanation, and a menu to change it."""

    def __init__(self, title: str, change_button: Button) -> None:
        self.badge = Badge(DisplayState.OK, label="")
        self.rule = Label("", "body", wrap=True)
        self.details = Label("", "caption", "text_secondary", wrap=True)
        self.change_button = change_button
        change_button.set_text(pgettext("verb", "Change"))
        change_button.setProperty("menu", True)
        self.menu = QMenu(self.change_button)
        self.menu.setToolTipsVisible(True)
        self.change_button.setMenu(self.menu)
        head = row(Label(title, "heading"), self.badge, FLEXIBLE_SPACE, self.change_button, gap=8)
        super().__init__(
            col(head, self.rule, self.details, FLEXIBLE_SPACE, gap=6, margins=(14, 10, 14, 10)), fill="inset", radius=8
        )

    def open_menu(self) -> None:
        self.menu.popup(self.change_button.mapToGlobal(self.change_button.rect().bottomLeft()))

    def show_rule(self, state: str, label_text: str, text: str, details: str) -> None:
        self.badge.set_state(state, label_text, state not in ("ok", "stopped", "info"))
        self.rule.set_text(text)
        self.details.set_text(details)
        self.details.setVisible(bool(details))


class QuorumSection(GlusterSection):
    """Derives everything from the polled state and runs no queries of its own."""

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.status: QuorumStatus | None = None
        self._shown: object = None
        self.action_set = ActionSet(self, quorum_actions())
        self.client_card = QuorumRuleCard(_("Client quorum"), self.action_set.create_button("client", small=True))
        self.server_card = QuorumRuleCard(_("Server quorum"), self.action_set.create_button("server", small=True))
        self.action_set.handlers.update(client=self.client_card.open_menu, server=self.server_card.open_menu)
        self.banner = Banner(DisplayState.WARNING, title="")
        self.banner.hide()
        self.diagram = SetsDiagram()
        self._scroll = QScrollArea()
        self._scroll.setWidget(self.diagram)
        self._scroll.setWidgetResizable(True)
        self._scroll.setAccessibleName(_("Volume sets"))
        self._scroll.setFrameShape(QScrollArea.Shape.NoFrame)
        self._scroll.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        columns = (_("Clients"), 160), (_("Bricks"), 290), (_("Consequences"), STRETCH)
        self.tree = Tree(
            [(_("Current state and next failure"), 300), *columns],
            sort_by_severity=False,
            hide_below_width={2: 1060},
            accessible_name=_("Effect of losing a node or brick"),
        )
        cards = row(stretched(self.client_card), stretched(self.server_card), gap=12, margins=(12, 12, 12, 8))
        note = row(stretched(self.banner), margins=(12, 0, 12, 8))
        picture = row(stretched(self._scroll), margins=(12, 0, 12, 8))
        self.setLayout(col(cards, note, picture, stretched(self.tree), gap=0))
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Quorum"))
        self.client_card.menu.aboutToShow.connect(self._fill_client_menu)
        self.server_card.menu.aboutToShow.connect(self._fill_server_menu)

    def set_section_data(self, view: SectionData) -> None:
        super().set_section_data(view)
        volume = view.volume
        if volume is None:
            return
        self.diagram.show_volume(volume, view.stale_label, view.state.peers)
        self._scroll.setFixedHeight(min(self.diagram.minimumHeight(), theme.px(MAX_DIAGRAM_HEIGHT)))
        inputs = (volume, view.state.peers, view.stale_label, view.read_only_reason)
        if inputs != self._shown:
            self._shown = inputs
            self.status = status = quorum_status(volume, view.state)
            self._show_client(volume, status)
            self._show_server(status.server_quorum)
            self._show_note(volume, status, view)
            rows = [_brick_set_row(entry, volume, bool(view.stale_label)) for entry in status.sets]
            rows += [
                _loss_row(loss, status, bool(view.stale_label)) for loss in status.simulated_losses if not loss.is_brick
            ]
            self.tree.update_rows(rows)
            self.action_set.update()

    def _show_client(self, volume: Volume, status: QuorumStatus) -> None:
        lost = sum(entry.access is Access.NONE for entry in status.sets)
        state = "critical" if lost else "ok"
        label_text = (
            ngettext("{n} set without quorum", "{n} sets without quorum", lost).format(n=lost)
            if lost
            else pgettext("quorum", "Met")
        )
        if not lost and any(entry.is_uncertain for entry in status.sets):
            state = "unknown"
            label_text = _("Unknown")
        if volume.status is not VolumeStatus.STARTED:
            state = "stopped"
            label_text = _("Stopped")
        self.client_card.show_rule(
            state,
            label_text,
            _quorum_type_text(volume) + " " + describe_rule(volume, volume.brick_sets[0]),
            _client_details(volume),
        )

    def _fill_client_menu(self) -> None:
        """Fill the menu when it opens, so that a poll never changes it under the pointer."""
        self.client_card.menu.clear()
        volume = self.volume
        if volume is None:
            return
        self._add_action(self.client_card.menu, _("Automatic…"), plan_client_quorum, volume, "auto", 0)
        for n in range(1, volume.replica + 1):
            text = ngettext("At least {n} brick…", "At least {n} bricks…", n).format(n=n)
            self._add_action(self.client_card.menu, text, plan_client_quorum, volume, "fixed", n)
        self._add_action(self.client_card.menu, _("None…"), plan_client_quorum, volume, "none", 0)
        self._add_action(self.client_card.menu, _("Gluster default…"), plan_client_quorum, volume, "default", 0)

    def _fill_server_menu(self) -> None:
        menu = self.server_card.menu
        menu.clear()
        if self.status is None:
            return
        enable = not self.status.server_quorum.enforced
        text = _("Enable for this volume…") if enable else _("Disable for this volume…")
        self._add_action(menu, text, plan_server_quorum, self.volume, enable)
        ratio_menu = menu.addMenu(_("Required share of peers (entire pool)"))
        for ratio in RATIOS:
            name = _("{n} %…").format(n=ratio) if ratio else _("Gluster default (51 %)…")
            self._add_action(ratio_menu, name, plan_ratio, ratio)

    def _add_action(self, menu: QMenu, text: str, planner: Callable[..., Plan], *args: object) -> None:
        menu.addAction(text, lambda: self.propose_with_state(planner, *args))

    def _show_server(self, status: ServerQuorum) -> None:
        if not status.enforced:
            state = DisplayState.STOPPED
        elif status.spare_peers < 0:
            state = DisplayState.CRITICAL
        else:
            state = DisplayState.OK if status.spare_peers else DisplayState.WARNING
        text = (
            quorum_text.server_rule_text(status)
            if status.enforced
            else _("Peers keep running even if they are disconnected from each other.")
        )
        self.server_card.show_rule(
            state, quorum_text.server_label(status), text, quorum_text.server_margin_text(status)
        )

    def _show_note(self, volume: Volume, status: QuorumStatus, view: SectionData) -> None:
        """Show a banner if the status is stale, or if a failure would do more harm than the brick counts suggest."""
        pending = volume.heal_pending or 0
        losses = [loss for loss in status.simulated_losses if not loss.already_down and not loss.is_brick]
        risky = [loss.name for loss in losses if loss.impact.loses_unhealed_files]
        banner: tuple[str, str, str] | None = None  # state, title, text
        if view.stale_label:
            banner = (
                DisplayState.STALE,
                _("The brick status is stale"),
                _("The results below may be out of date too."),
            )
        elif status.server_quorum.enforced and not status.server_quorum.spare_peers:
            text = _("glusterd would stop its bricks on all nodes, regardless of how many bricks in a set are online.")
            banner = (DisplayState.WARNING, _("If one more peer fails, this volume stops"), text)
        elif pending and risky:
            title = ngettext("{n} entry pending heal", "{n} entries pending heal", pending)
            text = _(
                "Do not take {nodes} offline until the heal has finished: "
                "quorum would be met, but clients would lose access to these files."
            )
            banner = ("warn", title.format(n=format_count(pending)), text.format(nodes=", ".join(risky)))
        self.banner.setVisible(banner is not None)
        if banner is not None:
            self.banner.set_message(*banner)


def _quorum_type_text(volume: Volume) -> str:
    if volume.type not in REPLICATED_TYPES:
        return ""
    kind = effective_quorum_type(volume)
    explicit = "cluster.quorum-type" in volume.options
    labels = {
        "auto": _("Quorum type: auto.") if explicit else _("Quorum type: auto (default)."),
        "fixed": _("Quorum type: fixed, count {n}.").format(n=fixed_quorum_count(volume)),
        "none": _("Client quorum is off.") if explicit else _("Client quorum is off (default)."),
    }
    return labels.get(kind, kind)


def _client_details(volume: Volume) -> str:
    if volume.type is VolumeType.DISTRIBUTE:
        return ""
    return _("With fewer bricks, clients can neither read nor write the set's files. The files remain on the bricks.")


def _brick_set_row(status: BrickSetQuorum, volume: Volume, stale: bool) -> Row:
    state = (
        "stopped" if volume.status is not VolumeStatus.STARTED else quorum_text.brick_set_severity(status).name.lower()
    )
    names = ", ".join(brick.node_or_host for brick in status.bricks)
    explanation = describe_rule(volume, status.bricks)
    if status.unhealed_file_access < status.access and status.heal_pending:
        text = ngettext("{n} entry is pending heal.", "{n} entries are pending heal.", status.heal_pending)
        explanation = text.format(n=format_count(status.heal_pending)) + " " + explanation
    name = Cell(
        _("Set {n} (current)").format(n=status.number), CellKind.NAME, "layers", secondary_text=names, bold=True
    )
    cells = _cells(
        name,
        label_text=quorum_text.brick_set_label(status),
        state=state,
        up=quorum_text.brick_set_count_text(status),
        explanation=explanation,
        stale=stale,
    )
    return Row(f"set/{status.number}", cells, data=status)


def _loss_row(loss: SimulatedLoss, status: QuorumStatus, stale: bool) -> Row:
    bricks = tuple(
        _loss_row(entry, status, stale)
        for entry in status.simulated_losses
        if entry.is_brick and entry.parent_node == loss.name
    )
    changed = [
        set_impact
        for set_impact, current in zip(loss.impact.sets, status.current_impact.sets, strict=True)
        if set_impact.up_count != current.up_count
    ]
    up = ", ".join(
        _("set {n}: {up} of {total}").format(n=set_impact.number, up=set_impact.up_count, total=set_impact.brick_count)
        for set_impact in changed[:3]
    )
    icon = "hard-drive" if loss.is_brick else "server"
    if loss.already_down:
        icon = "unplug"
    name = Cell(quorum_text.loss_title(loss), CellKind.NAME, icon)
    state = quorum_text.availability_severity(loss.impact).name.lower()
    up += ", …" if len(changed) > 3 else ""
    cells = _cells(
        name,
        label_text=quorum_text.availability_label(loss.impact),
        state=state,
        up=up,
        explanation=quorum_text.availability_text(loss.impact),
        stale=stale,
    )
    return Row(f"loss/{loss.parent_node}/{loss.name}", cells, bricks, data=loss)


def _cells(name: Cell, label_text: str, state: str, up: str, explanation: str, stale: bool) -> tuple[Cell, ...]:
    return (
        name,
        Cell(label_text, CellKind.STATE, state=state, stale=stale),
        Cell(up, stale=stale),
        Cell(explanation, tip=explanation),
    )
