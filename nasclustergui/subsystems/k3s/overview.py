"""Totals and charts of a K3s cluster, for the Overview and Metrics pages."""

from collections import Counter
from collections.abc import Iterator, Mapping
from math import nan

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystem import Chart, OverviewTile
from nasclustergui.subsystems.k3s.diagnosis import diagnose
from nasclustergui.subsystems.k3s.model import K3sState
from nasclustergui.subsystems.k3s.scheduling import Resources


def workload_count_text(state: K3sState) -> str:
    total = len(state.top_level_workloads)
    return ngettext("{n} workload", "{n} workloads", total).format(n=format_count(total))


def pod_count_text(total: int) -> str:
    return ngettext("{n} pod", "{n} pods", total).format(n=format_count(total))


def health_summary(state: K3sState) -> str:
    ready = sum(node.is_ready for node in state.nodes)
    return _("{ready} of {total} Kubernetes nodes ready").format(ready=ready, total=len(state.nodes))


def overview_tiles(state: K3sState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
    if state is None or not (severities := _workload_severities(state)):
        return ()
    worst = max(severities)
    tile = OverviewTile(
        icon="boxes",
        title=_("Workloads"),
        value=format_count(sum(severity <= Severity.INFO for severity in severities)),
        unit=_("of {total} healthy").format(total=format_count(len(severities))),
        tooltip_detail=pod_count_text(len(state.pods)),
        display_state=worst.name.lower() if worst > Severity.INFO else "ok",
    )
    if error is not None:
        tile = tile._replace(
            tooltip_detail=_("as of {time}").format(time=short_time(state.read_at)), display_state="stale", stale=True
        )
    return (tile,)


@cached_while_unchanged
def _workload_severities(state: K3sState) -> Iterator[Severity]:
    return (diagnose(state, workload).severity for workload in state.top_level_workloads)


def charts() -> Mapping[str, tuple[Chart, ...]]:
    return {
        "K3s": (
            Chart("k3s.pods", _("Ready pods by node"), unit="", values_of=_ready_pods),
            Chart("k3s.unready", _("Pods not ready by namespace"), unit="", values_of=_unready_pods),
            Chart("k3s.cpu", _("CPU requested"), unit="%", values_of=_requested_cpu),
            Chart("k3s.memory", _("Memory requested"), unit="%", values_of=_requested_memory),
        )
    }


def _ready_pods(state: K3sState) -> dict[str, float]:
    return {
        node.display_name: sum(pod.is_serving for pod in state.pods_on(node.name)) if node.is_ready else nan
        for node in state.nodes
    }


def _unready_pods(state: K3sState) -> dict[str, float]:
    unready = Counter(pod.namespace for pod in state.pods if not pod.is_serving and not pod.is_finished)
    return {item.name: unready[item.name] for item in state.namespaces if state.pods_in(item.name)}


def _requested_cpu(state: K3sState) -> dict[str, float]:
    return {
        node.display_name: 100 * Resources.requested_by(state.pods_on(node.name)).cpu / node.allocatable_cpu
        for node in state.nodes
        if node.allocatable_cpu
    }


def _requested_memory(state: K3sState) -> dict[str, float]:
    return {
        node.display_name: 100 * Resources.requested_by(state.pods_on(node.name)).memory / node.allocatable_memory
        for node in state.nodes
        if node.allocatable_memory
    }
