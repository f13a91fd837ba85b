"""The dialog that shows the fstab line or systemd unit for mounting a volume on a client. It changes nothing."""

import math

from PySide6.QtCore import QSize
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QLayout, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.mounting.model import DEBIAN_PACKAGE, RPM_PACKAGE, build_client_mount
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.section import build_tabs
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    CopyableLine,
    Field,
    Label,
    OutputView,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    fixed_space,
    row,
    stretched,
)

SIZE = QSize(760, 656)
MIN_VISIBLE_LINES = 3  # on a small screen; the rest can be scrolled


class _FittedConsole(OutputView):
    """A text view that is as tall as its lines, but can shrink if space is short."""

    def __init__(self, name: str, lines: int) -> None:
        self._lines = lines
        super().__init__(name, wrap=True)

    def _height_for(self, lines: int) -> int:
        return math.ceil(lines * theme.font_metrics("mono").lineSpacing()) + 28

    def sizeHint(self) -> QSize:
        return QSize(super().sizeHint().width(), self._height_for(self._lines))

    def minimumSizeHint(self) -> QSize:
        return QSize(super().minimumSizeHint().width(), self._height_for(min(self._lines, MIN_VISIBLE_LINES)))


class CopyText(QWidget):
    """An instruction, a copy button, and the text to copy in an inset panel."""

    def __init__(self, instruction: str, name: str, lines: int) -> None:
        super().__init__()
        self.instruction: Label = Label(instruction, "body", selectable=True)
        self.copy_button = button(_("Copy"), icon="copy", small=True, on_click=self.copy)
        self.console = _FittedConsole(name, lines)
        panel = Panel(col(self.console, margins=(2, 2, 2, 2)), fill="inset", radius=8)
        self.setLayout(col(row(self.instruction, FLEXIBLE_SPACE, self.copy_button), panel, gap=6))

    def text(self) -> str:
        return self.console.toPlainText()

    def copy(self) -> None:
        QGuiApplication.clipboard().setText(self.text())


class MountDialog(DialogFrame):
    """Mount instructions for one volume.

    Attributes:
        mount_point_edit: The input field for the mount point on the client.
        fstab_line, unit: The fstab line and the systemd unit to copy.
        fstab_command, unit_command: The command that mounts the volume afterwards.
    """

    def __init__(self, volume: str, state: GlusterState, profile: Profile | None, parent: QWidget) -> None:
        subtitle = _("Copy these settings to the client machines; nothing is changed here")
        super().__init__(_("Mount {volume} on clients").format(volume=volume), subtitle, profile, SIZE, parent=parent)
        self._volume = volume
        self._state = state
        self.mount_point_edit = QLineEdit(f"/mnt/{volume}")
        self._field = Field(_("Mount point on the client"), self.mount_point_edit)
        self.fstab_line = CopyText(_("Add this line to /etc/fstab:"), _("fstab line"), lines=3)
        self.unit = CopyText("", _("systemd unit file"), lines=11)
        self.fstab_command = CopyableLine("")
        self.unit_command = CopyableLine("")
        methods = {_("fstab"): (self.fstab_line, self.fstab_command), _("systemd unit"): (self.unit, self.unit_command)}
        mount_hint = _("Then mount it as root:")
        pages = {
            title: as_widget(col(text, fixed_space(4), Label(mount_hint, "body"), command, FLEXIBLE_SPACE, gap=6))
            for title, (text, command) in methods.items()
        }
        self.tabs, self._pages = build_tabs(_("Mount methods"), pages)
        self.close_button = button(_("Close"), on_click=self.accept)
        self.set_body_and_footer(self._body(), row(FLEXIBLE_SPACE, self.close_button, margins=(24, 12, 24, 12)))
        self.mount_point_edit.textChanged.connect(lambda _text: self._update_texts())
        self._update_texts()
        self.fstab_line.copy_button.setFocus()

    def _body(self) -> QLayout:
        needs = _("A client needs the package {debian} (Debian, Ubuntu) or {others} (Fedora, RHEL, SUSE).")
        reach = _("The client must be able to reach every node of the pool by the names below.")
        text = f"{needs.format(debian=DEBIAN_PACKAGE, others=RPM_PACKAGE)} {reach}"
        if self._state.tls_nodes:
            text += " " + _("It also needs a certificate: choose “TLS for GlusterFS…” in the Cluster menu.")
        tabs = col(row(self.tabs, FLEXIBLE_SPACE), Separator(), gap=0)
        items = (Label(text, "body", "text_secondary", wrap=True), self._field, tabs, stretched(self._pages))
        return col(*items, gap=12, margins=(24, 16, 24, 12))

    def _update_texts(self) -> None:
        """Update the texts for the entered mount point, or clear them if it is invalid."""
        try:
            mount = build_client_mount(self._volume, self._state, self.mount_point_edit.text())
        except InvalidInput as error:
            self._field.set_error_text(str(error))
            self._pages.setEnabled(False)
            for text in (self.fstab_line.console, self.unit.console, self.fstab_command, self.unit_command):
                text.set_text("")
            return
        self._field.set_error_text("")
        self._pages.setEnabled(True)
        self.fstab_line.console.set_text(mount.fstab_line)
        self.fstab_command.set_text(mount.fstab_command)
        self.unit.instruction.set_text(_("Save this as /etc/systemd/system/{name}:").format(name=mount.unit_name))
        self.unit.console.set_text(mount.unit_file.rstrip("\n"))
        self.unit_command.set_text(mount.unit_command)
