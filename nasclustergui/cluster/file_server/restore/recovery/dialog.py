"""The dialog that restores everything from a backup."""

from PySide6.QtCore import QSignalBlocker, QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QWidget

from nasclustergui.cluster.file_server.restore.model import RestorePoint, default_point
from nasclustergui.cluster.file_server.restore.recovery.model import RecoveryFacts
from nasclustergui.cluster.file_server.restore.recovery.plans import plan_recovery
from nasclustergui.cluster.file_server.restore.recovery.read import RecoveryReader
from nasclustergui.cluster.file_server.restore.texts import point_remark
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import exact_time
from nasclustergui.subsystems.share.domain.login_fields import DomainLoginFields
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader, LatestQuery
from nasclustergui.ui.widgets.parts import Label, as_widget, col


class RecoveryDialog(FormDialog):
    def __init__(
        self, reader: BackgroundReader[RecoveryReader], job_name: str, profile: Profile, parent: QWidget | None
    ) -> None:
        title = _("Restore everything from {name}").format(name=job_name)
        description = _("Gives a new cluster the users, groups, files, limits, shares and exports of a backup.")
        super().__init__(title, description, profile, QSize(820, 0), parent)
        self._query = LatestQuery(reader, self)
        self._points: list[RestorePoint] = []
        self._facts: RecoveryFacts | NasError = InvalidInput(_("Loading…"))
        self.backup = QComboBox()
        self.with_files = QCheckBox(_("Restore the files too"))
        self.with_files.setChecked(True)
        self.login_fields = DomainLoginFields(self)
        self.reuses_account = QCheckBox(_("Use an existing computer account"))
        self._domain_note = Label("", "body", "text_secondary", wrap=True)
        self.domain_section = as_widget(col(self._domain_note, self.login_fields.widget, self.reuses_account, gap=12))
        self.backup.currentIndexChanged.connect(self._read_facts)
        self.with_files.toggled.connect(self._read_facts)
        self.revalidate_on_change(self.reuses_account)
        self.finished.connect(self._stop_reading)
        self.build_layout(self.add_field("backup", _("Time"), self.backup), self.with_files, self.domain_section)
        self.domain_section.hide()
        self._query.start(lambda handle, job: handle.points(job_name, job), self._show_points, self.show_facts)

    def _stop_reading(self) -> None:
        self._query.cancel()

    def _show_points(self, points: list[RestorePoint]) -> None:
        if not points:
            self.show_facts(InvalidInput(_("No snapshots or backups")))
            return
        self._points = points
        with QSignalBlocker(self.backup):
            for point in {point.id: point for point in points}.values():
                volumes = ", ".join(other.volume for other in points if other.id == point.id)
                parts = (exact_time(point.time), volumes, point_remark(point))
                self.backup.addItem(" · ".join(filter(None, parts)), point.id)
            self.backup.setCurrentIndex(self.backup.findData((default_point(points) or points[0]).id))
        self._read_facts()

    def _read_facts(self) -> None:
        points = [point for point in self._points if point.id == self.backup.currentData()]
        if not points:
            return
        with_files = self.with_files.isChecked()
        self.show_facts(InvalidInput(_("Comparing the backup with the cluster…")))
        self._query.start(
            lambda handle, job: handle.facts(points, job, with_files=with_files), self.show_facts, self.show_facts
        )

    def show_facts(self, facts: RecoveryFacts | NasError) -> None:
        self._facts = facts
        domain = facts.domain if isinstance(facts, RecoveryFacts) else None
        if domain:
            self._domain_note.set_text(_("The cluster must join {domain} again.").format(domain=domain.realm))
        self.domain_section.setVisible(domain is not None)
        self.refresh()

    def make_plan(self) -> Plan:
        if isinstance(self._facts, NasError):
            raise InvalidInput(self._facts.message_with_hint)
        join = DomainJoinSpec(self.login_fields.login(), reuses_account=self.reuses_account.isChecked())
        return plan_recovery(self._facts, join, self._cluster_name)
