"""The page's tables and the actions on their rows.

An action's `make` is the dialog class that it opens or the function that builds its plan.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from nasclustergui.core.i18n import _, pgettext, summarize_names
from nasclustergui.subsystems.docker.compose.plans import plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.dialogs import access, forms, service, stack
from nasclustergui.subsystems.docker.health import is_reachable
from nasclustergui.subsystems.docker.model import SwarmService, SwarmTask
from nasclustergui.subsystems.docker.plans import command_node, images, services, swarm
from nasclustergui.subsystems.docker.plans.objects import plan_container, plan_remove_object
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

    def check(self) -> None:
        """Raise InvalidInput if the swarm cannot be changed."""
        command_node(self.state)

    def disabled_reason(self, make: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Unlocking and registry login work without quorum."""
        return super().disabled_reason(
            None if make in (access.UnlockManagersDialog, access.RegistryLoginDialog) else make, *args
        )

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        title, text = self.empty_message
        unread = [engine.node for engine in self.state.engines if engine.error]
        has_usable_engine = any(engine.is_usable for engine in self.state.engines)
        if unread and not has_usable_engine:
            title = _("Docker was not found on the nodes that could be read")
            text = _("Not read: {nodes}").format(nodes=summarize_names(unread))
        elif not has_usable_engine:
            title = _("Docker is not installed on any node")
            text = _("Install it on the nodes that should run containers.")
        elif not self.state.swarm_id:
            title = _("No swarm yet")
            text = _(
                "Each node runs Docker on its own. In a swarm, they share services and take over from a node "
                "that fails."
            )
        elif not (self.state.quorum and self.state.queried_manager):
            title = _("It is unknown what the swarm is running")
            text = _("The managers cannot report this while the swarm has no leader.")
        return "container", title, text, (self.empty_button,)


