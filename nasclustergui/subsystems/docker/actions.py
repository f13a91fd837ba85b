"""The actions of the Docker Swarm page."""

from functools import partial
from typing import Any

from nasclustergui.core.actions import RowAction, dialogs_in, unavailable_in_recordings
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.docker.compose.plans import plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.health import is_reachable
from nasclustergui.subsystems.docker.model import SwarmService, SwarmTask
from nasclustergui.subsystems.docker.plans import images, services, swarm
from nasclustergui.subsystems.docker.plans.objects import plan_container_action, plan_remove_object
from nasclustergui.subsystems.docker.row_data import NodeContainer

_dialog = dialogs_in("nasclustergui.subsystems.docker")
UNLOCK_DIALOG = _dialog("dialogs.access:UnlockManagersDialog")
REGISTRY_LOGIN_DIALOG = _dialog("dialogs.access:RegistryLoginDialog")
destructive_action = partial(RowAction, button_kind="danger-quiet")


def _is_running_task(item: object) -> bool:
    return isinstance(item, SwarmTask) and item.is_running


def swarm_actions() -> dict[str, RowAction]:
    """Return the actions of the header and of empty tables, by ID."""
    actions = (
        RowAction("deploy", _("Deploy stack…"), "boxes", _dialog("dialogs.stack:StackDialog"), keywords="compose"),
        RowAction(
            "create",
            _("Create service…"),
            "plus",
            _dialog("dialogs.service:ServiceDialog"),
            button_kind="primary",
            keywords="new",
        ),
        RowAction("init", _("Create swarm…"), "plus", _dialog("dialogs.forms:CreateSwarmDialog")),
    )
    return {action.id: action._replace(command=f"docker.{action.id}") for action in actions}


def task_actions() -> tuple[RowAction, ...]:
    return (
        RowAction("logs", _("Logs"), "scroll-text"),
        RowAction("shell", _("Shell"), "terminal", applies_to=_is_running_task),
    )


