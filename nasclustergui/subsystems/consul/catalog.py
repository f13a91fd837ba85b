"""Read the catalog's nodes, instances and checks. They are transferred only when their index has changed."""

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.consul.agent import ConsulResponse
from nasclustergui.remote.consul.client import ConsulClient, QueryParameters
from nasclustergui.remote.consul.errors import ConsulError, NoLeader, is_missing_endpoint
from nasclustergui.subsystems.consul.model import TokenAccess
from nasclustergui.subsystems.consul.parse import Catalog, JsonObject, parse_catalog

CATALOG_PATH = "/v1/internal/ui/nodes"  # Undocumented; Consul's web UI uses it.
MAX_CATALOG_AGE = 300.0  # Editing a policy changes what is visible, but not the index.
_NODES_PATH = "/v1/catalog/nodes"
_CHECKS_PATH = "/v1/health/state/any"
_MATCH_NOTHING = 'Node == ""'

Get = Callable[..., ConsulResponse]


class CachedCatalog(NamedTuple):
    version: object
    fetched_at: float
    catalog: Catalog
    is_filtered_by_acls: bool


class CatalogReader:
    """Uses the web UI's endpoint or, if the agent lacks it, the documented API with a request per node."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock = clock
        self._cached: CachedCatalog | None = None

    def read(self, agent: ConsulClient, job: Job, query: QueryParameters, access: TokenAccess) -> CachedCatalog:
        get = partial(_get, agent, job, query)
        try:
            probes = [get(CATALOG_PATH, filter=_MATCH_NOTHING)]
            fetch = _fetch_at_once
        except ConsulError as error:
            if not is_missing_endpoint(error):
                raise
            probes = [get(path, filter=_MATCH_NOTHING) for path in (_NODES_PATH, _CHECKS_PATH)]
            probes.append(get("/v1/catalog/services"))
            fetch = _fetch_by_node
        is_current = not query["stale"]
        indexes = [response.index for response in probes]
        version = (indexes, is_current, access)
        cached = self._cached
        if (
            cached
            and cached.version == version
            and all(indexes)
            and self._clock() - cached.fetched_at < MAX_CATALOG_AGE
        ):
            return cached
        entries, is_filtered = fetch(get)
        self._cached = CachedCatalog(version, self._clock(), parse_catalog(entries, is_current=is_current), is_filtered)
        return self._cached


def _get(agent: ConsulClient, job: Job, query: QueryParameters, path: str, **options: str) -> ConsulResponse:
    response = agent.request("GET", path, job, query={**query, **options})
    if not (query["stale"] or response.known_leader):  # Consul can fall back on a stale read by itself.
        raise NoLeader(_("Consul has no leader."))
    return response


def _fetch_at_once(get: Get) -> tuple[list[JsonObject], bool]:
    """Return the nodes with their services and checks, and whether ACLs hid any."""
    response = get(CATALOG_PATH)
    return response.json(), response.filtered_by_acls


def _fetch_by_node(get: Get) -> tuple[list[JsonObject], bool]:
    """Like `_fetch_at_once`. The checks are read last, because a new instance would pass without its own."""
    nodes = get(_NODES_PATH)
    details = [get(f"/v1/catalog/node/{node['Node']}") for node in nodes.json() or ()]
    checks = get(_CHECKS_PATH)
    checks_by_node: dict[str, list[JsonObject]] = {}
    for check in checks.json() or ():
        checks_by_node.setdefault(check["Node"], []).append(check)
    entries = []
    for detail in filter(None, (response.json() for response in details)):
        node = detail["Node"]
        services = list((detail["Services"] or {}).values())
        entries.append(node | {"Services": services, "Checks": checks_by_node.get(node["Node"])})
    return entries, any(response.filtered_by_acls for response in (nodes, *details, checks))
