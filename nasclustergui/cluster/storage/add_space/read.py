"""Read the volumes and the disks that could be added to them. Nothing is changed. Call it in a worker thread."""

from collections.abc import Iterator, Mapping
from functools import partial

from nasclustergui.cluster.storage.add_space.failover import GrowingFailoverVolume
from nasclustergui.cluster.storage.add_space.gluster import GrowingGlusterVolume
from nasclustergui.cluster.storage.add_space.model import GrowingVolume, SpaceFacts
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.failover.read import read_failover_facts
from nasclustergui.subsystems.share.subsystem import SHARE


def read_space_facts(session: Session, job: Job) -> SpaceFacts:
    """What cannot be read is left out, and named in `errors`."""
    session.invalidate_cache()
    state = session.read_all(job)
    tasks = {name: partial(session.nodes_manager.survey_disks, name) for name in session.nodes}
    outcomes = gather_outcomes(tasks, job)
    surveys = {name: survey for name, survey in outcomes.items() if isinstance(survey, DiskSurvey)}
    failures = [error for error in outcomes.values() if isinstance(error, NasError)]
    failures += (state.read_errors[each.id] for each in (SHARE, CEPH, GLUSTER) if each.id in state.read_errors)
    volumes: list[GrowingVolume] = []
    for read_volumes in (_read_failover_volumes, _read_gluster_volumes):
        try:
            volumes += read_volumes(session, state, surveys, job)
        except NasError as error:
            failures.append(error)
    return SpaceFacts(tuple(volumes), surveys, tuple(dict.fromkeys(map(str, failures))))


def _read_failover_volumes(
    session: Session, state: ClusterState, surveys: Mapping[str, DiskSurvey], job: Job
) -> Iterator[GrowingVolume]:
    shares = state.state_of(SHARE)
    if shares is None or not shares.failover_volumes:
        return
    if not session.profile.ceph.nodes:
        raise InvalidInput(_("The cluster profile lists no Ceph nodes."))
    if ceph := state.state_of(CEPH):
        facts = read_failover_facts(session, job)
        yield from (GrowingFailoverVolume(name, facts, ceph, surveys) for name in facts.state.failover_volumes)


def _read_gluster_volumes(
    session: Session, state: ClusterState, surveys: Mapping[str, DiskSurvey], job: Job
) -> Iterator[GrowingVolume]:
    if state.state_of(GLUSTER) is None:
        return
    pool = session.require_manager(GLUSTER).read_for_planning(job)
    file_systems = tuple(disk for disk in state.annotate_disks_with_volumes(session.read_disks(job)) if disk.mount)
    racks = {node.name: node.rack for node in session.profile.nodes}
    node_faults = {
        node: _("its node is drained")
        for node in surveys
        if any(component.node_severity == "drain" for component in state.components_on(node))
    }
    for volume in pool.volumes:
        yield GrowingGlusterVolume(volume, pool, surveys, file_systems, racks, node_faults, session.profile.name)