def service_actions() -> tuple[RowAction, ...]:
    def is_service(item: object) -> bool:
        return isinstance(item, SwarmService)

    def is_stack(item: object) -> bool:
        return isinstance(item, tuple)  # a stack's row holds the tuple of its services

    view = partial(RowAction, works_when_blocked=True)
    change = partial(RowAction, menu_group="change")
    return (
        view("open", _("Open"), "arrow-right", has_button=True),
        view("logs", _("Logs"), "scroll-text", has_button=True),
        view("shell", _("Shell"), "terminal", applies_to=_is_running_task),
        change(
            "scale",
            _("Scale…"),
            "trending-up",
            _dialog("dialogs.forms:ScaleServiceDialog"),
            applies_to=lambda item: is_service(item) and not item.spec.is_global,
            keywords="replicas",
            has_button=True,
        ),
        change(
            "edit",
            _("Edit…"),
            "pencil",
            _dialog("dialogs.service:ServiceDialog"),
            applies_to=is_service,
            has_button=True,
            keywords="update",
        ),
        change("edit", _("Redeploy…"), "pencil", _dialog("dialogs.stack:StackDialog"), applies_to=is_stack),
        change("rollback", _("Roll back…"), "undo-2", services.plan_rollback, applies_to=is_service),
        change("rollback", _("Roll back…"), "undo-2", plan_stack_rollback, applies_to=is_stack),
        change("restart", _("Restart…"), "rotate-cw", services.plan_restart, applies_to=is_service),
        change("pull", _("Pull image…"), "download", images.plan_pull, applies_to=is_service),
        change(
            "spread",
            pgettext("swarm tasks", "Rebalance…"),
            "scale",
            lambda state, name, cluster: services.plan_rebalance(state, (name,), cluster),
            applies_to=is_service,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", services.plan_remove, is_service),
        destructive_action("remove", _("Remove…"), "trash-2", plan_stack_remove, is_stack),
    )


def member_actions() -> tuple[RowAction, ...]:
    set_availability = swarm.plan_availability
    leave = swarm.plan_leave
    swarm_action = partial(RowAction, needs_no_selection=True, menu_group="swarm")
    return (
        RowAction(
            "unlock",
            _("Unlock…"),
            "lock-open",
            UNLOCK_DIALOG,
            applies_to=lambda member: member.is_manager and not is_reachable(member),
        ),
        RowAction(
            "drain",
            _("Drain…"),
            "log-out",
            set_availability,
            applies_to=lambda member: member.availability != "drain",
            extra_args=("drain",),
            has_button=True,
        ),
        RowAction(
            "pause",
            _("Pause…"),
            "pause",
            set_availability,
            applies_to=lambda member: member.availability == "active",
            extra_args=("pause",),
        ),
        RowAction(
            "activate",
            _("Activate…"),
            "play",
            set_availability,
            applies_to=lambda member: member.availability != "active",
            extra_args=("active",),
            has_button=True,
        ),
        _role_action("promote", _("Promote…"), "circle-arrow-up", to_manager=True),
        _role_action("demote", _("Demote…"), "circle-arrow-down", to_manager=False),
        RowAction("edit", _("Labels…"), "pencil", _dialog("dialogs.forms:NodeLabelsDialog"), menu_group="role"),
        swarm_action("join", _("Add nodes…"), "plus", _dialog("dialogs.forms:JoinSwarmDialog"), has_button=True),
        swarm_action("rotate", _("Rotate tokens…"), "key-round", swarm.plan_rotate_tokens),
        swarm_action("login", _("Registry login…"), "log-in", REGISTRY_LOGIN_DIALOG),
        destructive_action("remove", _("Leave swarm…"), "unplug", leave, lambda member: member.ready),
        destructive_action("remove", _("Remove…"), "trash-2", leave, lambda member: not member.ready),
    )


def _role_action(action_id: str, text: str, icon: str, *, to_manager: bool) -> RowAction:
    action = RowAction(action_id, text, icon, swarm.plan_role, extra_args=(to_manager,), menu_group="role")
    return action._replace(applies_to=lambda member: member.is_manager != to_manager)


def container_actions() -> tuple[RowAction, ...]:
    """Return the container actions. Containers of services are managed through their service."""

    def is_standalone(item: NodeContainer) -> bool:
        return not item.container.service

    def is_active(item: NodeContainer) -> bool:
        return is_standalone(item) and item.container.is_active

    def is_running(item: NodeContainer) -> bool:
        return is_standalone(item) and item.container.state == "running"

    def operation(verb: str, text: str, icon: str, **options: Any) -> RowAction:
        return RowAction(verb, text, icon, plan_container_action, extra_args=(verb,), **options)

    inspect = partial(RowAction, menu_group="inspect", has_button=True)
    return (
        inspect("logs", _("Logs"), "scroll-text"),
        inspect("shell", _("Shell"), "terminal", applies_to=lambda item: item.container.state == "running"),
        operation("start", _("Start…"), "play", applies_to=lambda item: is_standalone(item) and not is_active(item)),
        operation("restart", _("Restart…"), "rotate-cw", applies_to=is_running, has_button=True),
        operation("stop", _("Stop…"), "circle-stop", applies_to=is_active, button_kind="caution"),
        RowAction(
            "adopt",
            _("Convert to service…"),
            "boxes",
            _dialog("dialogs.service:ConvertContainerDialog"),
            applies_to=is_standalone,
            unavailable_reason=unavailable_in_recordings,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", plan_container_action, is_standalone, ("remove",)),
    )


def object_actions() -> tuple[RowAction, ...]:
    create_action = partial(
        RowAction,
        icon="plus",
        plan_or_dialog_factory=_dialog("dialogs.forms:CreateObjectDialog"),
        needs_no_selection=True,
    )
    return (
        create_action("network", _("Create network…"), extra_args=("network",)),
        create_action("secret", _("Create secret…"), extra_args=("secret",)),
        create_action("config", _("Create config…"), extra_args=("config",)),
        destructive_action("remove", _("Remove…"), "trash-2", plan_remove_object, lambda item: not item.is_builtin),
    )
