"""Report what is wrong with a dead or dying disk as the disk's problem, instead of its OSD's or bricks'. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.disks.alerts import disk_problem_key, fault_title, smart_faults
from nasclustergui.cluster.storage.actions import REPLACE_DISK_ACTION
from nasclustergui.cluster.storage.replace_disk.inventory import bricks_on, troubled_disks
from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.cluster.storage.replace_disk.text import disk_name, identity_text, situation_text
from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_size
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.disk_terms import in_disk_terms
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

_DOWN_KEYS = tuple(f"ceph/check/{code}_DOWN" for code in ("OSD", "OSD_HOST", "OSD_RACK", "OSD_ROOT"))
_OFFLINE_KEYS = (*_DOWN_KEYS, "ceph/unused-osds")


def with_disk_problems(problems: Sequence[Problem], state: ClusterState) -> list[Problem]:
    disks = [disk for node in state.nodes.nodes for disk in troubled_disks(state, node.name)]
    reported = [disk for disk in disks if disk.status.awaits_replacement]
    by_key = {problem.key: problem for problem in problems}
    changed: dict[str, Problem] = {}
    replaced_keys: set[str] = set()
    own: list[Problem] = []
    for disk in disks:
        smart = {problem.key: problem for problem in _smart_problems(state, disk, by_key)}
        if disk not in reported:
            changed |= smart
            continue
        replaced_keys.update(smart)
        consequences = [by_key[key] for key in _consequence_keys(state, disk) if key in by_key]
        own.append(_disk_problem(disk, consequences, is_failing=bool(smart)))
        changed |= {problem.key: _as_consequence(problem, own[-1]) for problem in consequences}
    remaining = [changed.get(problem.key, problem) for problem in problems if problem.key not in replaced_keys]
    return [*own, *_without_ceph_repeats(remaining, state.state_of(CEPH), reported)]


def _replace_action(disk: DataDisk) -> Action:
    return Action(REPLACE_DISK_ACTION, f"{disk.node}:{disk.key}", _("Replace disk…"))


def _smart_problems(state: ClusterState, disk: DataDisk, problems: dict[str, Problem]) -> Iterator[Problem]:
    """They are found by the serial number, since another disk may have the device's name by now."""
    for fault in smart_faults(state, disk.node):
        problem = problems.get(disk_problem_key(disk.node, fault.device))
        if problem is not None and fault.serial == disk.identity.serial:
            title = fault_title(fault.fault, disk.node, fault.serial)
            advice = (_("Replace it while the other copies are complete."),)
            yield replace(problem, title=title, advice=advice, action=_replace_action(disk))


def _without_ceph_repeats(
    problems: Sequence[Problem], ceph: CephState | None, disks: Sequence[DataDisk]
) -> Iterator[Problem]:
    """Leave out what these disks explain completely, and do not count them among the disks that are merely offline."""
    names = {disk.usage.use for disk in disks if disk.osd_id is not None}
    if ceph is None or not names:
        yield from problems
        return
    others = replace(ceph, osds=tuple(osd for osd in ceph.osds if osd.name not in names))
    repeated = set(_explained_keys(others, names))
    is_office = stores_only_failover_volumes(ceph)
    for problem in problems:
        if problem.key not in repeated:
            yield in_disk_terms(others, problem) if is_office and problem.key in _OFFLINE_KEYS else problem


def _explained_keys(others: CephState, names: set[str]) -> Iterator[str]:
    if all(osd.is_up for osd in others.osds):
        yield "ceph/check/PG_DEGRADED"
    if not any(osd.is_in and not osd.is_up for osd in others.osds):
        yield from _DOWN_KEYS
    if not any(osd.is_unused for osd in others.osds):
        yield "ceph/unused-osds"
    for check in others.checks:
        subjects = {line.partition(" ")[0] for line in check.details}
        if check.code in ("OSD_FLAGS", "RECENT_CRASH") and subjects and subjects <= names:
            yield f"ceph/check/{check.code}"


def _consequence_keys(state: ClusterState, disk: DataDisk) -> Iterator[str]:
    gluster = state.state_of(GLUSTER)
    if disk.osd_id is not None:
        yield "share/failover-pool/space"
    for volume, brick in bricks_on(disk.usage, disk.node, gluster) if gluster else ():
        brick_set = volume.brick_set_of(brick.name)
        if all(member.online is not False for member in brick_set if member.name != brick.name):
            yield f"gluster/{volume.name}/set/{volume.brick_sets.index(brick_set) + 1}"
        if disk.is_rebuilding:
            yield f"gluster/{volume.name}/heal"


def _as_consequence(problem: Problem, cause: Problem) -> Problem:
    """An outage leads the headline, so it names the disk too."""
    text = join_sentences(cause.title, problem.text) if problem.is_outage else problem.text
    return replace(problem, text=text, caused_by_problems=(cause.key, *problem.caused_by_problems))


def _disk_problem(disk: DataDisk, consequences: Sequence[Problem], *, is_failing: bool) -> Problem:
    is_replacing = disk.status is DataDiskStatus.REPLACING
    if disk.status is DataDiskStatus.DEAD:
        title = _("{disk} has failed")
        severity = Severity.CRITICAL if disk.lacks_copies else Severity.WARN
    elif is_replacing:
        title = _("{disk} is being replaced")
        severity = Severity.WARN if disk.lacks_copies or is_failing else Severity.BUSY
    else:
        title = _("{disk} waits for its replacement")
        severity = Severity.WARN
    name = disk_name(disk)
    return Problem(
        key=f"nodes/{disk.node}/data-disk/{disk.key}",
        severity=max([severity, *(problem.severity for problem in consequences)]),
        title=title.format(disk=name),
        text=join_sentences(situation_text(disk), identity_text(disk)),
        advice=tuple(_advice(disk)),
        action=_replace_action(disk),
        subject=disk.node,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
        silenced_with_nodes=(disk.node,),
        resolution=Resolution.AUTOMATIC if is_replacing and disk.is_rebuilding else Resolution.MANUAL,
    )


def _advice(disk: DataDisk) -> Iterator[str]:
    if disk.status is DataDiskStatus.REPLACING:
        yield _("If its job has been interrupted, continue with “Replace disk…”.")
    else:
        text = _("Put a blank disk into {node}, in the same slot or another one, and use “Replace disk…”.")
        yield text.format(node=disk.node)
        if disk.identity.size:
            yield _("Choose one of at least {size}.").format(size=format_size(disk.identity.size))
    if disk.lacks_copies:
        yield _("Until the copies are complete, do not reboot the other nodes.")
