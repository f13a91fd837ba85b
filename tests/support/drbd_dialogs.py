"""The dialogs of DRBD's operations, opened on recorded states."""

from collections.abc import Iterator
from unittest.mock import Mock

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.core.job import Job
from nasclustergui.subsystems.drbd.dialogs import DrbdDialogContext
from nasclustergui.subsystems.drbd.disks.dialogs import ReplaceDiskDialog, ResizeDialog
from nasclustergui.subsystems.drbd.dual_primary.dialogs import DisableDualPrimaryDialog, EnableDualPrimaryDialog
from nasclustergui.subsystems.drbd.resources.dialogs import CreateResourceDialog
from nasclustergui.subsystems.drbd.roles.dialogs import PromoteDialog, SwitchOverDialog
from nasclustergui.subsystems.drbd.sync.dialogs import LimitSyncDialog, RepairDialog
from nasclustergui.ui.dialogs.form import DialogContext
from tests.plans.drbd import candidates, inspected, survey
from tests.recorded.drbd_states import recorded
from tests.support.cluster_scenes import PROFILE


def context_for(state_name: str, window: QWidget, *results: object) -> DrbdDialogContext:
    """Return a context whose first background queries deliver the results at once. Later ones stay pending."""
    remaining = list(results)

    def read(_owner, _work, on_done, on_failed) -> Job:
        if remaining:
            result = remaining.pop(0)
            (on_failed if isinstance(result, Exception) else on_done)(result)
        return Job("read")

    return DialogContext(recorded(state_name), PROFILE, window, Mock(read=Mock(side_effect=read)))


def drbd_operation_dialogs(window: QWidget) -> Iterator[QDialog]:
    grown = inspected(recorded("mounted"), "ext4", sizes_mb=(96, 96))
    yield CreateResourceDialog(context_for("mounted", window, *candidates().values()))
    yield PromoteDialog(context_for("primary-lost", window), "r0", "")
    yield SwitchOverDialog(context_for("mounted", window), "r0", "")
    yield RepairDialog(context_for("reconnect-of-two-secondaries", window), "r0", "")
    yield LimitSyncDialog(context_for("first-sync", window), "r0", "")
    yield ResizeDialog(context_for("mounted", window, grown), "r0", "")
    yield ReplaceDiskDialog(context_for("primary-diskless", window, survey("node2")), "r0", "")
    yield EnableDualPrimaryDialog(context_for("mounted", window, grown), "r0", "")
    yield DisableDualPrimaryDialog(context_for("dual-primary", window), "r0", "")
