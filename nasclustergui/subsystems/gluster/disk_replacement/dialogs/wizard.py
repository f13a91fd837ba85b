"""The wizard for replacing a failed disk. If it is reopened, it continues from the current state of the brick."""

from collections.abc import Callable
from dataclasses import replace
from enum import StrEnum

from PySide6.QtCore import QSize, QTimer
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.clock import is_playback
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count
from nasclustergui.machines.block_devices.candidates import BlankDisk
from nasclustergui.subsystems.gluster.dialogs.base import FooterPlanDialog
from nasclustergui.subsystems.gluster.dialogs.blank_disks import preselect_thin_lvm, with_disk_preparation_steps
from nasclustergui.subsystems.gluster.disk_replacement.blank_disk import (
    blank_disks_for_same_path,
    expected_storage,
    with_blank_disk_advice,
)
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.panels import (
    BrickDiagnosisPanel,
    DestinationWarnings,
    ReplacementStages,
    destination_warnings,
    disk_badge,
)
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.remedy_choice import RemedyChoice
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    FAULTS_WITH_INTACT_DISK,
    BrickDiagnosis,
    BrickFault,
    BrickStorageState,
)
from nasclustergui.subsystems.gluster.disk_replacement.read import VolumeDiagnosis
from nasclustergui.subsystems.gluster.disk_replacement.remedy import (
    BrickDestination,
    BrickRemedy,
    plan_remedy,
    recommend_remedy,
)
from nasclustergui.subsystems.gluster.disk_replacement.spare import find_spare, mark_failed_disks
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeType
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    Cell,
    ContentStack,
    Label,
    Panel,
    Row,
    Separator,
    Tree,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

SIZE = QSize(1280, 780)
STAGES_WIDTH = 216
MAX_VISIBLE_ROWS = 4
REREAD_DELAYS_MS = (3_000, 5_000, 5_000, 10_000, 10_000, 10_000, 15_000, 30_000)  # The last one repeats.


class DiskWizardMode(StrEnum):
    FAILED_DISK = "failed"
    REPLACE = "replace"
    RESET = "reset"


