"""What changed between two readings. Problems reach the timeline by themselves, so they are not repeated here."""

from collections.abc import Iterator

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Resource


def events(before: DrbdState, state: DrbdState) -> tuple[Event, ...]:
    return tuple(
        Event(state.read_at, severity, title, subject=resource.name)
        for resource in state.resources
        if (previous := before.find_resource(resource.name))
        for severity, title in _resource_changes(previous, resource)
    )


def _resource_changes(previous: Resource, resource: Resource) -> Iterator[tuple[Severity, str]]:
    earlier = {replica.node: replica for replica in previous.replicas if replica.is_state_known}
    for replica in resource.replicas:
        if replica.is_state_known and replica.node in earlier:
            for severity, title in _replica_changes(earlier[replica.node], replica):
                yield severity, title.format(resource=resource.name, node=replica.node)


def _replica_changes(previous: Replica, replica: Replica) -> Iterator[tuple[Severity, str]]:
    if replica.is_up and not previous.is_up:
        yield Severity.INFO, _("DRBD resource {resource} was brought up on {node}")
    if replica.is_primary and not previous.is_primary:
        yield Severity.INFO, _("{node} became primary of DRBD resource {resource}")
    if previous.is_primary and not replica.is_primary:
        yield Severity.INFO, _("{node} is no longer primary of DRBD resource {resource}")
    if replica.disks_report_up_to_date and previous.is_up and not previous.disks_report_up_to_date:
        yield Severity.OK, _("DRBD resource {resource} is up to date on {node}")


def settings(state: DrbdState) -> dict[str, str]:
    """Return the configured options by display name, for comparing two points in time."""
    return {
        f"DRBD {resource.name}: {option}": value
        for resource in state.resources
        if resource.config
        for option, value in resource.config.options.items()
    }
