"""The dialog that shows how to mount a file system with a key."""

from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey
from nasclustergui.subsystems.ceph.cephfs.mounting import client_requirements, keyring_text, mount_instructions
from nasclustergui.subsystems.ceph.cephfs.read import read_secret
from nasclustergui.subsystems.ceph.form import CephDialogContext
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    CopyableLine,
    Field,
    Label,
    col,
    combo,
    row,
    stretched,
)


class MountDialog(SmallDialog):
    """The secret is fetched only for the clipboard, and is never shown or kept."""

    def __init__(self, context: CephDialogContext, key: CephFsKey) -> None:
        super().__init__(
            _("Mount with {name}").format(name=key.entity),
            client_requirements(context.state),
            profile=context.profile,
            width=720,
            parent=context.parent,
        )
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._context = context
        self._entity = key.entity
        self._instructions = mount_instructions(context.state, key)
        self.location = combo((printable(each.location), each.location) for each in self._instructions)
        self.kernel_command = CopyableLine("")
        self.fstab_line = CopyableLine("")
        self.fuse_command = CopyableLine("")
        self.configuration_button = Button(_("Copy"), icon="copy", on_click=self._copy_configuration)
        self.keyring_button = Button(_("Copy with secret"), icon="key-round", on_click=self._fetch_keyring)
        self.status = Label("", "caption", "text_secondary", wrap=True)
        keyring_path = self._instructions[0].keyring_path
        file_rows = (
            row(stretched(Label("/etc/ceph/ceph.conf", "mono")), self.configuration_button),
            row(stretched(Label(keyring_path, "mono")), self.keyring_button),
        )
        command_fields = (
            Field(_("Directory"), self.location),
            Field(_("Kernel client"), self.kernel_command),
            Field("/etc/fstab", self.fstab_line),
            Field(_("With ceph-fuse"), self.fuse_command),
        )
        body = col(*file_rows, *command_fields, gap=12)
        close_button = Button(_("Close"), "primary", on_click=self.accept)
        self.set_body_and_footer(body, row(stretched(self.status), FLEXIBLE_SPACE, close_button))
        self.location.currentIndexChanged.connect(self._show_commands)
        self._show_commands(0)

    def _show_commands(self, index: int) -> None:
        instructions = self._instructions[index]
        self.kernel_command.set_text(instructions.kernel_command)
        self.fstab_line.set_text(instructions.fstab_line)
        self.fuse_command.set_text(instructions.fuse_command)
        self.status.set_text(instructions.warning)

    def _copy_configuration(self) -> None:
        QGuiApplication.clipboard().setText(self._instructions[0].configuration)
        self.status.set_text(_("Copied"))

    def _fetch_keyring(self) -> None:
        entity = self._entity

        def fetch(manager: CephManager, job: Job) -> Secret:
            return read_secret(manager.nodes[manager.client.node], manager.client.profile, entity, job)

        self.status.set_text(_("Loading…"))
        self._context.reader.read(self, fetch, self._copy_keyring, self._show_error)

    def _copy_keyring(self, secret: Secret) -> None:
        QGuiApplication.clipboard().setText(keyring_text(self._entity, secret))
        self.status.set_text(_("The keyring is on the clipboard. Save it so that only root can read it."))

    def _show_error(self, error: NasError) -> None:
        self.status.set_text(error.message_with_hint)
