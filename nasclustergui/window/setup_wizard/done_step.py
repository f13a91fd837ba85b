"""The last step: the backup of the certificate authority, what comes next, and how clients connect."""

import time
from functools import partial
from pathlib import Path

from PySide6.QtWidgets import QFileDialog

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.workflow import SetupProposal
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.local.authority import StoredAuthority, save_pem
from nasclustergui.local.files import read_file
from nasclustergui.subsystems.gluster.mounting.model import ClientMount
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.cards import allow_line_breaks
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, CopyableLine, Label, as_widget, button, col
from nasclustergui.window.setup_wizard.step import WizardStep


class DoneStep(WizardStep):
    def __init__(self, jobs: JobRunner) -> None:
        super().__init__(_("Done"))
        self._jobs = jobs
        self._profile = Profile(name="", nodes=())
        self.banner = Banner(DisplayState.OK, title="")
        self.backup_button = button(_("Save a backup…"), icon="download", small=True, on_click=self._choose_folder)
        text = _(
            "The CA's private key exists only on this workstation. "
            "Without the key and its passphrase, no certificate can be renewed and no node can be added."
        )
        self.backup_banner = Banner(
            DisplayState.WARNING, _("Back up the certificate authority"), text, [self.backup_button]
        )
        self.mount_line = CopyableLine("", prompt="#")
        self.smb_line = CopyableLine("", prompt="")
        self.server_name_line = CopyableLine("", prompt="")
        self._server_name_note = Label("", "body", "text_secondary", wrap=True)
        self._server_name = as_widget(col(self._server_name_note, self.server_name_line))
        text = _("Clients connect to this address:")
        self._smb = as_widget(
            col(
                Label(_("Share files over SMB"), "heading"),
                Label(text, "body", "text_secondary", wrap=True),
                self.smb_line,
                self._server_name,
            )
        )
        self._next_note = Label("", "body", "text_secondary", wrap=True)
        next_step = col(Label(_("Next: open the cluster"), "heading"), self._next_note)
        self._mount_note = Label("", "body", "text_secondary", wrap=True)
        self._mount = as_widget(col(Label(_("Use the volume"), "heading"), self._mount_note, self.mount_line))
        text = _("The Storage page adds disks, and “Add node…” in the Cluster menu adds a machine.")
        growth = col(Label(_("Grow the cluster"), "heading"), Label(text, "body", "text_secondary", wrap=True))
        self.build_layout(
            "", self.banner, self.backup_banner, next_step, self._smb, self._mount, growth, FLEXIBLE_SPACE
        )

    def show_cluster(self, description: ClusterDescription, proposal: SetupProposal) -> None:
        self._profile = proposal.profile
        text = "" if proposal.plan else _("Nothing was changed. Open the cluster to see whether it is healthy.")
        self.banner.set_message(DisplayState.OK, _("Cluster {name} is set up").format(name=description.name), text)
        volume = description.services.volume
        server = proposal.report.machines[description.managers[0].name]
        mount = ClientMount(volume, (server.storage_address or server.address,), f"/mnt/{volume}")
        self.mount_line.set_text(f"mkdir -p {mount.mount_point} && {mount.mount_command}")
        # With TLS, no other machine has a certificate yet.
        networks = () if description.storage.tls else description.storage.client_networks
        self._mount_note.set_text(_mount_instruction(networks))
        self._mount.setVisible(bool(volume))
        self._smb.setVisible(bool(description.smb_addresses))
        if description.smb_addresses:
            self._show_smb(description)
        self._next_note.set_text(_next_step_text(has_smb=bool(description.smb_addresses)))

    def _show_smb(self, description: ClusterDescription) -> None:
        services = description.services
        addresses = [address.partition("/")[0] for address in description.smb_addresses]
        self.smb_line.set_text(_unc_path(addresses[0], services.share))
        self._server_name.setVisible(bool(services.server_name))
        self.server_name_line.set_text(_unc_path(services.server_name, services.share))
        text = _("The server's name is {name}. Once your router or DNS server has it for {addresses}, this works too:")
        self._server_name_note.set_text(text.format(name=services.server_name, addresses=", ".join(addresses)))

    def _choose_folder(self) -> None:
        if folder := QFileDialog.getExistingDirectory(self, _("Back up the certificate authority")):
            work = partial(_back_up_authority, self._profile, Path(folder))
            self._jobs.submit_unlisted(self, work, on_done=self._on_backed_up, on_failed=partial(show_error, self))

    def _on_backed_up(self, folder: Path) -> None:
        text = _("Keep {folder} on another device, and the passphrase in your password manager.")
        self.backup_banner.set_message(
            DisplayState.OK, _("The backup was saved"), allow_line_breaks(text.format(folder=folder))
        )


def _unc_path(server: str, share: str) -> str:
    return rf"\\{server}\{share}" if share else rf"\\{server}"


def _next_step_text(*, has_smb: bool) -> str:
    if has_smb:
        return _(
            "The checklist on the Overview leads through what is still missing: "
            "users, files, a test mail, backups and their recovery sheet."
        )
    return _("To learn of failures while the application is closed, choose “Tell me when something breaks…” there.")


def _mount_instruction(client_networks: tuple[str, ...] | None) -> str:
    if client_networks is None:
        return _("Run this on a client that has the glusterfs-client package:")
    if not client_networks:
        return _("Run this on a node:")
    text = _("Run this on a client in {networks} that has the glusterfs-client package:")
    return text.format(networks=", ".join(client_networks))


def _back_up_authority(profile: Profile, parent: Path) -> Path:
    """Copy the CA's certificate and encrypted key to a new folder in `parent`, and return that folder."""
    authority = StoredAuthority.for_profile(profile)
    folder = parent / time.strftime("cluster-ca-%Y%m%d-%H%M%S")
    for file in (authority.certificate_file, authority.key_file):
        save_pem(folder / file.name, read_file(file))
    return folder
