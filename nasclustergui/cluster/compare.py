"""Compare the state of a cluster at two points in time."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from nasclustergui.cluster.verdict import HealthVerdict, problem_label
from nasclustergui.core.events import Event, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_day_and_time
from nasclustergui.machines import health as nodes_health
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.state import ClusterState


class ClusterSnapshot(NamedTuple):
    """The cluster's state, verdict and problems at the Unix time `at`."""

    at: float
    state: ClusterState
    verdict: HealthVerdict
    problems: tuple[Problem, ...]

    @property
    def name(self) -> str:
        return format_day_and_time(self.at)


class SnapshotDifference(NamedTuple):
    """An event or a changed setting, with its values before and after, if it has any."""

    severity: Severity
    title: str
    before: str = ""
    after: str = ""


def compare_snapshots(old: ClusterSnapshot, new: ClusterSnapshot) -> tuple[SnapshotDifference, ...]:
    """Return events and new or resolved alerts, most severe first, followed by the changed settings."""
    result = [
        SnapshotDifference(event.severity, event.title, before="", after=event.text)
        for event in events_between(old.state, new.state)
    ]
    before, after = ({problem.key: problem for problem in item.problems} for item in (old, new))
    added = (after[key] for key in after.keys() - before.keys())
    result += [
        SnapshotDifference(problem.severity, problem.title, DASH, problem.text or problem_label(problem))
        for problem in added
    ]
    resolved = (before[key] for key in before.keys() - after.keys())
    result += [
        SnapshotDifference(Severity.OK, problem.title, problem_label(problem), _("resolved")) for problem in resolved
    ]
    result.sort(key=lambda item: (-item.severity, item.title))
    return (*result, *_changed_settings(_collect_settings(old.state), _collect_settings(new.state)))


def events_between(old: ClusterState, new: ClusterState) -> Iterator[Event]:
    """Yield the node and service events between two states of the cluster."""
    yield from nodes_health.change_events(old.nodes, new.nodes)
    for subsystem, subsystem_state in new.subsystem_states:
        if (before := old.state_of(subsystem)) is not None:
            yield from subsystem.events(before, subsystem_state)


def _collect_settings(state: ClusterState) -> dict[str, str]:
    """Return operating systems, roles, versions and settings by their display name."""
    settings = {}
    for node in state.nodes.nodes:
        settings[_("{node}: system").format(node=node.name)] = " · ".join(filter(None, (node.os_name, node.kernel)))
        settings[_("{node}: role").format(node=node.name)] = state.role(node.name)
    for subsystem in configured_subsystems(state.profile):
        if (subsystem_state := state.state_of(subsystem)) is not None:
            settings[_("{service}: version").format(service=subsystem.name)] = subsystem.version(subsystem_state)
            settings |= subsystem.settings(subsystem_state)
    return {name: value for name, value in settings.items() if value}


def _changed_settings(before: Mapping[str, str], after: Mapping[str, str]) -> Iterator[SnapshotDifference]:
    for name in dict.fromkeys((*before, *after)):
        if before.get(name) != after.get(name):
            yield SnapshotDifference(Severity.INFO, name, before.get(name, DASH), after.get(name, DASH))


def format_comparison(old: ClusterSnapshot, new: ClusterSnapshot) -> str:
    """Format the comparison as plain text for sharing."""
    lines = [f"{old.state.profile.name}: {old.name} → {new.name}"]
    lines += [f"{item.name}: {item.verdict.label}. {item.verdict.title}" for item in (old, new)]
    for item in compare_snapshots(old, new):
        values = " → ".join(filter(None, (item.before, item.after)))
        lines.append(f"- {item.title}" + (f": {values}" if values else ""))
    return "\n".join(lines)
