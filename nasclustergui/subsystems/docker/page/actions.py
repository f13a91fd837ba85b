"""The page's tables and the actions on their rows."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.docker.compose.plans import plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.dialogs import access, forms, service, stack
from nasclustergui.subsystems.docker.health import is_reachable
from nasclustergui.subsystems.docker.model import SwarmService, SwarmTask
from nasclustergui.subsystems.docker.plans import command_node, images, services, swarm
from nasclustergui.subsystems.docker.plans.objects import plan_container, plan_remove_object
from nasclustergui.ui.tables.action_table import ActionTable, RowAction
from nasclustergui.ui.widgets.parts import Button


class DockerTable(ActionTable):
    """A table of the page. `empty_button` is offered when it has no rows."""

    default_action = "logs"
    empty_button: Button

    def row_arguments(self, key: str) -> Sequence[str]:
        return key.strip().split("/")

    def check(self) -> None:
        command_node(self.state)

    def disabled_reason(self, make: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Unlocking and registry login work without quorum."""
        return super().disabled_reason(
            None if make in (access.UnlockManagersDialog, access.RegistryLoginDialog) else make, *args
        )

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        title = _("Nothing here yet")
        text = _("A service runs containers on several nodes and reschedules them when a node fails.")
        if not any(engine.is_usable for engine in self.state.engines):
            title = _("Docker is not installed on any node")
            text = _("Install it on the nodes that should run containers: apt install docker.io")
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


destructive_action = partial(RowAction, kind="danger-quiet")


def service_actions() -> tuple[RowAction, ...]:
    def is_service(item: object) -> bool:
        return isinstance(item, SwarmService)

    def is_stack(item: object) -> bool:
        return isinstance(item, tuple)

    return (
        RowAction(
            id="scale",
            text=_("Scale…"),
            icon="trending-up",
            make=forms.ScaleServiceDialog,
            applies_to=lambda item: is_service(item) and not item.spec.is_global,
        ),
        RowAction(id="edit", text=_("Edit…"), icon="pencil", make=service.ServiceDialog, applies_to=is_service),
        RowAction(id="edit", text=_("Redeploy…"), icon="pencil", make=stack.StackDialog, applies_to=is_stack),
        RowAction(
            id="rollback", text=_("Roll back…"), icon="undo-2", make=services.plan_rollback, applies_to=is_service
        ),
        RowAction(id="rollback", text=_("Roll back…"), icon="undo-2", make=plan_stack_rollback, applies_to=is_stack),
        RowAction(
            id="restart", text=_("Restart…"), icon="rotate-cw", make=services.plan_restart, applies_to=is_service
        ),
        RowAction(id="pull", text=_("Pull image…"), icon="download", make=images.plan_pull, applies_to=is_service),
        RowAction(
            id="spread",
            text=pgettext("swarm tasks", "Rebalance…"),
            icon="scale",
            make=lambda state, name, cluster: services.plan_rebalance(state, (name,), cluster),
            applies_to=is_service,
        ),
        RowAction("logs", _("Logs"), "scroll-text"),
        RowAction(
            "shell", _("Shell"), "terminal", applies_to=lambda item: isinstance(item, SwarmTask) and item.is_running
        ),
        destructive_action("remove", _("Remove…"), "trash-2", services.plan_remove, is_service),
        destructive_action("remove", _("Remove…"), "trash-2", plan_stack_remove, is_stack),
    )


def member_actions() -> tuple[RowAction, ...]:
    set_availability = swarm.plan_availability
    set_role = swarm.plan_role
    leave = swarm.plan_leave
    return (
        RowAction("join", _("Add nodes…"), "plus", forms.JoinSwarmDialog, table_wide=True),
        RowAction("rotate", _("Rotate tokens…"), "key-round", swarm.plan_rotate_tokens, table_wide=True),
        RowAction("login", _("Registry login…"), "log-in", access.RegistryLoginDialog, table_wide=True),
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
        ),
        RowAction(
            id="promote",
            text=_("Promote…"),
            icon="circle-arrow-up",
            make=set_role,
            applies_to=lambda member: not member.manager,
            extra_args=(True,),
        ),
        RowAction(
            id="demote",
            text=_("Demote…"),
            icon="circle-arrow-down",
            make=set_role,
            applies_to=lambda member: member.manager,
            extra_args=(False,),
        ),
        RowAction("edit", _("Labels…"), "pencil", forms.NodeLabelsDialog),
        destructive_action("remove", _("Leave swarm…"), "unplug", leave, lambda member: member.ready),
        destructive_action("remove", _("Remove…"), "trash-2", leave, lambda member: not member.ready),
    )


def container_actions() -> tuple[RowAction, ...]:
    """Return the container actions. Containers of services are managed through their service."""

    def is_standalone(item: Any) -> bool:
        return not item.container.service

    def is_running(item: Any) -> bool:
        return is_standalone(item) and item.container.state == "running"

    return (
        RowAction("logs", _("Logs"), "scroll-text"),
        RowAction("shell", _("Shell"), "terminal", applies_to=lambda item: item.container.state == "running"),
        RowAction(
            id="start",
            text=_("Start…"),
            icon="play",
            make=plan_container,
            applies_to=lambda item: is_standalone(item) and not is_running(item),
            extra_args=("start",),
        ),
        RowAction(
            id="restart",
            text=_("Restart…"),
            icon="rotate-cw",
            make=plan_container,
            applies_to=is_running,
            extra_args=("restart",),
        ),
        RowAction(
            id="stop",
            text=_("Stop…"),
            icon="circle-stop",
            make=plan_container,
            applies_to=is_running,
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
