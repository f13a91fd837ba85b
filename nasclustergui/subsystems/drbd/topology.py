"""The rows of DRBD resources in the Overview."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.impact import resource_effects
from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Resource
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.subsystems.drbd.status import ResourceStatus, replica_badge
from nasclustergui.ui.theme.states import DisplayState


def topology_rows(state: DrbdState, scenario: FailureScenario) -> Iterator[TopologyRow]:
    for resource in state.resources:
        severity, status_text = _status(resource, scenario)
        yield TopologyRow(
            key=f"drbd/{resource.name}",
            object_path=drbd_resource_path(resource.name),
            layer=Layer.STORAGE,
            name=resource.name,
            members=tuple(_member(resource, replica) for replica in resource.replicas),
            type_label="DRBD",
            icon="copy",
            state=severity.name.lower(),
            status_text="" if severity is Severity.OK else status_text,
            open_action_id=f"drbd.open:{resource.name}",
        )


def _status(resource: Resource, scenario: FailureScenario) -> tuple[Severity, str]:
    finding = main_finding(resource)
    harm = max((effect.harm for effect in resource_effects(resource, scenario)), default=Harm.NONE)
    if harm is Harm.NONE or finding.severity is Severity.CRITICAL:
        return finding.severity, finding.status.label
    if harm >= Harm.OUTAGE:
        return Severity.CRITICAL, _("Unavailable")
    return Severity.WARN, (ResourceStatus.UNKNOWN if harm is Harm.UNKNOWN else ResourceStatus.DEGRADED).label


def _member(resource: Resource, replica: Replica) -> TopologyMember:
    state, label = replica_badge(resource, replica)
    if state is DisplayState.OK and not replica.is_diskless_client:
        label = replica.role.value
    detail = ", ".join(f"{volume.device} {volume.disk_state}" for volume in replica.volumes)
    return TopologyMember(replica.node, state, label, detail=detail, icon="crown" if replica.is_primary else "")
