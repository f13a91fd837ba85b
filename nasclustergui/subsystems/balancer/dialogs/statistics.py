"""The dialog with live statistics of frontends, queues and certificates."""

from collections.abc import Callable
from enum import IntEnum

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.balancer import tables
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.section import build_tabs
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.widgets.parts import ContentStack, Label, Tree, button, col, row, stretched


class StatisticsTab(IntEnum):
    FRONTENDS = 0
    QUEUES = 1
    CERTIFICATES = 2


class _TableView(ContentStack):
    """Shows a table from `tables`.

    `text_widths` are the widths of the leading text columns, with -1 for the main one. The others are numeric.
    """

    def __init__(
        self,
        name: str,
        build_table: Callable[[BalancerState], tables.TextTable],
        text_widths: tuple[int, ...],
        empty: str,
    ) -> None:
        headers = build_table(BalancerState())[0]
        widths = (*text_widths, *(max(80, 36 + 7 * len(head)) for head in headers[len(text_widths) :]))
        tree = Tree(
            list(zip(headers, widths, strict=True)),
            right_aligned=range(len(text_widths), len(headers)),
            accessible_name=name,
        )
        super().__init__(tree, _("Loading load balancers…"))
        self.tree = tree
        self._build_table = build_table
        self._text_columns = len(text_widths)
        self._empty_title = empty

    def show_state(self, state: BalancerState, stale: bool) -> None:
        rows = {"\0".join(texts[: min(2, self._text_columns)]): texts for texts in self._build_table(state)[1:]}
        self.tree.update_rows([Row(key, self._cells(texts, stale)) for key, texts in rows.items()])
        if rows:
            self.show_content()
        else:
            self.show_empty("scale", self._empty_title, text="")

    def _cells(self, texts: tuple[str, ...], stale: bool) -> tuple[Cell, ...]:
        text_cells = (Cell(printable(text), stale=stale) for text in texts[: self._text_columns])
        numbers = (
            Cell(text, CellKind.NUMBER, color_role="text_muted" if text == DASH else "", stale=stale)
            for text in texts[self._text_columns :]
        )
        return (*text_cells, *numbers)


class HaproxyStatisticsDialog(DialogFrame):
    def __init__(self, profile: Profile, parent: QWidget, tab: StatisticsTab = StatisticsTab.FRONTENDS) -> None:
        description = _("Summed over all running HAProxy nodes. Counters start at HAProxy's last reload.")
        super().__init__(_("Frontends, queues and certificates"), description, profile, QSize(1180, 560), parent=parent)
        contents = {
            _("Frontends"): (tables.frontends_table, (-1, 170, 104), _("There are no frontends.")),
            _("Queues"): (tables.queues_table, (-1,), _("There are no load balancers.")),
            _("Certificates"): (
                tables.certificates_table,
                (-1, 120, 260, 130),
                _("No running HAProxy reports a certificate."),
            ),
        }
        self.views = [_TableView(name, *content) for name, content in contents.items()]
        self.tabs, pages = build_tabs(self.windowTitle(), dict(zip(contents, self.views, strict=True)))
        self.tabs.setCurrentIndex(tab)
        self.note = Label("", "body", "text_secondary", wrap=True)
        footer = row(stretched(self.note), button(_("Close"), on_click=self.reject), gap=8, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(self.tabs, stretched(pages), gap=8, margins=(24, 8, 24, 16)), footer)

    def show_state(self, state: BalancerState, stale_reason: str) -> None:
        """Show a new state. `stale_reason` says why it is out of date, and is normally ""."""
        missing = ", ".join(host.node for host in state.hosts if not state.haproxy_runs_on(host.node))
        self.note.set_text(
            stale_reason or (_("Statistics from {nodes} are missing.").format(nodes=missing) if missing else "")
        )
        for view in self.views:
            view.show_state(state, stale=bool(stale_reason))
