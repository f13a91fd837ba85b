"""The actions on a share's subvolume, and those of the Snapshots tab."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.copy_on_write import plan_set_copy_on_write
from nasclustergui.subsystems.share.subvolumes.plans import (
    no_snapshots_reason,
    plan_delete_snapshots,
    require_subvolume,
)

_dialog = dialogs_in("nasclustergui.subsystems.share.subvolumes")


def share_snapshot_actions() -> list[RowAction]:
    action = partial(
        RowAction,
        applies_to=lambda share: share.volume,
        unavailable_reason=no_snapshots_reason,
        has_button=False,
        menu_group="snapshots",
        keywords="previous versions btrfs",
    )
    return [
        action("create-snapshot", _("Create snapshot…"), "camera", _dialog("dialogs:CreateShareSnapshotDialog")),
        action("schedule-snapshots", _("Schedule snapshots…"), "clock", _dialog("dialogs:ShareScheduleDialog")),
        action(
            "unschedule-snapshots",
            _("Remove snapshot schedule…"),
            "x",
            _dialog("dialogs:RemoveShareScheduleDialog"),
            applies_to=share_schedules,
        ),
    ]


def copy_on_write_actions() -> list[RowAction]:
    action = partial(
        RowAction,
        icon="database",
        plan_or_dialog_factory=plan_set_copy_on_write,
        applies_to=lambda share: share.is_on_failover_volume,
        has_button=False,
        keywords="nodatacow chattr database disk image outlook",
    )
    return [
        action("copy-on-write-off", _("Turn off copy-on-write…"), extra_args=(False,)),
        action("copy-on-write-on", _("Turn on copy-on-write…"), extra_args=(True,)),
    ]


def snapshot_actions() -> list[RowAction]:
    """A row's arguments are its owner and its name."""
    return [
        RowAction("restore-files", _("Restore files…"), "history", has_button=True, works_when_blocked=True),
        RowAction("remove", _("Delete…"), "trash-2", _plan_delete_one, button_kind="danger"),
        RowAction(
            "remove-all",
            _("Delete all of this share…"),
            "trash-2",
            _plan_delete_all,
            button_kind="danger",
            has_button=False,
        ),
    ]


def _plan_delete_one(state: ShareState, owner: str, name: str, cluster: str) -> Plan:
    return plan_delete_snapshots(state, owner, (name,), cluster)


def _plan_delete_all(state: ShareState, owner: str, _name: str, cluster: str) -> Plan:
    _volume, subvolume = require_subvolume(state, owner)
    return plan_delete_snapshots(state, owner, tuple(snapshot.name for snapshot in subvolume.snapshots), cluster)
