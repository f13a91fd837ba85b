"""The bar above a node's disks: what the selected disk holds, and the buttons that prepare, wipe or forget a disk."""

from functools import partial

from PySide6.QtCore import Signal

from nasclustergui.cluster.disks.dialog import PrepareDiskDialog
from nasclustergui.cluster.disks.plans import plan_forget_disk
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.machines.block_devices.model import DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.plans import check_wipeable, plan_wipe_disk
from nasclustergui.machines.block_devices.text import describe_contents
from nasclustergui.machines.manager import NodesManager
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.widgets.parts import Button


class DiskActionBar(ActionBar):
    """Surveys the disks of one node on request. It never polls, because a survey wakes sleeping disks.

    Signals:
        surveyed: `survey` has changed.
        plan_ready: Carries a Plan to show.
    """

    surveyed = Signal()
    plan_ready = Signal(object)

    def __init__(self, reader: BackgroundReader[NodesManager], profile: Profile) -> None:
        self.prepare_button = Button(_("Prepare a disk…"), icon="hard-drive", small=True)
        self.wipe_button = Button(_("Wipe…"), "danger-quiet", "trash-2", small=True)
        self.forget_button = Button(_("Forget…"), small=True)
        super().__init__([self.forget_button, self.prepare_button, self.wipe_button])
        self.forget_button.hide()
        self.forget_button.clicked.connect(self._forget)
        self.prepare_button.clicked.connect(self._prepare)
        self.wipe_button.clicked.connect(self._wipe)
        self.survey: DiskSurvey | None = None
        self.reader = reader
        self._profile = profile
        self._node = ""
        self._selected_path = ""
        self._missing_serial = ""
        self._unavailable_reason = ""
        self._latest_request = 0
        self._update()

    def read(self, node: str) -> None:
        """Discard the survey and start a new one."""
        self._node = node
        self._latest_request += 1
        self._show_survey(None, _("Checking the disks…"))
        on_result = partial(self._on_result, self._latest_request)
        self.reader.read(self, lambda machines, job: machines.survey_disks(node, job), on_result, on_result)

    def select(self, path: str, missing_serial: str = "") -> None:
        """Select a disk. `missing_serial` is its serial number if it is missing."""
        self._missing_serial = missing_serial
        self.forget_button.setVisible(bool(missing_serial))
        self._selected_path = path
        self._update()

    def _on_result(self, request: int, result: DiskSurvey | NasError) -> None:
        if request != self._latest_request:
            return
        if isinstance(result, NasError):
            self._show_survey(None, _("The contents of the disks are unknown. {error}").format(error=result))
        else:
            self._show_survey(result, unavailable_reason="")

    def _show_survey(self, survey: DiskSurvey | None, unavailable_reason: str) -> None:
        self.survey = survey
        self._unavailable_reason = unavailable_reason
        self._update()
        self.surveyed.emit()

    def _update(self) -> None:
        survey = self.survey
        if survey is None:
            self.set_status(self._unavailable_reason)
            self.prepare_button.set_enabled(False, self._unavailable_reason)
            self.wipe_button.set_enabled(False, self._unavailable_reason)
            return
        device = survey.device_at_path(self._selected_path)
        self.set_status(f"{device.name}: {describe_contents(device)}" if device else "")
        self.prepare_button.set_enabled(bool(survey.preparable_devices), _("This node has no blank disk."))
        wipe_blocker = _wipe_blocker(survey, device)
        self.wipe_button.set_enabled(not wipe_blocker, wipe_blocker)

    def _prepare(self) -> None:
        assert self.survey is not None
        dialog = PrepareDiskDialog(self.survey, self._selected_path, self._profile, self.window())
        dialog.plan_ready.connect(self.plan_ready)
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _forget(self) -> None:
        self.plan_ready.emit(plan_forget_disk(self._node, self._missing_serial, self._profile.name))

    def _wipe(self) -> None:
        assert self.survey is not None
        self.plan_ready.emit(plan_wipe_disk(self.survey, self._selected_path, self._profile.name))


def _wipe_blocker(survey: DiskSurvey, device: SurveyedDevice | None) -> str:
    if device is None:
        return _("Select a disk first.")
    try:
        check_wipeable(survey, device)
    except InvalidInput as error:
        return error.message_with_hint
    return ""
