"""Find the capabilities that a daemon's key lacks. A running daemon keeps those with which it has logged in."""

from collections.abc import Iterable, Iterator, Mapping

from nasclustergui.subsystems.ceph.capabilities import CapabilityGrant, parse_grants
from nasclustergui.subsystems.ceph.model import CephState, Pool

# The monitors ignore the boot message or beacon of a daemon without "x" on its service. All need to read the maps.
_MONITOR_NEEDS = {
    "osd": {"mon": "r", "osd": "rx"},
    "mds": {"mon": "r", "osd": "r", "mds": "rx"},
    "mgr": {"mon": "r", "osd": "r", "mgr": "rx"},
    "rgw": {"mon": "r", "osd": "r"},
}
_USUAL_MONITOR_CAPABILITY = {"osd": "profile osd", "mds": "profile mds", "mgr": "profile mgr", "rgw": "allow rw"}
_NAMESPACED_POOLS = (".rgw.meta", ".rgw.log")
_ROOT_POOL = ".rgw.root"


def capability_faults(
    state: CephState, node: str, daemon: str, capabilities: Mapping[str, str], pools: Iterable[str]
) -> Iterator[list[str]]:
    """Yield pairs of kind and evidence, like those of `check_start.py`. `pools` are those that the daemon serves."""
    kind = daemon.partition(".")[0]
    host = next((host for host in state.hosts if host.node == node), None)
    addresses = host.addresses if host else ()

    def grants(daemon_type: str) -> list[CapabilityGrant]:
        return [each for each in parse_grants(capabilities.get(daemon_type, "")) if each.admits(addresses)]

    for service, needed in _MONITOR_NEEDS[kind].items():
        if not set(needed) <= set("".join(grant.monitor_permissions(service) for grant in grants("mon"))):
            yield ["monitor-capability", _USUAL_MONITOR_CAPABILITY[kind]]
            break
    names = {*pools, _ROOT_POOL} if kind == "rgw" else set(pools)
    for pool in (pool for pool in state.pools if pool.name in names):
        selecting = [grant for grant in grants("osd") if grant.selects_pool(pool) and _covers_namespaces(grant, pool)]
        if not set(_pool_needs(kind, pool)) <= set("".join(grant.osd_permissions for grant in selecting)):
            yield ["capability", pool.name]


def _pool_needs(kind: str, pool: Pool) -> str:
    """A gateway keeps its indexes, locks and versions by calling object classes."""
    if pool.name == _ROOT_POOL:
        return "r"
    return "rwx" if kind == "rgw" and not pool.name.endswith(".rgw.control") else "rw"


def _covers_namespaces(grant: CapabilityGrant, pool: Pool) -> bool:
    return grant.namespace in (None, "*") or (grant.selects_namespace("") and not pool.name.endswith(_NAMESPACED_POOLS))
