"""The part of a job's form that says where the repository is, and who opens it how."""

from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.object_storage import OfferedBucket
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.local.files import read_credential_file
from nasclustergui.subsystems.backup.commands import CredentialFile, JobCredentials
from nasclustergui.subsystems.backup.dialogs.fields import CheckList
from nasclustergui.subsystems.backup.model import BackupJob, BackupState, TargetDisk, TargetKind
from nasclustergui.subsystems.backup.targets import TARGET_EXAMPLES, parse_target, target_address, target_user
from nasclustergui.subsystems.backup.texts import no_disk_advice, other_nas_advice
from nasclustergui.subsystems.backup.validation import credential_files, with_nodes
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, button, col, combo, row, side_by_side
from nasclustergui.ui.widgets.password_fields import NewPasswordFields, password_edit


class TargetFields:
    """Adds its fields to a form, which shows `widget`. For an existing job, empty credentials stay as they are."""

    def __init__(self, form: FormDialog, state: BackupState, job: BackupJob, buckets: Sequence[OfferedBucket]) -> None:
        self._fields = form.fields
        self._buckets = buckets
        target = job.target
        is_disk = target.kind is TargetKind.DISK
        titles = (_("USB disk"), _("SFTP server"), _("S3 bucket"), _("restic REST server"))
        self.kind_combo = combo(zip(titles, (kind.value for kind in TargetKind), strict=True))
        self.kind_combo.setCurrentIndex(self.kind_combo.findData(target.kind.value))
        self.disk = combo(())
        self.disk.setPlaceholderText(_("Loading…"))
        if target.uuid and job.nodes:  # The disk may be unplugged.
            self.disk.addItem(f"{job.node_names[0]}: {target.uuid}", f"{job.node_names[0]} {target.uuid}")
            self.disk.setCurrentIndex(0)
        self._has_found_no_disk = False
        self.search_button = button(_("Read again"), icon="refresh-cw")
        advice = Label(no_disk_advice(), "body", "text_secondary", wrap=True)
        self.no_disk_notice = as_widget(col(advice, row(self.search_button, FLEXIBLE_SPACE), gap=6))
        self.bucket = combo((printable(bucket.name), bucket.name) for bucket in buckets)
        self.bucket.setPlaceholderText(_("Optional"))
        self.bucket.setCurrentIndex(-1)
        self.bucket.currentIndexChanged.connect(self._fill_from_bucket)
        self.folder = QLineEdit(target.path if is_disk else "")
        self.address = QLineEdit("" if is_disk else target_address(target).removeprefix(_hidden_prefix(target.kind)))
        self.user = QLineEdit(target_user(target))
        self.secret = password_edit()
        self.region = QLineEdit(target.region)
        candidates = (*job.node_names, *(node.name for node in state.nodes if node.can_run_jobs))
        self.nodes = CheckList({name: name for name in candidates}, job.node_names, form.refresh, rows=3)
        self.password = NewPasswordFields(_("Repository password"), form.refresh)
        self.files = {
            file: PathField(title, title)
            for file, title in {
                CredentialFile.SSH_KEY: _("Private SSH key"),
                CredentialFile.KNOWN_HOSTS: _("known_hosts file"),
                CredentialFile.CA_CERTIFICATE: _("CA certificate (optional)"),
            }.items()
        }
        form.fields[CredentialFile.PASSWORD] = self.password.field
        for file, field in self.files.items():
            form.fields[file] = field
            form.revalidate_on_change(field.edit)
        if job.created:
            for edit in (self.password.first_edit, self.secret, *(field.edit for field in self.files.values())):
                edit.setPlaceholderText(_("Unchanged"))
        layout = col(
            form.add_field("kind", _("Target"), self.kind_combo, other_nas_advice()),
            form.add_field("node", _("Disk"), self.disk, _("It must have a file system. Its files are kept.")),
            self.no_disk_notice,
            form.add_field("folder", _("Folder"), self.folder),
            form.add_field("bucket", _("Bucket of this cluster"), self.bucket),
            form.add_field("target", _("Address"), self.address),
            side_by_side(
                form.add_field("target-user", _("User or access key"), self.user),
                form.add_field(CredentialFile.TARGET_SECRET, _("Password or secret key"), self.secret),
            ),
            side_by_side(self.files[CredentialFile.SSH_KEY], self.files[CredentialFile.KNOWN_HOSTS]),
            side_by_side(
                self.files[CredentialFile.CA_CERTIFICATE], form.add_field("region", _("Region (optional)"), self.region)
            ),
            form.add_field("nodes", _("Nodes that may run the job"), self.nodes),
            self.password.widget,
            FLEXIBLE_SPACE,
            gap=12,
        )
        self.widget = as_widget(layout)
        self.show_fields_of_kind(job.name)

    @property
    def kind(self) -> TargetKind:
        return TargetKind(self.kind_combo.currentData())

    def add_disks(self, disks: tuple[TargetDisk, ...]) -> None:
        self.disk.setPlaceholderText(_("Select a disk.") if disks else _("No disk found"))
        self._has_found_no_disk = not disks and not self.disk.count()
        for disk in sorted(disks, key=lambda disk: bool(disk.mount_point)):
            name = printable(disk.mount_point or disk.label or disk.device)
            text = f"{disk.node}: {name} ({format_size(disk.size)})"
            key = f"{disk.node} {disk.uuid}"
            if (index := self.disk.findData(key)) < 0:
                self.disk.addItem(text, key)
            else:
                self.disk.setItemText(index, text)

    def _fill_from_bucket(self, index: int) -> None:
        bucket = self._buckets[index]
        self.address.setText(f"{bucket.url}/{bucket.name}")
        self.user.setText(bucket.key_id)
        self.region.setText(bucket.region)
        if bucket.ca_certificate:
            self.files[CredentialFile.CA_CERTIFICATE].edit.setPlaceholderText(_("That of the S3 setup"))

    def _certificate_of_endpoint(self) -> str:
        """Return the CA certificate of the cluster's own S3 endpoint if that is the target, and otherwise ""."""
        address = self.address.text().strip().removeprefix("s3:")
        matches = (bucket for bucket in self._buckets if address.startswith(f"{bucket.url}/"))
        return next((bucket.ca_certificate for bucket in matches), "") if self.kind is TargetKind.S3 else ""

    def show_fields_of_kind(self, job_name: str) -> None:
        kind = self.kind
        visibility: dict[str, bool] = {file: file in credential_files(kind) for file in CredentialFile}
        visibility |= dict.fromkeys(("node", "folder"), kind is TargetKind.DISK)
        visibility |= dict.fromkeys(("target", "nodes"), kind is not TargetKind.DISK)
        visibility |= {"target-user": visibility[CredentialFile.TARGET_SECRET], "region": kind is TargetKind.S3}
        visibility["bucket"] = kind is TargetKind.S3 and bool(self._buckets)
        for name, is_visible in visibility.items():
            self._fields[name].setVisible(is_visible)
        self.no_disk_notice.setVisible(kind is TargetKind.DISK and self._has_found_no_disk)
        example = TARGET_EXAMPLES[kind].removeprefix(_hidden_prefix(kind))
        self.address.setPlaceholderText(_("For example {example}").format(example=example))
        self.folder.setPlaceholderText(job_name)

    def applied_to(self, job: BackupJob) -> BackupJob:
        """Return the job with this target and these nodes. Raises InvalidInput."""
        if self.kind is not TargetKind.DISK:
            address = f"{self.kind}:{self.address.text().strip().removeprefix(f'{self.kind}:')}"
            target = parse_target(address, user=self.user.text(), region=self.region.text())
            return with_nodes(replace(job, target=target), self.nodes.checked())
        if self.disk.currentIndex() < 0:
            raise InvalidInput(_("Select a disk."))
        node, _space, uuid = self.disk.currentData().partition(" ")
        target = parse_target(f"disk:{uuid}/{self.folder.text().strip() or job.name}")
        return with_nodes(replace(job, target=target), [node])

    def credentials(self) -> JobCredentials:
        """Return what has been entered. Raises InvalidInput."""
        used = credential_files(self.kind)
        paths = {file: field.edit.text() for file, field in self.files.items() if file in used}
        entered = {file: read_credential_file(path, field=file) for file, path in paths.items() if path}
        if self.bucket.currentIndex() >= 0 and (certificate := self._certificate_of_endpoint()):
            entered.setdefault(CredentialFile.CA_CERTIFICATE, Secret(certificate.strip()))
        if self.secret.text() and CredentialFile.TARGET_SECRET in used:
            entered[CredentialFile.TARGET_SECRET] = Secret(self.secret.text())
        if self.password.first_edit.text():
            entered[CredentialFile.PASSWORD] = self.password.validated_secret()
        return entered


def _hidden_prefix(kind: TargetKind) -> str:
    """Return the start of an address that the choice of the kind makes unnecessary."""
    return "" if kind is TargetKind.SFTP else f"{kind}:"
