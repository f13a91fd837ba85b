"""The actions of the Snapshots tab. Its rows are volumes, schedules, snapshots and thin pools."""

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.actions import tab_action
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot
from nasclustergui.subsystems.gluster.snapshots.plans import plan_activate, plan_deactivate
from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPool


class SnapshotBlockers(NamedTuple):
    """Why each of these actions is not possible for the selected row, or ""."""

    take: str
    schedule: str
    restore: str
    convert: str = ""


def snapshot_actions(has_snapshots: Callable[[Volume], object] = lambda _volume: True) -> list[RowAction]:
    removal = partial(RowAction, "remove", icon="trash-2", button_kind="danger-quiet")
    return [
        RowAction(
            "take",
            _("Take snapshot…"),
            "camera",
            has_button=True,
            unavailable_reason=lambda blockers, _item: blockers.take,
            keywords="create",
        ),
        RowAction(
            "schedule",
            _("Schedule…"),
            "history",
            applies_to=lambda item: isinstance(item, Volume | ScheduleStatus),
            has_button=True,
            unavailable_reason=lambda blockers, _item: blockers.schedule,
        ),
        RowAction("restore-files", _("Restore files…"), "folder-open", applies_to=_is_snapshot, has_button=True),
        RowAction("limits", _("Limits…"), "sliders-horizontal", applies_to=lambda item: isinstance(item, Volume)),
        RowAction(
            "auto-delete",
            _("When space runs out…"),
            "shield",
            applies_to=lambda item: isinstance(item, Volume),
            keywords="thin pool guard",
        ),
        RowAction(
            "convert",
            _("Convert next brick to thin LVM…"),
            "hard-drive",
            applies_to=lambda item: isinstance(item, Volume),
            unavailable_reason=lambda blockers, _item: blockers.convert,
        ),
        RowAction(
            "grow",
            _("Grow thin pool…"),
            "plus",
            applies_to=lambda item: isinstance(item, ThinPool),
            keywords="lvextend",
        ),
        RowAction("activate", _("Activate…"), "play", plan_activate, _is_inactive),
        RowAction("deactivate", _("Deactivate…"), "circle-stop", plan_deactivate, _is_active, button_kind="caution"),
        RowAction("clone", _("Clone…"), "copy", applies_to=_is_snapshot),
        RowAction(
            "restore",
            _("Restore…"),
            "undo-2",
            applies_to=_is_snapshot,
            button_kind="danger-quiet",
            unavailable_reason=lambda blockers, _item: blockers.restore,
        ),
        removal(_("Delete…"), applies_to=_is_snapshot),
        # gluster can only delete by volume while the volume exists
        removal(_("Delete all…"), applies_to=lambda item: isinstance(item, Volume) and has_snapshots(item)),
        removal(_("Remove schedule…"), applies_to=lambda item: isinstance(item, ScheduleStatus)),
        tab_action("pool-limits", _("Pool limits…"), "sliders-horizontal", menu_group="pool"),
    ]


def _is_snapshot(item: object) -> bool:
    return isinstance(item, Snapshot)


def _is_active(item: object) -> bool:
    return isinstance(item, Snapshot) and item.active


def _is_inactive(item: object) -> bool:
    return isinstance(item, Snapshot) and not item.active
