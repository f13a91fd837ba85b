"""Install the scaling engine on a rebuilt node. Policies and decisions are in the cluster store."""

from collections.abc import Mapping
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.store_kind import StoreKind, require_cluster_store_kind
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.scaling.manager import ScalingManager
from nasclustergui.subsystems.scaling.model import ScalingEngineStatus
from nasclustergui.subsystems.scaling.plans import install_steps

_LIST_MEMBERS = Command(
    ("sh", "-c", "docker node inspect --format '{{.Description.Hostname}} {{.Status.Addr}}' $(docker node ls -q)"),
    include_in_recording=False,
)
_PACKAGES = {"python3": "python3", "etcdctl": "etcd-client"}


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    """Like a joining node, a member of the swarm gets the engine if others run it."""
    manager = ScalingManager(cluster)
    engines = gather_or_raise({name: partial(manager.read_engine, name) for name in target.addresses}, job)
    own = engines.pop(target.machine.name)
    store = require_cluster_store_kind(cluster.profile)
    if own.running or not any(engine.running for engine in engines.values()):
        return RebuildSteps()
    is_member = own.in_swarm or _read_membership(cluster, engines, target, job)
    if is_member is None or any(engine.running and engine.store is not store for engine in engines.values()):
        title = _("The scaling engine is not installed on {node}.").format(node=own.node)
        return RebuildSteps(left_out=(rebuild_obstacle("scaling", title, _("Use “Install…” on the Scaling tab.")),))
    return _engine_steps(own, store) if is_member else RebuildSteps()


def _read_membership(
    cluster: Cluster, engines: Mapping[str, ScalingEngineStatus], target: RebuildTarget, job: Job
) -> bool | None:
    """Return whether the swarm lists the former node, or None if no manager can tell."""
    for name, engine in engines.items():
        if engine.is_swarm_manager and not (result := cluster.nodes[name].run(_LIST_MEMBERS, job)).status:
            return any(map(target.former.is_known_as, result.stdout.split()))
    return None


def _engine_steps(engine: ScalingEngineStatus, store: StoreKind) -> RebuildSteps:
    return RebuildSteps(
        stage=RebuildStage.MONITORING,
        packages=tuple(_PACKAGES[name] for name in engine.missing_prerequisites if name in _PACKAGES),
        steps=tuple(install_steps(engine, store)),
    )
