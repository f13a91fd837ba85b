"""The dialog that tunes a share for a workload."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystem.volume_options import VolumeOptions
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile, profile_description, profile_title
from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share, tunable_volume
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import Label, combo


class TuneShareDialog(PlanForm):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        volume = tunable_volume(context.state, name)
        description = _("Changes the settings of the share and of volume {volume}.").format(volume=volume)
        title = _("Tune share {name}").format(name=name)
        super().__init__(title, description, context.profile, QSize(720, 0), context.parent)
        self._context = context
        self._name = name
        self._options: VolumeOptions | NasError = InvalidInput(_("Reading the volume's options…"))
        self.workload = combo((profile_title(profile), profile.value) for profile in WorkloadProfile)
        self.workload.setCurrentIndex(self.workload.findData(WorkloadProfile.OFFICE.value))
        self._description = Label("", "body", "text_secondary", wrap=True)
        self.measure = QCheckBox(_("Measure before and after"))
        self.measure.setChecked(True)
        self.revalidate_on_change(self.measure)
        self.build_form(self.add_field("workload", _("Workload"), self.workload), self._description, self.measure)
        context.reader.read(
            self,
            lambda manager, job: manager.cluster.read_volume_options(volume, job),
            on_done=self.show_options,
            on_failed=self.show_options,
        )

    def show_options(self, options: VolumeOptions | NasError) -> None:
        self._options = options
        self.refresh()

    def refresh(self) -> None:
        self._description.set_text(profile_description(WorkloadProfile(self.workload.currentData())))
        super().refresh()

    def make_plan(self) -> Plan:
        if isinstance(self._options, NasError):
            raise InvalidInput(self._options.message_with_hint)
        benchmark = ShareBenchmarkSettings() if self.measure.isChecked() else None
        spec = TuningSpec(self._name, WorkloadProfile(self.workload.currentData()), benchmark)
        return plan_tune_share(self._context.state, spec, self._options, self._context.profile)
