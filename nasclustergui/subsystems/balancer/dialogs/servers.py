"""The form field for a load balancer's servers, with one row per cluster node and optional rows for other hosts."""

from collections.abc import Callable, Sequence

from PySide6.QtWidgets import QCheckBox, QGridLayout, QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer.dialogs.forms import weight_box
from nasclustergui.subsystems.balancer.specs import ServerSpec
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, button, col, row, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea


class ServerRowEditor:
    """The editors for one server: a check box, name, address, weight and backup flag."""

    def __init__(self, spec: ServerSpec, selected: bool, fixed_name: bool) -> None:
        """With `fixed_name`, the name cannot be edited."""
        self._weight = spec.weight
        self.checkbox = QCheckBox(spec.name if fixed_name else "")
        self.name = QLineEdit(spec.name)
        self.checkbox.setChecked(selected)
        if fixed_name:
            self.name.hide()
        self.name.setPlaceholderText(_("Name"))
        self.address = QLineEdit(spec.address)
        self.weight = weight_box(spec.weight)
        self.address.setPlaceholderText("10.0.0.21:8080")
        self.address.setMinimumWidth(theme.px(190))
        self.backup = QCheckBox(_("Backup server"))
        self.backup.setChecked(spec.backup)
        address = _("Address of the additional server")
        weight = _("Weight of the additional server")
        if spec.name:
            address = _("Address of {server}")
            weight = _("Weight of {server}")
        self.address.setAccessibleName(address.format(server=spec.name))
        self.weight.setAccessibleName(weight.format(server=spec.name))
        self.cells = (
            as_widget(row(self.checkbox, stretched(self.name), gap=4)),
            self.address,
            self.weight,
            self.backup,
        )
        for editor in (self.address, self.weight, self.backup):
            editor.setEnabled(selected)
            self.checkbox.toggled.connect(editor.setEnabled)

    def spec(self) -> ServerSpec:
        weight = self.weight.value()
        # omit the default weight from the file
        explicit_weight = None if self._weight is None and weight == 1 else weight
        return ServerSpec(
            self.name.text().strip(), self.address.text().strip(), explicit_weight, self.backup.isChecked()
        )


class ServersField(QWidget):
    """A list of selectable servers. `watch` gets each new row's editors, so that the form revalidates on edits."""

    def __init__(self, profile: Profile, watch: Callable[..., object]) -> None:
        super().__init__()
        self._profile = profile
        self._watch = watch
        self.rows: list[ServerRowEditor] = []
        self._grid = QGridLayout()
        self._grid.setContentsMargins(0, 0, 8, 0)
        self._grid.setVerticalSpacing(6)
        self._grid.setHorizontalSpacing(12)
        self._grid.setColumnStretch(3, 1)
        for column, title in enumerate((_("Address"), _("Weight")), 1):
            self._grid.addWidget(Label(title, "caption", "text_secondary"), 0, column)
        add_button = button(
            _("Add other host"), "quiet", "plus", small=True, on_click=lambda: self._add_row(ServerSpec("", address=""))
        )
        head = row(Label(_("Servers"), "heading"), FLEXIBLE_SPACE, add_button)
        self.setLayout(col(head, stretched(FormScrollArea(as_widget(col(self._grid, FLEXIBLE_SPACE, gap=0)))), gap=6))

    def set_servers(self, servers: Sequence[ServerSpec], port: str) -> None:
        """Select the given servers, and offer the other nodes with this port and the same weight."""
        for row_editor in self.rows:
            for cell in row_editor.cells:
                cell.hide()
                cell.deleteLater()
        self.rows = []
        hosts = self._profile.node_names_by_host
        used_nodes = {hosts.get(server.name) or hosts.get(server.address.rpartition(":")[0]) for server in servers}
        weight = servers[0].weight if servers else None
        for server in servers:
            self._add_row(server, fixed_name=True)
        for node in self._profile.nodes:
            if node.name not in used_nodes:
                self._add_row(
                    ServerSpec(node.name, join_host_port(node.host, port), weight), selected=False, fixed_name=True
                )

    def servers(self) -> tuple[ServerSpec, ...]:
        return tuple(row_editor.spec() for row_editor in self.rows if row_editor.checkbox.isChecked())

    def _add_row(self, spec: ServerSpec, selected: bool = True, fixed_name: bool = False) -> None:
        row_editor = ServerRowEditor(spec, selected, fixed_name)
        for column, cell in enumerate(row_editor.cells):
            self._grid.addWidget(cell, len(self.rows) + 1, column)
        self.rows.append(row_editor)
        self._watch(row_editor.checkbox, row_editor.name, row_editor.address, row_editor.weight, row_editor.backup)
        if not fixed_name:
            row_editor.name.setFocus()
            row_editor.name.textChanged.emit("")  # trigger validation: the name is missing
