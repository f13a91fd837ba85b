"""What a subsystem contributes to the Overview, the metrics and the output of `status`."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Action

if TYPE_CHECKING:
    from nasclustergui.console.object_health import ObjectHealth
    from nasclustergui.core.dashboards import GrafanaDashboard, MetricsEndpoint
    from nasclustergui.machines.model import NodesState


class OverviewTile(NamedTuple):
    """A total in the header of the Overview page.

    It shows the title and the value with its unit. `display_state` replaces the icon unless it is "ok".

    Attributes:
        object_path: The path that contains its objects, whose worst status it shows. By default the subsystem's ID.
        healthy_paths: If the value counts healthy objects, their paths. Those with a problem are then subtracted.
        open_action_id: The action ID that a click on it runs, if any.
    """

    icon: str
    title: str
    value: str
    unit: str = ""
    tooltip_detail: str = ""
    display_state: str = ""
    stale: bool = False
    object_path: str = ""
    healthy_paths: tuple[str, ...] = ()
    open_action_id: str = ""


class Capacity(NamedTuple):
    """The space of a volume or pool, for the Overview page.

    Attributes:
        used: In bytes, like `total`; None if unknown.
        open_action_id: The action ID that opens it.
        usage_chart_id: The ID of a `Chart` that has the used percentage under `name`. Its history gives the forecast.
        warning: A shortage that the totals do not show.
        stale: Whether the sizes come from an earlier reading.
    """

    name: str
    used: int | None
    total: int | None
    open_action_id: str = ""
    usage_chart_id: str = ""
    warning: str = ""
    stale: bool = False

    @property
    def used_fraction(self) -> float | None:
        return self.used / self.total if self.used is not None and self.total else None


class Chart(NamedTuple):
    """A chart on the Metrics page that shows one metric for several objects over time.

    Attributes:
        id: "SUBSYSTEM.NAME".
        unit: "%", "%+" (may exceed 100), "MiB", "ms", "/s", or "" for a count.
        values_of: Maps a state to the value of each object. NaN means currently unknown; objects without the metric are
            omitted.
        is_counter: Whether the metric is a counter, in which case its rate is shown.
    """

    id: str
    title: str
    unit: str
    values_of: Callable[[Any], Mapping[str, float]]
    is_counter: bool = False


class OverviewHooks[S]:
    """Hooks for the Overview and Metrics pages, the status bar and the sidebar."""

    name: str

    def overview_tiles(self, state: S | None, error: NasError | None) -> tuple[OverviewTile, ...]:
        """Return the totals for the header of the Overview page.

        The state is None before the first reading; `error` is why the last refresh failed.
        """
        return ()

    def capacities(self, state: S) -> Iterable[Capacity]:
        """Return the used and total space of each volume or pool."""
        return ()

    def total_capacity(self, state: S | None, nodes: NodesState) -> Capacity | None:
        """Return its part of the cluster's usable space, counting shared disks once, or None if it provides none.

        The state is None before the first reading. `warning` says what the sizes leave out.
        """
        return None

    def charts(self) -> Mapping[str, tuple[Chart, ...]]:
        """Return the charts for the Metrics page, grouped by a heading such as "Volumes"."""
        return {}

    def setup_suggestion(self, state: S, outside: Sequence[str]) -> tuple[str, str, Action] | None:
        """Suggest how to start if the service is not set up yet, as a sentence, a reason and a button.

        `outside` lists the online nodes that have not yet joined the service.
        """
        return None

    def awaited_data_text(self, state: S | None) -> str:
        """Name what has never been read, to complete "Waiting for …". Return "" if everything has been read."""
        return self.name if state is None else ""

    def health_summary(self, state: S) -> str:
        """Return the evidence for the status "Healthy", such as "3 of 3 members online"."""
        return ""

    def stale_parts_text(self, state: S) -> str:
        """Name the parts of the state that are stale, for the status bar."""
        return ""

    def is_in_use(self, state: S | None) -> bool:
        """Return whether the service was found on a node. If not, its page is left out of the sidebar.

        The state is None before the first reading.
        """
        return True

    def sidebar_status(self, state: S, error: NasError | None) -> tuple[str, bool]:
        """Return the line below the sidebar, such as "etcd 3 of 3" or "", and whether everything is online."""
        return "", True

    def version(self, state: S) -> str:
        """Return the version that the cluster runs, such as "GlusterFS 10.3"."""
        return ""


class MetricsHooks:
    """Hooks for the Prometheus and the Grafana that the application sets up."""

    def metrics_endpoints(self) -> Iterable[MetricsEndpoint]:
        """Return the endpoints to scrape on whichever nodes run the service, now or later."""
        return ()

    def dashboards(self) -> Iterable[GrafanaDashboard]:
        """Return the service's dashboards, with titles in the active language."""
        return ()


class StatusOutputHooks[S]:
    """Hooks for the output of the `status` command."""

    def partial_read_error(self, state: S) -> NasError | None:
        """Return the error that kept part of the state from being read."""
        return None

    def status_json(self, state: S | None) -> dict[str, Any]:
        """Return the JSON output, whose keys must stay stable. The state is None if the last reading failed."""
        return {}

    def node_json(self, state: S | None, node: str) -> dict[str, Any]:
        """Return the JSON output for one node, whose keys must stay stable."""
        return {}

    def print_status(self, state: S | None, error: NasError | None) -> None:
        """Print the subsystem's tables."""

    def print_status_tables(self, state: S | None, error: NasError | None, health: ObjectHealth) -> None:
        """Like `print_status`, for tables whose rows show the status of objects."""
        self.print_status(state, error)
