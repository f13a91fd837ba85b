"""The dialogs of Consul's operations, filled in."""

from collections.abc import Iterator

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.subsystems.consul.coordination.dialogs import ConsulCampaignDialog, ConsulLockDialog
from nasclustergui.subsystems.consul.maintenance.dialogs import MaintenanceModeDialog
from nasclustergui.subsystems.consul.recovery.dialogs import QuorumRecoveryDialog
from nasclustergui.subsystems.consul.services.dialogs import RegisterServiceDialog
from nasclustergui.subsystems.consul.snapshots.dialogs import RestoreConsulSnapshotDialog, SaveConsulSnapshotDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.plans.add_service import PROFILE
from tests.plans.consul import STATE, SURVEY


def consul_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(STATE, PROFILE, window, BackgroundReader())
    registration = RegisterServiceDialog(context)
    registration.preset.setCurrentIndex(registration.preset.findData("web"))
    yield registration
    yield MaintenanceModeDialog(context, "node1", "smb")
    yield ConsulLockDialog(context)
    yield ConsulCampaignDialog(context)
    yield SaveConsulSnapshotDialog(context)
    yield RestoreConsulSnapshotDialog(context)
    recovery = QuorumRecoveryDialog(context)
    recovery.show_survey(SURVEY)
    recovery.rebuild.setChecked(True)
    yield recovery