class DiskWizard(FooterPlanDialog):
    """Leads from the diagnosis to a plan.

    It does no I/O itself: it calls `request_diagnosis` and `inspect_destination`, and receives the results through its
    `show_…` methods.
    """

    def __init__(
        self,
        volume: Volume,
        mode: DiskWizardMode,
        cluster: str,
        request_diagnosis: Callable[[str], object],
        inspect_destination: Callable[[str], object],
        profile: Profile | None = None,
        parent: QWidget | None = None,
    ) -> None:
        titles = {
            DiskWizardMode.FAILED_DISK: _("Replace failed disk"),
            DiskWizardMode.REPLACE: _("Replace brick"),
            DiskWizardMode.RESET: _("Reset brick"),
        }
        subtitle = _("Volume {volume}: nothing is changed until you confirm the plan; you can close this at any time")
        super().__init__(
            title=titles[mode],
            description=subtitle.format(volume=volume.name),
            profile=profile,
            size=SIZE,
            parent=parent,
        )
        self.volume = volume
        self.mode = mode
        self._cluster = cluster
        self._diagnose = request_diagnosis
        self._inspect = inspect_destination
        self.findings: VolumeDiagnosis | None = None
        self.brick = ""
        self._destination: BrickDestination | None = None
        self._destination_error = ""
        self._inspected_brick = ""
        self._diagnosis_error = ""
        self._disks: tuple[Disk, ...] = ()
        self._brick_with_suggestion = ""
        self._suggested_disk: Disk | None = None
        self._preselected_remedy = BrickRemedy.NOTHING
        self._reread_count = 0
        self._reread_timer = QTimer(self, singleShot=True)
        self._reread_timer.timeout.connect(self._reread_heals)
        self.finished.connect(lambda _result: self._reread_timer.stop())
        self._host_of: Callable[[str], str] = lambda node: node
        headers = [(_("Brick"), STRETCH), (_("Process"), 120), (_("Disk"), 150), (_("Backlog"), 110)]
        self.tree = Tree(
            headers,
            right_aligned=(3,),
            hide_below_width={3: 520},
            accessible_name=_("Bricks of the volume"),
            flat=True,
            sort_by_severity=False,
        )
        self._fit_tree(MAX_VISIBLE_ROWS)
        self.diagnosis_panel = BrickDiagnosisPanel()
        self.remedy_choice = RemedyChoice()
        preselect_thin_lvm(self.remedy_choice.thin_box, self.volume)
        self.stages = ReplacementStages()
        self.refresh_button = button(_("Check again"), icon="refresh-cw", small=True, on_click=self.refresh_diagnosis)
        self.set_body_and_footer(self._body(), self.create_footer())
        self.tree.current_row_changed.connect(self._on_brick_selected)
        self.remedy_choice.changed.connect(self._on_remedy_changed)
        self.remedy_choice.disk_rejected.connect(self.show_error)
        self.update_footer()

    def _fit_tree(self, rows: int) -> None:
        """Limit the table's height to its rows, to leave space for the diagnosis below."""
        self.tree.setFixedHeight(theme.size("row") * (min(rows, MAX_VISIBLE_ROWS) + 1) + theme.px(8))

    def _body(self) -> QLayout:
        left = Panel(col(stretched(as_widget(col(self.stages, margins=(14, 14, 14, 14)))), gap=0))
        left.setFixedWidth(theme.px(STAGES_WIDTH))
        head = row(stretched(Label(_("Bricks"), "heading")), self.refresh_button, margins=(14, 8, 10, 6))
        bricks = Panel(col(head, Separator(), self.tree, gap=0, margins=(1, 1, 1, 6)))
        facts = Panel(
            col(
                stretched(FormScrollArea(as_widget(col(self.diagnosis_panel, margins=(14, 4, 14, 4))))),
                margins=(1, 8, 1, 8),
            )
        )
        choice_layout = col(
            Label(_("What to do"), "heading"),
            stretched(FormScrollArea(self.remedy_choice)),
            gap=8,
            margins=(14, 10, 14, 12),
        )
        choice = Panel(choice_layout, fill="surface")
        diagnosis = col(bricks, stretched(facts), gap=14)
        content = as_widget(row(stretched(diagnosis, factor=6), stretched(choice, factor=5), gap=14))
        self.stack = ContentStack(content, _("Checking the disks…"))
        self.stack.retry_requested.connect(self.refresh_diagnosis)
        return row(left, stretched(self.stack), gap=14, margins=(24, 16, 24, 16))

    # ---- Called by the page

    def start_diagnosis(self, brick: str = "") -> None:
        """Start the diagnosis. `brick` preselects a brick; by default, a failed one is selected."""
        self.brick = brick or self.brick
        self.refresh_diagnosis()

    def refresh_diagnosis(self) -> None:
        """Repeat the diagnosis. The previous result stays visible until the new one arrives."""
        self._reread_timer.stop()
        self._inspected_brick = ""
        self._destination = None
        self._destination_error = ""
        self._diagnosis_error = ""
        self.refresh_button.set_enabled(False, _("Checking…"))
        if self.findings is None:
            self.stack.show_loading("")
        self._diagnose(self.brick)

    def _reread_heals(self) -> None:
        """Repeat the diagnosis without disturbing the choices."""
        self._reread_count += 1
        self._diagnose(self.brick)

    def show_findings(self, findings: VolumeDiagnosis) -> None:
        self.findings = findings
        self.volume = findings.volume
        self._diagnosis_error = ""
        self.refresh_button.set_enabled(True, disabled_reason="")
        self.stack.show_content()
        if findings.for_brick(self.brick) is None:
            self.brick = next((diagnosis.brick for diagnosis in (*findings.failed_bricks, *findings.bricks)), "")
        ordered = sorted(findings.bricks, key=lambda diagnosis: not (diagnosis.failed or diagnosis.online is False))
        self.tree.update_rows([_brick_row(diagnosis) for diagnosis in ordered])
        self._fit_tree(len(ordered))
        self.tree.select_key(self.brick)
        self._show_brick(keep=self.remedy_choice.remedy())
        if findings.bricks_with_unknown_heals and not is_playback():
            self._reread_timer.start(REREAD_DELAYS_MS[min(self._reread_count, len(REREAD_DELAYS_MS) - 1)])

    def show_diagnosis_error(self, error: NasError) -> None:
        self.refresh_button.set_enabled(True, disabled_reason="")
        self._diagnosis_error = _("The diagnosis failed. Nothing was changed; try again")
        self.stack.show_failed(error, read_at=None)
        self.update_footer()

    def show_destination(self, brick: str, destination: BrickDestination | NasError) -> None:
        if brick != self._inspected_brick:
            return
        self._destination = None if isinstance(destination, NasError) else destination
        self._destination_error = destination.message_with_hint if isinstance(destination, NasError) else ""
        self._refresh()

    def set_disks(self, disks: tuple[Disk, ...], host_of: Callable[[str], str]) -> None:
        """Set the candidate disks. `host_of` maps a node to its host name in the pool."""
        unused_before = _unused_disk_keys(self._disks)
        self._disks = disks
        self._host_of = host_of
        self._show_disks()
        if unused_before != _unused_disk_keys(disks):
            self._show_brick(keep=self.remedy_choice.remedy())

    def set_state(self, state: GlusterState) -> None:
        """Update the heal progress, and repeat the diagnosis if a brick's online status has changed."""
        volume = state.volume(self.volume.name)
        if volume is None or self.findings is None:
            return
        before = {brick.name: brick.online for brick in self.findings.volume.bricks}
        fresh = not state.status_error and state.status_read_at > self.findings.pool_state.status_read_at
        self.volume = volume
        if (
            fresh
            and {brick.name: brick.online for brick in volume.bricks} != before
            and self.refresh_button.isEnabled()
        ):
            self.refresh_diagnosis()
        self._show_stages()

    # ---- Selection

    def diagnosis(self) -> BrickDiagnosis | None:
        diagnosis = self.findings.for_brick(self.brick) if self.findings is not None else None
        return with_blank_disk_advice(diagnosis, self._disks) if diagnosis is not None else None

    def _are_heals_unknown(self) -> bool:
        return self.findings is not None and self.brick in self.findings.bricks_with_unknown_heals

    def _on_brick_selected(self, key: str) -> None:
        if self.findings is None or not key or key == self.brick:
            return
        self.brick = key
        self._destination = None
        self._inspected_brick = ""
        diagnosis = self.findings.for_brick(key)
        if (
            diagnosis is not None
            and not diagnosis.failed
            and diagnosis.online
            and key not in self.findings.bricks_checked_for_only_copy
        ):
            self.refresh_diagnosis()  # so far, only failed bricks were checked for holding the only good copy
        self._show_brick()

    def _show_brick(self, keep: BrickRemedy = BrickRemedy.NOTHING) -> None:
        diagnosis = self.diagnosis()
        findings = self.findings
        if diagnosis is None or findings is None:
            return
        only_copy = findings.only_good_copy_by_brick.get(diagnosis.brick)
        only_copy_reason = only_copy.reason if only_copy is not None else ""
        if self._are_heals_unknown():
            only_copy_reason = _(
                "It is not known yet whether the other bricks have every change. "
                "The pending heals are read again automatically."
            )
        self.diagnosis_panel.show_brick(diagnosis, findings.volume.uuid, only_copy_reason)
        blockers = self._applicable_remedies(findings, diagnosis)
        remedy = keep
        preferred = self._preferred_remedy(findings, diagnosis, blockers)
        has_better_disk = preferred is BrickRemedy.RESET_BRICK or keep is BrickRemedy.UNMOUNT
        if blockers.get(keep) != "" or (has_better_disk and self._is_choice_untouched()):
            remedy = preferred
            self._preselected_remedy = preferred
        if not self.remedy_choice.directory_edit.text():
            self.remedy_choice.directory_edit.setText(findings.volume.name)
        self.remedy_choice.set_same_path_disks(blank_disks_for_same_path(diagnosis, self._disks))
        self.remedy_choice.set_remedies(blockers, remedy)
        self._show_disks()
        self._on_remedy_changed()

    def _is_choice_untouched(self) -> bool:
        """Return whether the remedy and the disk are still the wizard's own, as before a new disk is listed."""
        disk = self.remedy_choice.disk_slot.disk
        is_suggested = disk is None or (self._suggested_disk is not None and disk.key == self._suggested_disk.key)
        return is_suggested and self.remedy_choice.remedy() is self._preselected_remedy

    def _show_disks(self) -> None:
        """List the disks. Suggest a spare once for a failed disk, so that the user can remove it from the slot."""
        choice = self.remedy_choice
        disks = mark_failed_disks(self._disks, self.findings.bricks if self.findings else ())
        choice.set_disks(disks)
        diagnosis = self.diagnosis()
        if diagnosis is None or diagnosis.failed_mount is None or self._brick_with_suggestion == self.brick:
            return
        if choice.disk_slot.disk is None and (spare := find_spare(self.volume, diagnosis, disks)):
            self._brick_with_suggestion = self.brick
            self._suggested_disk = spare
            choice.disk_slot.set_disk(spare)
            choice.disks.select_key(spare.key)

    def _applicable_remedies(self, findings: VolumeDiagnosis, diagnosis: BrickDiagnosis) -> dict[BrickRemedy, str]:
        """Return the applicable remedies, each with why it is unavailable or ""."""
        remedies: dict[BrickRemedy, str] = {}
        no_redundancy = findings.volume.type is VolumeType.DISTRIBUTE
        if diagnosis.fault in FAULTS_WITH_INTACT_DISK and diagnosis.online is False:
            remedies[BrickRemedy.RESTART] = ""
        if diagnosis.failed_mount:
            remedies[BrickRemedy.UNMOUNT] = ""
        if diagnosis.online and diagnosis.fault is BrickFault.NONE and not no_redundancy:
            remedies[BrickRemedy.HEAL_AND_VERIFY] = ""
        if diagnosis.failed or self.mode is not DiskWizardMode.FAILED_DISK or diagnosis.online is False:
            has_blank_disk = bool(blank_disks_for_same_path(diagnosis, self._disks))
            remedies[BrickRemedy.RESET_BRICK] = "" if has_blank_disk else diagnosis.reset_blocking_reason
            text = _(
                "GlusterFS cannot replace a brick in a volume without redundancy: add a brick, then remove this one"
            )
            remedies[BrickRemedy.REPLACE_BRICK] = text if no_redundancy else ""
        return remedies

    def _preferred_remedy(
        self, findings: VolumeDiagnosis, diagnosis: BrickDiagnosis, blockers: dict[BrickRemedy, str]
    ) -> BrickRemedy:
        requested = {
            DiskWizardMode.REPLACE: BrickRemedy.REPLACE_BRICK,
            DiskWizardMode.RESET: BrickRemedy.RESET_BRICK,
        }.get(self.mode, BrickRemedy.NOTHING)
        has_new_disk = bool(blank_disks_for_same_path(diagnosis, self._disks))
        recommended = BrickRemedy.RESET_BRICK if has_new_disk else recommend_remedy(findings, diagnosis)
        must_swap = diagnosis.failed_mount and find_spare(self.volume, diagnosis, self._disks) is None
        if recommended is BrickRemedy.REPLACE_BRICK and must_swap:
            recommended = BrickRemedy.UNMOUNT
        return next((remedy for remedy in (requested, recommended) if blockers.get(remedy) == ""), BrickRemedy.NOTHING)

    def _on_remedy_changed(self) -> None:
        self._error_text = ""
        destination = (
            self.remedy_choice.destination() if self.remedy_choice.remedy() is BrickRemedy.REPLACE_BRICK else None
        )
        if (blank_disk := self.remedy_choice.blank_disk()) and (diagnosis := self.diagnosis()):
            self._expect_destination(blank_disk, destination[1] if destination else diagnosis.storage.path)
        elif destination is not None:
            disk, path = destination
            wanted = f"{self._host_of(disk.node)}:{path}"
            if wanted != self._inspected_brick:
                self._inspected_brick = wanted
                self._destination = None
                self._destination_error = ""
                self._inspect(wanted)
        self._refresh()

    def _expect_destination(self, disk: BlankDisk, path: str) -> None:
        """Use the state that a blank disk will have after its preparation, since there is nothing to inspect yet."""
        self._inspected_brick = ""
        self._destination = None
        self._destination_error = ""
        try:
            storage = expected_storage(disk, path, thin=self.remedy_choice.thin_box.isChecked())
        except NasError as error:
            self._destination_error = error.message_with_hint
            return
        host = self._host_of(disk.node)
        brick = BrickSpec(host, path, disk.node, mount_point=disk.planned_mount, size=storage.size, free=storage.free)
        self._destination = (brick, storage)

    def _destination_storage(self) -> BrickStorageState | None:
        if self._destination is None:
            return None
        _brick, storage = self._destination
        return storage

    def _after_preparation(self, diagnosis: BrickDiagnosis) -> BrickDiagnosis:
        """Return the diagnosis as it will be once the blank disk, if any, is mounted at the brick's path."""
        is_same_path = self.remedy_choice.remedy() is BrickRemedy.RESET_BRICK
        if is_same_path and self.remedy_choice.blank_disk() and (storage := self._destination_storage()):
            return replace(diagnosis, fault=BrickFault.DIRECTORY_MISSING, storage=storage)
        return diagnosis

    # ---- Display

    def _refresh(self) -> None:
        diagnosis = self.diagnosis()
        findings = self.findings
        remedy = self.remedy_choice.remedy()
        disk = self.remedy_choice.disk_slot.disk
        warnings = DestinationWarnings()
        loses_data = False
        if diagnosis is not None and findings is not None:
            if remedy is BrickRemedy.RESET_BRICK:
                warnings = destination_warnings(findings.volume, diagnosis, self._after_preparation(diagnosis).storage)
            elif remedy is BrickRemedy.REPLACE_BRICK and disk is not None:
                warnings = destination_warnings(
                    findings.volume,
                    diagnosis,
                    storage=self._destination_storage(),
                    disk=disk,
                    disks=self._disks,
                )
            loses_data = (
                remedy in (BrickRemedy.RESET_BRICK, BrickRemedy.REPLACE_BRICK, BrickRemedy.UNMOUNT)
                and self.brick in findings.only_good_copy_by_brick
            )
        self.remedy_choice.show_warnings(warnings, loses_data, heals_unknown=self._are_heals_unknown())
        self.update_footer()

    def missing_input_text(self) -> str:
        diagnosis = self.diagnosis()
        findings = self.findings
        remedy = self.remedy_choice.remedy()
        if diagnosis is None or findings is None:
            return self._diagnosis_error or _("Checking the disks")
        if remedy is BrickRemedy.NOTHING:
            return diagnosis.advice or _("This brick needs no action")
        if remedy is BrickRemedy.REPLACE_BRICK:
            problem = self.remedy_choice.destination_problem() or self._destination_error
            if problem or self._destination is None:
                return problem or _("Checking the new location")
        elif self.remedy_choice.blank_disk() and self._destination_error:
            return self._destination_error
        data_loss_text = _("Some data exists only on this brick: accept the loss, or bring the brick online first")
        if self._are_heals_unknown():
            data_loss_text = _("The pending heals are unknown, and are being read again")
        for check, text in (
            (self.remedy_choice.accept_data_loss_checkbox, data_loss_text),
            (
                self.remedy_choice.rename_checkbox,
                _("The directory is not empty: have it renamed, or select another one"),
            ),
            (
                self.remedy_choice.accept_risk_checkbox,
                _("Accept the warnings about this location, or select another one"),
            ),
        ):
            if check.isVisibleTo(self) and not check.isChecked():
                return text
        return ""

    def update_footer(self) -> None:
        super().update_footer()
        self._show_stages()

    def _show_stages(self) -> None:
        remedy = self.remedy_choice.remedy()
        diagnosis = self.diagnosis()
        missing = "" if remedy in (BrickRemedy.NOTHING, BrickRemedy.HEAL_AND_VERIFY) else self.missing_input_text()
        if remedy is BrickRemedy.NOTHING and diagnosis is not None and diagnosis.failed:
            missing = diagnosis.advice
            remedy = BrickRemedy.RESET_BRICK
        self.stages.show_stages(
            self.findings, diagnosis, remedy, missing, volume=self.volume, diagnosis_error=self._diagnosis_error
        )

    def make_plan(self) -> Plan:
        diagnosis = self.diagnosis()
        findings = self.findings
        accepted = self.remedy_choice.accepted_risks()
        assert diagnosis is not None
        assert findings is not None
        plan = plan_remedy(
            findings,
            self._after_preparation(diagnosis),
            self.remedy_choice.remedy(),
            self._cluster,
            destination=self._destination,
            accepted_risks=accepted,
            replaces_disk=self.mode is DiskWizardMode.FAILED_DISK,
        )
        if blank_disk := self.remedy_choice.blank_disk():
            return with_disk_preparation_steps(plan, [blank_disk], thin=self.remedy_choice.thin_box.isChecked())
        return plan


def _brick_row(diagnosis: BrickDiagnosis) -> Row:
    host, _colon, path = diagnosis.brick.partition(":/")
    process_state, process_label = {
        True: (DisplayState.OK, _("Online")),
        False: (DisplayState.CRITICAL, _("Offline")),
        None: (DisplayState.UNKNOWN, _("Unknown")),
    }[diagnosis.online]
    disk_state, disk_label = disk_badge(diagnosis)
    cells = (
        Cell(host, CellKind.NAME, "hard-drive", secondary_text="/" + path, bold=diagnosis.failed),
        Cell(process_label, CellKind.STATE, state=process_state),
        Cell(disk_label, CellKind.STATE, state=disk_state),
        Cell(format_count(diagnosis.pending_heal_count), CellKind.NUMBER) if diagnosis.pending_heal_count else Cell(""),
    )
    return Row(diagnosis.brick, cells, data=diagnosis)


def _unused_disk_keys(disks: tuple[Disk, ...]) -> set[tuple[str, bool]]:
    return {(disk.key, disk.is_blank) for disk in disks if disk.is_blank or not disk.used_by_volumes}
