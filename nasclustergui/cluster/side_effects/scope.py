"""What a plan can affect, and of which outages it has warned. No I/O."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.core.probes import Endpoint, ProbeLevel
from nasclustergui.core.profile import Profile
from nasclustergui.core.resource_paths import resource_path, resources_overlap
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.plan_scope import subsystems_changed_by
from nasclustergui.subsystems.gluster.endpoints import KEY_PREFIX as VOLUME_ENDPOINT_PREFIX

# The subsystems that may serve their clients through another one.
_DEPENDENTS = {
    "gluster": ("share",),
    "drbd": ("share",),
    "share": ("balancer",),
    "ceph": ("balancer",),
    "consul": ("balancer",),
    "docker": ("balancer",),
    "k3s": ("balancer",),
}
_POOL_RESOURCES = ("gluster/all", "gluster/peers")
# Plans for shares and exports warn of who gets access and of restarts. None of them is meant to leave a lasting outage.
_SHARE_PROTOCOLS = ("share/smb", "share/nfs")


def subsystems_to_compare(plan: Plan, profile: Profile) -> frozenset[str]:
    """Return the IDs of the subsystems whose clients the plan could affect."""
    if not plan.checks_side_effects or all(step.is_bookkeeping or not step.node for step in plan.steps):
        return frozenset()
    configured = {subsystem.id: subsystem for subsystem in configured_subsystems(profile)}
    affected = subsystems_changed_by(plan, configured)
    affected |= {dependent for name in affected for dependent in _DEPENDENTS.get(name, ())}
    return frozenset(name for name in affected if name in configured and configured[name].has_endpoints)


def endpoints_to_probe(plan: Plan, endpoints: Iterable[Endpoint]) -> Iterator[Endpoint]:
    """Yield the endpoints that the plan can affect, each with the probes whose result it can change."""
    for endpoint in endpoints:
        if not can_affect(plan, endpoint):
            continue
        probes = endpoint.probes
        if plan.affected_endpoints is not None:
            probes = tuple(probe for probe in probes if not probe.uses_reserved_files)
            if endpoint.key not in plan.affected_endpoints:
                probes = tuple(probe for probe in probes if probe.level is ProbeLevel.CONTACT)
        yield replace(endpoint, probes=probes or endpoint.probes)


def can_affect(plan: Plan, endpoint: Endpoint) -> bool:
    """Return whether to probe the endpoint. A service's command can act on all of its nodes, wherever it runs."""
    if any(step.node and step.driver != "nodes" for step in plan.steps):
        return True
    return not endpoint.involved_nodes or not endpoint.involved_nodes.isdisjoint(plan.nodes)


def is_own_object(plan: Plan, *keys: str) -> bool:
    """Return whether one of these problems or endpoints belongs to the volume or service that the plan changes."""
    return resources_overlap(_own_paths(plan), keys)


def is_own_node(plan: Plan, node: str) -> bool:
    return not {"node", resource_path("node", node)}.isdisjoint(plan.locked_resources)


def may_end_service(plan: Plan) -> bool:
    """Return whether one of the plan's warnings may mean that its own object no longer serves clients."""
    required = Severity.CRITICAL if _changed_protocols(plan) else Severity.WARN
    return any(consequence.severity >= required for consequence in plan.consequences)


def has_warned_of(plan: Plan, endpoint: Endpoint) -> bool:
    """Return whether the plan has a warning, and the endpoint is its own object or is built on it.

    A plan for a whole node changes every service and promises to keep them available, so its warning must be critical.
    """
    is_for_whole_node = any(path.split("/")[0] == "node" and path.count("/") < 2 for path in plan.locked_resources)
    required = Severity.CRITICAL if is_for_whole_node else Severity.WARN
    has_warning = any(consequence.severity >= required for consequence in plan.consequences)
    return has_warning and is_own_object(plan, endpoint.key, *endpoint.depends_on)


def _changed_protocols(plan: Plan) -> set[str]:
    """Return the paths of SMB and NFS if the plan changes them, but not the servers and addresses that they share."""
    paths = set(plan.locked_resources)
    return paths.intersection(_SHARE_PROTOCOLS) if paths.isdisjoint(("share", "share/addresses")) else set()


def _own_paths(plan: Plan) -> Iterator[str]:
    protocols = _changed_protocols(plan)
    yield from protocols
    yield from (path for path in _subsystems_and_volumes(plan) if path != "share" or not protocols)


def _subsystems_and_volumes(plan: Plan) -> Iterator[str]:
    yield from {step.driver for step in plan.steps} - {"gluster"}
    for path in plan.locked_resources:
        subsystem, *names = path.split("/")
        if subsystem == "gluster" and not resources_overlap([path], _POOL_RESOURCES):
            yield from (f"gluster/{names[0]}", VOLUME_ENDPOINT_PREFIX + names[0])
        else:
            yield subsystem
