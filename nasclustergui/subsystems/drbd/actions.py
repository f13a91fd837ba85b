"""The row actions that change a resource."""

from collections.abc import Callable
from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.columns import ResourceRow
from nasclustergui.subsystems.drbd.connections.plans import plan_connect, plan_disconnect, plan_down, plan_up
from nasclustergui.subsystems.drbd.disks.plans import plan_attach
from nasclustergui.subsystems.drbd.dual_primary.plans import is_dual_primary_enabled
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.resources.plans import plan_delete
from nasclustergui.subsystems.drbd.roles.plans import plan_demote
from nasclustergui.subsystems.drbd.sync.plans import (
    pausing_nodes,
    plan_first_sync,
    plan_pause_sync,
    plan_resume_sync,
    plan_stop_verify,
    plan_verify,
)

_dialog = dialogs_in("nasclustergui.subsystems.drbd")


def resource_actions() -> list[RowAction]:
    """Return the actions. Their plans and dialogs get the resource's name and the selected node, or ""."""
    role = partial(RowAction, menu_group="roles")
    connection = partial(RowAction, menu_group="connections")
    sync = partial(RowAction, menu_group="sync")
    disk = partial(RowAction, menu_group="disks")
    return [
        role(
            "switch-over",
            _("Switch over…"),
            "arrow-left-right",
            _dialog("roles.dialogs:SwitchOverDialog"),
            applies_to=_has_one_primary,
            has_button=True,
            keywords="failover",
        ),
        role("promote", _("Promote…"), "circle-arrow-up", _dialog("roles.dialogs:PromoteDialog"), has_button=True),
        role("demote", _("Demote…"), "circle-arrow-down", plan_demote),
        role(
            "enable-dual-primary",
            _("Enable dual-primary…"),
            "users",
            _dialog("dual_primary.dialogs:EnableDualPrimaryDialog"),
            applies_to=_has_secondary,
        ),
        role(
            "disable-dual-primary",
            _("Disable dual-primary…"),
            "user",
            _dialog("dual_primary.dialogs:DisableDualPrimaryDialog"),
            applies_to=_is_dual_primary,
        ),
        connection("up", _("Bring up…"), "play", plan_up),
        connection("down", _("Take down…"), "circle-stop", plan_down),
        connection("connect", _("Connect…"), "plug", plan_connect),
        connection("disconnect", _("Disconnect…"), "unplug", plan_disconnect),
        connection(
            "resolve",
            _("Resolve split-brain…"),
            "merge",
            _dialog("split_brain.dialogs:ResolveSplitBrainDialog"),
            applies_to=_has_split_brain,
        ),
        sync("verify", _("Verify…"), "scan-search", plan_verify, has_button=True),
        sync(
            "stop-verify",
            _("Stop verification…"),
            "circle-stop",
            _ignoring_node(plan_stop_verify),
            applies_to=lambda row: row.resource.is_verifying,
        ),
        sync(
            "repair",
            _("Repair…"),
            "wrench",
            _dialog("sync.dialogs:RepairDialog"),
            applies_to=lambda row: row.resource.out_of_sync_bytes,
        ),
        sync(
            "first-sync",
            _("Start first sync…"),
            "play",
            _ignoring_node(plan_first_sync),
            applies_to=lambda row: row.resource.never_synced_volumes,
        ),
        sync("pause-sync", _("Pause resync…"), "pause", plan_pause_sync, applies_to=_is_syncing),
        sync("resume-sync", _("Resume resync…"), "play", _ignoring_node(plan_resume_sync), applies_to=_is_paused),
        sync("limit-sync", _("Limit resync…"), "gauge", _dialog("sync.dialogs:LimitSyncDialog")),
        disk("resize", _("Resize…"), "maximize", _dialog("disks.dialogs:ResizeDialog")),
        disk("attach", _("Attach disk…"), "hard-drive", plan_attach, applies_to=_has_lost_disk),
        disk("replace-disk", _("Replace disk…"), "replace", _dialog("disks.dialogs:ReplaceDiskDialog")),
        RowAction(
            "create",
            _("Create resource…"),
            "plus",
            _dialog("resources.dialogs:CreateResourceDialog"),
            needs_no_selection=True,
            keywords="new mirror",
        ),
        RowAction(
            "remove",
            _("Delete…"),
            "trash-2",
            _ignoring_node(plan_delete),
            applies_to=_is_resource_row,
            button_kind="danger",
        ),
    ]


def _ignoring_node(plan: Callable[[DrbdState, str, str], Plan]) -> Callable[[DrbdState, str, str, str], Plan]:
    return lambda state, name, _node, cluster: plan(state, name, cluster)


def _is_resource_row(row: ResourceRow) -> bool:
    return row.replica is None


def _has_one_primary(row: ResourceRow) -> bool:
    return len(row.resource.primaries) == 1


def _has_secondary(row: ResourceRow) -> bool:
    return len(row.resource.primaries) < len(row.resource.replicas)


def _is_dual_primary(row: ResourceRow) -> bool:
    return is_dual_primary_enabled(row.resource)


def _has_split_brain(row: ResourceRow) -> bool:
    return bool(row.resource.split_brain_pairs)


def _is_syncing(row: ResourceRow) -> bool:
    return not _is_paused(row) and any(volume.replication.is_resyncing for volume in row.resource.peer_volumes)


def _is_paused(row: ResourceRow) -> bool:
    return bool(pausing_nodes(row.resource)) or any(
        volume.replication.is_paused for volume in row.resource.peer_volumes
    )


def _has_lost_disk(row: ResourceRow) -> bool:
    return any(volume.has_lost_disk for replica in row.resource.replicas for volume in replica.volumes)
