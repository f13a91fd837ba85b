"""The actions of the Consul page that lead to plans."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.consul.coordination.dialogs import lock_actions
from nasclustergui.subsystems.consul.maintenance.dialogs import MaintenanceModeDialog
from nasclustergui.subsystems.consul.maintenance.plans import plan_disable_maintenance
from nasclustergui.subsystems.consul.members.plans import plan_force_leave
from nasclustergui.subsystems.consul.model import (
    SERVER_SERVICE,
    ConsulInstance,
    ConsulNode,
    ConsulService,
    find_maintenance_check,
)
from nasclustergui.subsystems.consul.recovery.dialogs import QuorumRecoveryDialog
from nasclustergui.subsystems.consul.services.dialogs import RegisterServiceDialog
from nasclustergui.subsystems.consul.services.plans import plan_deregister, plan_deregister_instance
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session
from nasclustergui.subsystems.consul.snapshots.dialogs import RestoreConsulSnapshotDialog, SaveConsulSnapshotDialog
from nasclustergui.ui.tables.action_table import RowAction

_ALL_NODES = ()
_WHOLE_NODE = ""  # In place of an instance ID.


def service_actions() -> list[RowAction]:
    return [
        *_maintenance_actions(),
        RowAction(
            "remove",
            _("Deregister instance…"),
            "trash-2",
            plan_deregister_instance,
            applies_to=lambda item: isinstance(item, ConsulInstance),
            button_kind="danger",
            has_button=False,
        ),
        RowAction(
            "remove",
            _("Deregister on all nodes…"),
            "trash-2",
            plan_deregister,
            applies_to=lambda item: isinstance(item, ConsulService),
            extra_args=(_ALL_NODES,),
            button_kind="danger",
            has_button=False,
        ),
    ]


def node_actions() -> list[RowAction]:
    return [*_maintenance_actions(_WHOLE_NODE), *server_actions()]


def server_actions() -> list[RowAction]:
    return [RowAction("remove", _("Force leave…"), "log-out", plan_force_leave)]


def session_actions() -> list[RowAction]:
    return [*lock_actions(), RowAction("remove", _("Destroy session…"), "trash-2", plan_destroy_session)]


def cluster_actions() -> list[RowAction]:
    return [
        RowAction("register", _("Register service…"), "plus", RegisterServiceDialog),
        RowAction("snapshot", _("Save snapshot…"), "download", SaveConsulSnapshotDialog),
        RowAction("restore", _("Restore snapshot…"), "upload", RestoreConsulSnapshotDialog),
        RowAction("recover", _("Recover from lost quorum…"), "life-buoy", QuorumRecoveryDialog),
    ]


def _maintenance_actions(*extra_args: str) -> list[RowAction]:
    return [
        RowAction(
            "maintenance",
            _("Start maintenance…"),
            "wrench",
            MaintenanceModeDialog,
            applies_to=_can_start_maintenance,
            extra_args=extra_args,
        ),
        RowAction(
            "end-maintenance",
            _("End maintenance…"),
            "play",
            plan_disable_maintenance,
            applies_to=_is_in_maintenance,
            extra_args=extra_args,
        ),
    ]


def _can_start_maintenance(item: object) -> bool:
    if _is_in_maintenance(item):
        return False
    if isinstance(item, ConsulNode):
        return item.is_alive
    return isinstance(item, ConsulInstance) and item.name != SERVER_SERVICE


def _is_in_maintenance(item: object) -> bool:
    return isinstance(item, ConsulInstance | ConsulNode) and find_maintenance_check(item.checks) is not None
