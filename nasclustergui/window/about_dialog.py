"""The About dialog: version, platform, and the licences of all components, available offline."""

from PySide6.QtCore import QSize, Qt
from PySide6.QtWidgets import QWidget

from nasclustergui import __version__
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.local.licences import LicensedComponent, read_licensed_components
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.section import build_splitter
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Cell,
    ContentStack,
    Icon,
    Label,
    OutputView,
    Panel,
    Row,
    SearchField,
    Separator,
    Tree,
    as_widget,
    button,
    col,
    fixed_space,
    row,
    stretched,
)
from nasclustergui.window.about_line import AboutLine

_SIZE = QSize(960, 680)


class AboutDialog(DialogFrame):
    """Lists the components and shows the selected one's licence. Show it with `open()`."""

    def __init__(self, jobs: JobRunner, parent: QWidget | None = None) -> None:
        title = _("About NAS Cluster GUI")
        subtitle = _("Version {version}, free software under the MIT licence").format(version=__version__)
        super().__init__(
            title=title,
            subtitle=subtitle,
            profile=None,
            size=_SIZE,
            icon=Icon("server", "accent_text", 28),
            parent=parent,
        )
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        columns = [(_("Component"), STRETCH), (_("Version"), 84), (_("Licence"), 160)]
        # `hide_below_width` maps a column to the table width that it needs
        self.tree = Tree(
            columns,
            flat=True,
            hide_below_width={1: 330, 2: 300},
            accessible_name=_("Components"),
            sort_by_severity=False,
        )
        self.filter = SearchField(_("Filter components and licences"), 260)
        self.text = OutputView(_("Licence"), wrap=True, fill="surface", style="caption")
        self._homepage: Label = Label("", "caption", "text_secondary", selectable=True)
        self._count_label = Label("", "caption", "text_muted")
        self.close_button = button(_("Close"), on_click=self.accept)
        self._homepage_box = as_widget(row(self._homepage, FLEXIBLE_SPACE, margins=(10, 8, 10, 0)))
        right = as_widget(col(self._homepage_box, stretched(self.text), gap=0))
        self._stack = ContentStack(build_splitter({self.tree: 4, right: 5}, horizontal=True), _("Loading licences…"))
        heading = Label(_("Components and licences"), "heading")
        head = as_widget(row(heading, self._count_label, FLEXIBLE_SPACE, self.filter, margins=(16, 8, 12, 8)))
        body = Panel(col(head, Separator(), stretched(self._stack), gap=0, margins=(1, 1, 1, 8)))
        footer = row(stretched(AboutLine()), fixed_space(16), self.close_button, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(stretched(body), gap=0, margins=(24, 16, 24, 16)), footer)
        self.filter.textChanged.connect(self.tree.set_filter)
        self.filter.down_pressed.connect(self.tree.setFocus)
        self.tree.current_row_changed.connect(lambda _key: self._show_text())
        self._stack.retry_requested.connect(self.refresh)
        self.close_button.setDefault(True)
        self.refresh()

    def refresh(self) -> None:
        self._stack.show_loading()
        self._jobs.submit_unlisted(
            self, read_licensed_components, on_done=self._on_read, on_failed=self._stack.show_failed
        )

    def _on_read(self, components: tuple[LicensedComponent, ...]) -> None:
        self.tree.update_rows([_component_row(part) for part in components])
        self._count_label.set_text(
            ngettext("{n} component", "{n} components", len(components)).format(n=len(components))
        )
        self._stack.show_content()
        self.tree.select_key(components[0].name)
        self.filter.setFocus(Qt.FocusReason.OtherFocusReason)

    def _show_text(self) -> None:
        selected = self.tree.current_row()
        if selected is not None and isinstance(part := selected.data, LicensedComponent):
            missing = _("This component states its licence but does not include the text: {licence}").format(
                licence=part.licence
            )
            self.text.set_text(part.text or missing)
            self._homepage.set_text(part.home_page)
            self._homepage_box.setVisible(bool(part.home_page))


def _component_row(part: LicensedComponent) -> Row:
    name = Cell(part.name, CellKind.NAME, bold=True)
    return Row(part.name, (name, Cell(part.version or "—"), Cell(part.licence)), data=part)
