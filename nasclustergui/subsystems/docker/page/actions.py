"""The page's tables and the actions on their rows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from nasclustergui.core.i18n import _, pgettext, summarize_names
from nasclustergui.subsystems.docker.compose.plans import plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.dialogs import access, forms, service, stack
from nasclustergui.subsystems.docker.health import is_reachable
from nasclustergui.subsystems.docker.model import SwarmService, SwarmTask
from nasclustergui.subsystems.docker.page.rows import NodeContainer
from nasclustergui.subsystems.docker.plans import images, require_manager_node, services, swarm
from nasclustergui.subsystems.docker.plans.objects import plan_container_action, plan_remove_object
from nasclustergui.ui.tables.action_table import ActionTable, RowAction
from nasclustergui.ui.widgets.parts import Button


class DockerTable(ActionTable):
    """A table of the page. `empty_button` is offered when it has no rows.

    Attributes:
        empty_message: The title and text for an empty table in a working swarm.
    """

    default_action = "logs"
    checks_menu_actions_lazily = True  # building all their plans after every poll would be slow
    empty_button: Button
    empty_message = ("", "")

    def row_arguments(self, key: str) -> Sequence[str]:
        """Split a row key, such as "NODE/CONTAINER", into the arguments of its action."""
        return key.strip().split("/")

    def require_dialogs_available(self) -> None:
        """Raise InvalidInput if the swarm cannot be changed."""
        require_manager_node(self.state)

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Unlocking and registry login work without quorum."""
        return super().disabled_reason(
            None
            if plan_or_dialog_factory in (access.UnlockManagersDialog, access.RegistryLoginDialog)
            else plan_or_dialog_factory,
            *args,
        )

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        title, text = self.empty_message
        unread = [engine.node for engine in self.state.engines if engine.error]
        has_usable_engine = any(engine.is_usable for engine in self.state.engines)
        if unread and not has_usable_engine:
            title = _("Docker was not found on the nodes that could be read")
            text = _("Could not be queried: {nodes}").format(nodes=summarize_names(unread))
        elif not has_usable_engine:
            title = _("Docker is not installed on any node")
            text = _("Install it on the nodes that should run containers.")
        elif not self.state.swarm_id:
            title = _("No swarm yet")
            text = _(
                "Each node runs Docker on its own. In a swarm, they share services and take over from a node "
                "that fails."
            )
        elif not (self.state.has_quorum and self.state.queried_manager):
            title = _("It is unknown what the swarm is running")
            text = _("The managers cannot report the swarm's state while it has no leader.")
        return "container", title, text, (self.empty_button,)


class ServicesTable(DockerTable):
    """The stacks, services and tasks."""

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Those that change nothing also work on a stale state."""
        return (
            ""
            if plan_or_dialog_factory is None and self.state is not None
            else super().disabled_reason(plan_or_dialog_factory, *args)
        )

    def activate_row(self) -> None:
        """Open the detail page of a service, or of a task's service. A stack is expanded or collapsed."""
        if not self.trigger_action("open"):
            super().activate_row()


destructive_action = partial(RowAction, button_kind="danger-quiet")


