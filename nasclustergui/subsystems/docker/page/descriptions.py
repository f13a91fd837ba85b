"""What the detail pages of Docker's rows show besides their cells. A service has a page of its own."""

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import node_path, node_paths, swarm_service_path
from nasclustergui.core.units import format_decimal, format_size
from nasclustergui.subsystems.docker.badges import object_kind_labels
from nasclustergui.subsystems.docker.model import DockerObject, DockerState, SwarmNode, SwarmTask
from nasclustergui.subsystems.docker.objects import container_path, docker_object_path
from nasclustergui.subsystems.docker.row_data import NodeContainer
from nasclustergui.ui.pages.row_description import RowDescription
from nasclustergui.ui.tables.cell import Row


def describe_row(state: DockerState, row: Row) -> RowDescription:
    match row.data:
        case SwarmTask() as task:
            member = state.members_by_id.get(task.node_id)
            service = swarm_service_path(row.key.partition("/")[0])
            facts = [("ID", task.id), (_("Container"), task.container_id[:12]), (_("Image"), task.image)]
            return RowDescription(
                _("Task"), facts=facts, depends_on=[service, *node_paths([member.name if member else ""])]
            )
        case SwarmNode() as member:
            return RowDescription(_("Swarm node"), facts=_member_facts(member), depends_on=[node_path(member.name)])
        case NodeContainer(node=node, container=container):
            services = [swarm_service_path(container.service)] if container.service else []
            path = container_path(node, container.name)
            return RowDescription(
                _("Container"), path, [("ID", container.id[:12])], depends_on=[*services, node_path(node)]
            )
        case DockerObject() as item:
            return RowDescription(object_kind_labels()[item.kind], docker_object_path(item))
    return RowDescription(_("Stack"), children_title=_("Services"))


def _member_facts(member: SwarmNode) -> list[tuple[str, str]]:
    return [
        (_("Address"), member.address),
        (_("Version"), member.version),
        (_("CPU"), format_decimal(member.cpus)),
        (_("Memory"), format_size(member.memory)),
        ("ID", member.id),
    ]
