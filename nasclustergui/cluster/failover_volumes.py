"""Judge the failover volumes with what the shares, Ceph and the probes say together. No I/O."""

from collections.abc import Sequence

from nasclustergui.core.events import Problem
from nasclustergui.core.failover_volumes import FAILOVER_POOL, unknown_writes_text
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import Evidence, Observed
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.core.probes import FailureKind
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.health import UNSAVED_VOLUME_KEY_PREFIX
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.share.availability import judge_volume
from nasclustergui.subsystems.share.failover.health import service_problems, space_problems
from nasclustergui.subsystems.share.model.failover_faults import VolumeService
from nasclustergui.subsystems.share.subsystem import SHARE


def pool_writes(state: ClusterState) -> Evidence | None:
    """Return whether Ceph says that the volumes' pool takes writes, or None if the profile lacks their Ceph."""
    if not state.profile.ceph.nodes:
        return None
    ceph = state.fresh_state_of(CEPH)
    if ceph is None:
        advice = _("Check Ceph's health.")
        is_awaited = CEPH.id not in state.read_errors
        return Evidence(Observed.NOT_OBSERVED, unknown_writes_text(), advice, ("ceph/read",), is_passing=is_awaited)
    if ceph.pools and ceph.pool(FAILOVER_POOL) is None:  # The volumes are in another Ceph cluster.
        return None
    from nasclustergui.subsystems.ceph.health import failover_pool_writes

    return failover_pool_writes(ceph)


def judge_volumes(state: ClusterState) -> dict[str, VolumeService]:
    """Return the judgement of each failover volume by name. A stale reading of the shares gives none."""
    shares = state.fresh_state_of(SHARE)
    if shares is None or not shares.failover_volumes:
        return {}
    pool = pool_writes(state)
    volumes = shares.failover_volumes.items()
    return {name: judge_volume(shares, volume, pool, state.offline_nodes) for name, volume in volumes}


def with_volume_problems(problems: Sequence[Problem], state: ClusterState) -> list[Problem]:
    """Replace the problems that the shares have derived without Ceph's state and without the probes."""
    shares = state.fresh_state_of(SHARE)
    if shares is None:
        return list(problems)
    replaced: set[str] = set()
    judged: list[Problem] = []
    for name, service in judge_volumes(state).items():
        path = failover_volume_path(name)
        replaced.update(f"{path}/{kind}" for kind in ("unavailable", "unknown", "takeover"))
        judged += service_problems(shares, service)
        if _refuses_probes_for_space(state, f"{path}/space"):
            replaced.add(f"{path}/space")
            judged += space_problems(shares, service.volume, is_full=True)
    by_key = {problem.key: problem for problem in judged}
    kept = [by_key.pop(each.key, each) for each in problems if each.key in by_key or each.key not in replaced]
    return [*kept, *by_key.values()]


def without_backups_of_empty_volumes(problems: Sequence[Problem], state: ClusterState) -> list[Problem]:
    """An empty volume lacks no backup. Until the shares' first reading, the status waits rather than warns."""
    shares = state.fresh_state_of(SHARE)
    is_awaited = shares is None and SHARE.id not in state.read_errors and bool(state.profile.share.nodes)
    empty = {name for name, volume in shares.failover_volumes.items() if volume.is_known_empty} if shares else set()
    return [
        problem
        for problem in problems
        if not (problem.key.startswith(UNSAVED_VOLUME_KEY_PREFIX) and (is_awaited or problem.subject in empty))
    ]


def _refuses_probes_for_space(state: ClusterState, space_key: str) -> bool:
    """btrfs can refuse writes while it still reports some free space. No probe runs into a share's size limit."""
    return any(
        space_key in result.probe.explained_by and failure.failure is FailureKind.NO_SPACE
        for result in state.probes.failed_results
        for failure in result.failures
    )
