"""The table of service instances, for the window and the command line."""

from nasclustergui.cluster.services.model import InstanceHealth, ServiceInstance
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def instance_columns() -> list[Column[ServiceInstance]]:
    badges = {
        InstanceHealth.PASSING: (DisplayState.OK, _("Passing")),
        InstanceHealth.WARNING: (DisplayState.WARNING, _("Warning")),
        InstanceHealth.CRITICAL: (DisplayState.CRITICAL, _("Critical")),
        InstanceHealth.MAINTENANCE: (DisplayState.INFO, _("Maintenance")),
        InstanceHealth.UNKNOWN: (DisplayState.UNKNOWN, _("Unknown")),
        InstanceHealth.UNCHECKED: (DisplayState.UNKNOWN, _("No check")),
    }
    return [
        Column(_("Service"), _name_and_id, ColumnKind.NAME, width=180, icon="route"),
        Column(_("Node"), lambda instance: instance.node, width=100),
        Column(_("Status"), lambda instance: badges[instance.health], ColumnKind.STATE, width=140),
        Column(_("Address"), _endpoint, ColumnKind.MONO, width=170),
        Column(_("Registered in"), lambda instance: instance.store.label, width=110),
        Column(_("Tags"), lambda instance: ", ".join(instance.tags) or None, width=110, hide_below_width=1000),
        Column(_("Details"), lambda instance: instance.details or None, width=STRETCH),
    ]


def _name_and_id(instance: ServiceInstance) -> tuple[str, str]:
    return instance.service, "" if instance.id == instance.service else instance.id


def _endpoint(instance: ServiceInstance) -> str | None:
    return join_host_port(instance.address, instance.port) if instance.port else instance.address or None