def _is_running_task(item: object) -> bool:
    return isinstance(item, SwarmTask) and item.is_running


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

    change = partial(RowAction, menu_group="change")
    return (
        RowAction("open", _("Open"), "arrow-right", applies_to=lambda item: not is_stack(item), has_button=True),
        RowAction("logs", _("Logs"), "scroll-text", has_button=True),
        RowAction("shell", _("Shell"), "terminal", applies_to=_is_running_task),
        change(
            id="scale",
            text=_("Scale…"),
            icon="trending-up",
            plan_or_dialog_factory=forms.ScaleServiceDialog,
            applies_to=lambda item: is_service(item) and not item.spec.is_global,
            has_button=True,
        ),
        change(
            id="edit",
            text=_("Edit…"),
            icon="pencil",
            plan_or_dialog_factory=service.ServiceDialog,
            applies_to=is_service,
            has_button=True,
        ),
        change(
            id="edit", text=_("Redeploy…"), icon="pencil", plan_or_dialog_factory=stack.StackDialog, applies_to=is_stack
        ),
        change(
            id="rollback",
            text=_("Roll back…"),
            icon="undo-2",
            plan_or_dialog_factory=services.plan_rollback,
            applies_to=is_service,
        ),
        change(
            id="rollback",
            text=_("Roll back…"),
            icon="undo-2",
            plan_or_dialog_factory=plan_stack_rollback,
            applies_to=is_stack,
        ),
        change(
            id="restart",
            text=_("Restart…"),
            icon="rotate-cw",
            plan_or_dialog_factory=services.plan_restart,
            applies_to=is_service,
        ),
        change(
            id="pull",
            text=_("Pull image…"),
            icon="download",
            plan_or_dialog_factory=images.plan_pull,
            applies_to=is_service,
        ),
        change(
            id="spread",
            text=pgettext("swarm tasks", "Rebalance…"),
            icon="scale",
            plan_or_dialog_factory=lambda state, name, cluster: services.plan_rebalance(state, (name,), cluster),
            applies_to=is_service,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", services.plan_remove, is_service),
        destructive_action("remove", _("Remove…"), "trash-2", plan_stack_remove, is_stack),
    )


def member_actions() -> tuple[RowAction, ...]:
    set_availability = swarm.plan_availability
    set_role = swarm.plan_role
    leave = swarm.plan_leave
    swarm_action = partial(RowAction, needs_no_selection=True, menu_group="swarm")
    return (
        RowAction(
            id="unlock",
            text=_("Unlock…"),
            icon="lock-open",
            plan_or_dialog_factory=access.UnlockManagersDialog,
            applies_to=lambda member: member.is_manager and not is_reachable(member),
        ),
        RowAction(
            id="drain",
            text=_("Drain…"),
            icon="log-out",
            plan_or_dialog_factory=set_availability,
            applies_to=lambda member: member.availability != "drain",
            extra_args=("drain",),
            has_button=True,
        ),
        RowAction(
            id="pause",
            text=_("Pause…"),
            icon="pause",
            plan_or_dialog_factory=set_availability,
            applies_to=lambda member: member.availability == "active",
            extra_args=("pause",),
        ),
        RowAction(
            id="activate",
            text=_("Activate…"),
            icon="play",
            plan_or_dialog_factory=set_availability,
            applies_to=lambda member: member.availability != "active",
            extra_args=("active",),
            has_button=True,
        ),
        RowAction(
            id="promote",
            text=_("Promote…"),
            icon="circle-arrow-up",
            plan_or_dialog_factory=set_role,
            applies_to=lambda member: not member.is_manager,
            extra_args=(True,),
            menu_group="role",
        ),
        RowAction(
            id="demote",
            text=_("Demote…"),
            icon="circle-arrow-down",
            plan_or_dialog_factory=set_role,
            applies_to=lambda member: member.is_manager,
            extra_args=(False,),
            menu_group="role",
        ),
        RowAction("edit", _("Labels…"), "pencil", forms.NodeLabelsDialog, menu_group="role"),
        swarm_action("join", _("Add nodes…"), "plus", forms.JoinSwarmDialog, has_button=True),
        swarm_action("rotate", _("Rotate tokens…"), "key-round", swarm.plan_rotate_tokens),
        swarm_action("login", _("Registry login…"), "log-in", access.RegistryLoginDialog),
        destructive_action("remove", _("Leave swarm…"), "unplug", leave, lambda member: member.ready),
        destructive_action("remove", _("Remove…"), "trash-2", leave, lambda member: not member.ready),
    )


def container_actions() -> tuple[RowAction, ...]:
    """Return the container actions. Containers of services are managed through their service."""

    def is_standalone(item: NodeContainer) -> bool:
        return not item.container.service

    def is_active(item: NodeContainer) -> bool:
        return is_standalone(item) and item.container.is_active

    def is_running(item: NodeContainer) -> bool:
        return is_standalone(item) and item.container.state == "running"

    return (
        RowAction("logs", _("Logs"), "scroll-text", menu_group="inspect", has_button=True),
        RowAction(
            "shell",
            _("Shell"),
            "terminal",
            applies_to=lambda item: item.container.state == "running",
            menu_group="inspect",
            has_button=True,
        ),
        RowAction(
            id="start",
            text=_("Start…"),
            icon="play",
            plan_or_dialog_factory=plan_container_action,
            applies_to=lambda item: is_standalone(item) and not is_active(item),
            extra_args=("start",),
        ),
        RowAction(
            id="restart",
            text=_("Restart…"),
            icon="rotate-cw",
            plan_or_dialog_factory=plan_container_action,
            applies_to=is_running,
            extra_args=("restart",),
            has_button=True,
        ),
        RowAction(
            id="stop",
            text=_("Stop…"),
            icon="circle-stop",
            plan_or_dialog_factory=plan_container_action,
            applies_to=is_active,
            extra_args=("stop",),
            button_kind="caution",
        ),
        RowAction(
            id="adopt",
            text=_("Convert to service…"),
            icon="boxes",
            plan_or_dialog_factory=service.ConvertContainerDialog,
            applies_to=is_standalone,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", plan_container_action, is_standalone, ("remove",)),
    )


def object_actions() -> tuple[RowAction, ...]:
    create_action = partial(
        RowAction, icon="plus", plan_or_dialog_factory=forms.CreateObjectDialog, needs_no_selection=True
    )
    return (
        create_action("network", _("Create network…"), extra_args=("network",)),
        create_action("secret", _("Create secret…"), extra_args=("secret",)),
        create_action("config", _("Create config…"), extra_args=("config",)),
        destructive_action("remove", _("Remove…"), "trash-2", plan_remove_object, lambda item: not item.is_builtin),
    )
