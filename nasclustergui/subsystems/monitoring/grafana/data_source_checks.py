"""How a setup verifies Grafana's data sources, and what it says about those that it cannot verify."""

from collections.abc import Iterator
from typing import NamedTuple
from urllib.parse import urlsplit

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.machines.postconditions import http_responds
from nasclustergui.subsystems.monitoring.grafana.checks import (
    CanQueryLoki,
    CanQueryPrometheus,
)
from nasclustergui.subsystems.monitoring.grafana.data_sources import running_loki_url
from nasclustergui.subsystems.monitoring.grafana.model import GrafanaSpec, GrafanaState


class DataSourceChecks(NamedTuple):
    state: GrafanaState
    spec: GrafanaSpec
    profile: Profile

    def with_login(self) -> Iterator[Postcondition]:
        """Require that Grafana itself can query the servers."""
        if self.spec.prometheus_url:
            yield CanQueryPrometheus().as_postcondition(_("Grafana can query Prometheus"))
        if self.spec.loki_url and not self._is_loki_gone():
            yield CanQueryLoki().as_postcondition(_("Grafana can query Loki"))

    def without_login(self) -> Iterator[Postcondition]:
        """Require that Grafana's node reaches the servers that are running in the cluster."""
        if not self.profile.prometheus.url and self.state.node(self.state.prometheus_node):
            yield self._is_reachable(self.spec.prometheus_url, "/-/ready")
        if not self.profile.loki.url and running_loki_url(self.state, self.spec.node):
            yield self._is_reachable(self.spec.loki_url, "/loki/api/v1/labels")

    def warnings(self) -> Iterator[Consequence]:
        if self._is_loki_gone():
            title = _("No Loki was found at {url}").format(url=self.spec.loki_url)
            yield Consequence(Severity.WARN, title, _("Its data source is kept, but not tested."))

    def _is_loki_gone(self) -> bool:
        return bool(self.spec.loki_url) and not (self.profile.loki.url or running_loki_url(self.state, self.spec.node))

    def _is_reachable(self, url: str, path: str) -> Postcondition:
        parts = urlsplit(url)
        description = _("{node} reaches the data source {url}").format(node=self.spec.node, url=url)
        return http_responds(description, parts.hostname or "", parts.port or 80, path)