class ServicesTable(DockerTable):
    """The stacks, services and tasks."""

    def disabled_reason(self, make: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Those that change nothing also work on a stale state."""
        return "" if make is None and self.state is not None else super().disabled_reason(make, *args)

    def activate_row(self) -> None:
        """Open the detail page of a service, or of a task's service. A stack is expanded or collapsed."""
        if not self.press("open"):
            super().activate_row()


destructive_action = partial(RowAction, kind="danger-quiet")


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

    change = partial(RowAction, group="change")
    return (
        RowAction("open", _("Open"), "arrow-right", applies_to=lambda item: not is_stack(item), button=True),
        RowAction("logs", _("Logs"), "scroll-text", button=True),
        RowAction("shell", _("Shell"), "terminal", applies_to=_is_running_task),
        change(
            id="scale",
            text=_("Scale…"),
            icon="trending-up",
            make=forms.ScaleServiceDialog,
            applies_to=lambda item: is_service(item) and not item.spec.is_global,
            button=True,
        ),
        change(
            id="edit", text=_("Edit…"), icon="pencil", make=service.ServiceDialog, applies_to=is_service, button=True
        ),
        change(id="edit", text=_("Redeploy…"), icon="pencil", make=stack.StackDialog, applies_to=is_stack),
        change(id="rollback", text=_("Roll back…"), icon="undo-2", make=services.plan_rollback, applies_to=is_service),
        change(id="rollback", text=_("Roll back…"), icon="undo-2", make=plan_stack_rollback, applies_to=is_stack),
        change(id="restart", text=_("Restart…"), icon="rotate-cw", make=services.plan_restart, applies_to=is_service),
        change(id="pull", text=_("Pull image…"), icon="download", make=images.plan_pull, applies_to=is_service),
        change(
            id="spread",
            text=pgettext("swarm tasks", "Rebalance…"),
            icon="scale",
            make=lambda state, name, cluster: services.plan_rebalance(state, (name,), cluster),
            applies_to=is_service,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", services.plan_remove, is_service),
        destructive_action("remove", _("Remove…"), "trash-2", plan_stack_remove, is_stack),
    )


def member_actions() -> tuple[RowAction, ...]:
    set_availability = swarm.plan_availability
    set_role = swarm.plan_role
    leave = swarm.plan_leave
    swarm_action = partial(RowAction, table_wide=True, group="swarm")
    return (
        RowAction(
            id="unlock",
            text=_("Unlock…"),
            icon="lock-open",
            make=access.UnlockManagersDialog,
            applies_to=lambda member: member.manager and not is_reachable(member),
        ),
        RowAction(
            id="drain",
            text=_("Drain…"),
            icon="log-out",
            make=set_availability,
            applies_to=lambda member: member.availability != "drain",
            extra_args=("drain",),
            button=True,
        ),
        RowAction(
            id="pause",
            text=_("Pause…"),
            icon="pause",
            make=set_availability,
            applies_to=lambda member: member.availability == "active",
            extra_args=("pause",),
        ),
        RowAction(
            id="activate",
            text=_("Activate…"),
            icon="play",
            make=set_availability,
            applies_to=lambda member: member.availability != "active",
            extra_args=("active",),
            button=True,
        ),
        RowAction(
            id="promote",
            text=_("Promote…"),
            icon="circle-arrow-up",
            make=set_role,
            applies_to=lambda member: not member.manager,
            extra_args=(True,),
            group="role",
        ),
        RowAction(
            id="demote",
            text=_("Demote…"),
            icon="circle-arrow-down",
            make=set_role,
            applies_to=lambda member: member.manager,
            extra_args=(False,),
            group="role",
        ),
        RowAction("edit", _("Labels…"), "pencil", forms.NodeLabelsDialog, group="role"),
        swarm_action("join", _("Add nodes…"), "plus", forms.JoinSwarmDialog, button=True),
        swarm_action("rotate", _("Rotate tokens…"), "key-round", swarm.plan_rotate_tokens),
        swarm_action("login", _("Registry login…"), "log-in", access.RegistryLoginDialog),
        destructive_action("remove", _("Leave swarm…"), "unplug", leave, lambda member: member.ready),
        destructive_action("remove", _("Remove…"), "trash-2", leave, lambda member: not member.ready),
    )


def container_actions() -> tuple[RowAction, ...]:
    """Return the container actions. Containers of services are managed through their service."""

    def is_standalone(item: Any) -> bool:
        return not item.container.service

    def is_active(item: Any) -> bool:
        return is_standalone(item) and item.container.is_active

    def is_running(item: Any) -> bool:
        return is_standalone(item) and item.container.state == "running"

    return (
        RowAction("logs", _("Logs"), "scroll-text", group="inspect", button=True),
        RowAction(
            "shell",
            _("Shell"),
            "terminal",
            applies_to=lambda item: item.container.state == "running",
            group="inspect",
            button=True,
        ),
        RowAction(
            id="start",
            text=_("Start…"),
            icon="play",
            make=plan_container,
            applies_to=lambda item: is_standalone(item) and not is_active(item),
            extra_args=("start",),
        ),
        RowAction(
            id="restart",
            text=_("Restart…"),
            icon="rotate-cw",
            make=plan_container,
            applies_to=is_running,
            extra_args=("restart",),
            button=True,
        ),
        RowAction(
            id="stop",
            text=_("Stop…"),
            icon="circle-stop",
            make=plan_container,
            applies_to=is_active,
            extra_args=("stop",),
            kind="caution",
        ),
        RowAction(
            id="adopt",
            text=_("Convert to service…"),
            icon="boxes",
            make=service.ConvertContainerDialog,
            applies_to=is_standalone,
        ),
        destructive_action("remove", _("Remove…"), "trash-2", plan_container, is_standalone, ("remove",)),
    )


def object_actions() -> tuple[RowAction, ...]:
    create_action = partial(RowAction, icon="plus", make=forms.CreateObjectDialog, table_wide=True)
    return (
        create_action("network", _("Create network…"), extra_args=("network",)),
        create_action("secret", _("Create secret…"), extra_args=("secret",)),
        create_action("config", _("Create config…"), extra_args=("config",)),
        destructive_action("remove", _("Remove…"), "trash-2", plan_remove_object, lambda item: not item.internal),
    )
