"""The page's tables."""

from collections.abc import Callable, Sequence
from typing import Any

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.objects import swarm_service_path
from nasclustergui.subsystems.docker.actions import REGISTRY_LOGIN_DIALOG, UNLOCK_DIALOG
from nasclustergui.subsystems.docker.model import SwarmService
from nasclustergui.subsystems.docker.objects import container_path
from nasclustergui.subsystems.docker.page.descriptions import describe_row
from nasclustergui.subsystems.docker.plans import require_manager_node
from nasclustergui.subsystems.docker.row_data import NodeContainer
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.parts import Button


class DockerTable(ActionTable):
    """A table of the page. `empty_button` is offered when it has no rows.

    Attributes:
        empty_message: The title and text for an empty table in a working swarm.
    """

    checks_menu_actions_lazily = True  # building all their plans after every poll would be slow
    empty_button: Button
    empty_message = ("", "")

    def row_arguments(self, key: str) -> Sequence[str]:
        """Split a row key, such as "NODE/CONTAINER", into the arguments of its action."""
        return key.strip().split("/")

    def object_path(self, row: Row) -> str:
        if isinstance(row.data, NodeContainer):
            return container_path(row.data.node, row.data.container.name)
        return swarm_service_path(row.data.name) if isinstance(row.data, SwarmService) else ""

    def describe_row(self, row: Row) -> RowDescription:
        return describe_row(self.state, row)

    def require_dialogs_available(self) -> None:
        """Raise InvalidInput if the swarm cannot be changed."""
        require_manager_node(self.state)

    def disabled_reason(self, plan_or_dialog_factory: Callable[..., Any] | None, *args: object) -> str:
        """Return why an action is disabled. Unlocking and registry login work without quorum."""
        return super().disabled_reason(
            None if plan_or_dialog_factory in (UNLOCK_DIALOG, REGISTRY_LOGIN_DIALOG) else plan_or_dialog_factory,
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
    """The stacks, services and tasks. The page handles "open" for a service."""

    def open_own_page(self, row: Row) -> bool:
        return isinstance(row.data, SwarmService) and self.trigger_action("open")


class TasksTable(ActionTable):
    """The tasks on the detail page of a service."""

    def describe_row(self, row: Row) -> RowDescription:
        return describe_row(self.state, row)
