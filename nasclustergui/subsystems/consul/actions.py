"""The actions of the Consul page."""

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.consul.coordination.plans import plan_release
from nasclustergui.subsystems.consul.maintenance.plans import plan_disable_maintenance
from nasclustergui.subsystems.consul.members.plans import plan_force_leave
from nasclustergui.subsystems.consul.model import (
    SERVER_SERVICE,
    ConsulInstance,
    ConsulNode,
    ConsulService,
    find_maintenance_check,
)
from nasclustergui.subsystems.consul.services.plans import plan_deregister, plan_deregister_instance
from nasclustergui.subsystems.consul.sessions.plans import plan_destroy_session
from nasclustergui.subsystems.consul.tables import ConsulTab

_dialog = dialogs_in("nasclustergui.subsystems.consul")

_ALL_NODES = ()
_WHOLE_NODE = ""  # In place of an instance ID.


def row_actions() -> dict[ConsulTab, list[RowAction]]:
    force_leave = RowAction("remove", _("Force leave…"), "log-out", plan_force_leave, button_kind="danger")
    return {
        ConsulTab.SERVICES: _service_actions(),
        ConsulTab.NODES: [*_maintenance_actions(_WHOLE_NODE), force_leave],
        ConsulTab.SERVERS: [force_leave],
        ConsulTab.SESSIONS: _session_actions(),
    }


def _service_actions() -> list[RowAction]:
    return [
        *_maintenance_actions(),
        RowAction("follow", _("Use in a load balancer…"), "scale", applies_to=lambda item: item.name != SERVER_SERVICE),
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


def _session_actions() -> list[RowAction]:
    return [
        RowAction(
            "lock",
            _("Acquire lock…"),
            "lock",
            _dialog("coordination.dialogs:ConsulLockDialog"),
            needs_no_selection=True,
        ),
        RowAction(
            "elect",
            _("Campaign…"),
            "crown",
            _dialog("coordination.dialogs:ConsulCampaignDialog"),
            needs_no_selection=True,
        ),
        RowAction("release", _("Release…"), "lock-open", plan_release),
        RowAction("remove", _("Destroy session…"), "trash-2", plan_destroy_session, button_kind="danger"),
    ]


def cluster_actions() -> list[RowAction]:
    """Return the actions of the header."""
    actions = [
        RowAction("login", _("Enter token…"), "key", keywords="acl"),
        RowAction(
            "register",
            _("Register service…"),
            "plus",
            _dialog("services.dialogs:RegisterServiceDialog"),
            button_kind="primary",
        ),
        RowAction(
            "snapshot",
            _("Save snapshot…"),
            "download",
            _dialog("snapshots.dialogs:SaveConsulSnapshotDialog"),
            keywords="backup",
        ),
        RowAction(
            "restore", _("Restore snapshot…"), "upload", _dialog("snapshots.dialogs:RestoreConsulSnapshotDialog")
        ),
        RowAction(
            "recover",
            _("Recover from lost quorum…"),
            "life-buoy",
            _dialog("recovery.dialogs:QuorumRecoveryDialog"),
            keywords="peers.json",
        ),
    ]
    return [action._replace(command=f"consul.{action.id}") for action in actions]


def _maintenance_actions(*extra_args: str) -> list[RowAction]:
    return [
        RowAction(
            "maintenance",
            _("Start maintenance…"),
            "wrench",
            _dialog("maintenance.dialogs:MaintenanceModeDialog"),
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
