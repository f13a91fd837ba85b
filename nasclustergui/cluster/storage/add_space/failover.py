"""Add space to a failover volume: new OSDs, Ceph's rebalance, and a larger image. No I/O."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from nasclustergui.cluster.setup.osd_disks import expected_osd
from nasclustergui.cluster.storage.add_space.model import NewDisk, SpaceEstimate, add_space_title, no_disks_error
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import sort_by_severity
from nasclustergui.core.failover_volumes import (
    FAILOVER_COPIES,
    AutomaticRebuild,
    automatic_rebuild,
    replicated_bytes,
)
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.osd_memory import lacks_memory, memory_shortage_text
from nasclustergui.core.plan import Plan, as_stage
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.candidates import unused_disks
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.osds.disk_plans import MIN_OSD_BYTES, has_osd, plan_add_osds
from nasclustergui.subsystems.ceph.reservation import claimed_bytes
from nasclustergui.subsystems.share.failover.move_plans import plan_grow_failover_volume
from nasclustergui.subsystems.share.failover.read import FailoverFacts
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.holders.validation import failed_disk_error

_FILE_DATA_FRACTION = 0.996  # btrfs stores two copies of a checksum for each block, and of its extent.
_UNEVEN_FRACTION = 0.05


@dataclass(frozen=True)
class GrowingFailoverVolume:
    name: str
    facts: FailoverFacts
    ceph: CephState
    surveys: Mapping[str, DiskSurvey]

    @property
    def can_choose_size(self) -> bool:
        return True

    @property
    def size(self) -> int:
        return self.facts.pool.image_sizes.get(self.name, self.facts.state.failover_volumes[self.name].size)

    @property
    def present_disks(self) -> list[NewDisk]:
        nodes = {_host_name(self.ceph, node): node for node in self.ceph.profile.nodes}
        return [(nodes.get(disk.host, disk.host), disk.size) for disk in self.facts.pool.disks]

    def candidates(self) -> tuple[Disk, ...]:
        disks = (disk for survey in self.surveys.values() for disk in unused_disks(survey, rack=""))
        return tuple(
            replace(disk, unusable_reason=self._unusable_reason(disk))
            for disk in disks
            if not self.has_disk(disk.node, disk.device)
        )

    def _unusable_reason(self, disk: Disk) -> str:
        if disk.node not in self.ceph.profile.nodes:
            return _("its node does not run Ceph")
        if disk.size < MIN_OSD_BYTES:
            return _("it is smaller than {size}").format(size=format_size(MIN_OSD_BYTES))
        return disk.unusable_reason

    def has_disk(self, node: str, name: str) -> bool:
        return has_osd(self.ceph, node, self.surveys[node].require_device(name))

    def estimate(self, disks: Sequence[Disk], size: int = 0) -> SpaceEstimate:
        pool = _pool_with(self.facts.pool, self.ceph, self._chosen_surveys(disks), _paths_by_node(disks))
        room = pool.room_for(self.name)
        size = max(self.size, min(size or room, room))
        gain = int((size - self.size) * _FILE_DATA_FRACTION)
        space = self.facts.state.failover_volumes[self.name].space
        tolerance = _tolerance_text(pool.with_volume(self.name, size))
        if failed := _failed_nodes(self.ceph):
            tolerance = str(failed_disk_error(failed))
        return SpaceEstimate(
            size_before=self.size,
            size=size,
            gain=gain,
            free=space.available + gain if space else None,
            tolerance=tolerance,
            notes=tuple(_unevenness_notes(pool)) if disks else (),
        )

    def plan(self, disks: Sequence[Disk], size: int = 0) -> Plan:
        surveys = self._chosen_surveys(disks)
        return plan_add_failover_space(self.facts, self.ceph, surveys, self.name, _paths_by_node(disks), size)

    def _chosen_surveys(self, disks: Sequence[Disk]) -> tuple[DiskSurvey, ...]:
        return tuple(self.surveys[node] for node in _paths_by_node(disks))

    def node_choices(self) -> list[tuple[str, ...]]:
        """The nodes with less space than the largest come first."""
        totals = Counter(dict.fromkeys(self.ceph.profile.nodes, 0))
        for node, size in self.present_disks:
            totals[node] += size
        smaller = tuple(node for node, size in totals.items() if size < max(totals.values()) * (1 - _UNEVEN_FRACTION))
        return [nodes for nodes in (smaller, tuple(totals)) if nodes]

    def gain_from(self, disks: Sequence[NewDisk]) -> int:
        pool = self.facts.pool
        larger = pool.with_disks(OsdDisk(_host_name(self.ceph, node), size) for node, size in disks)
        return int(max(0, larger.capacity - pool.capacity) * _FILE_DATA_FRACTION)

    def purchase_note(self, disks: Sequence[NewDisk]) -> str:
        counts = Counter(node for node, _size in disks)
        surveys = (self.surveys[node] for node in counts if node in self.surveys)
        return join_sentences(
            *(
                memory_shortage_text(survey.node, survey.memory, count)
                for survey in surveys
                if lacks_memory(survey.memory, count := survey.running_osds + counts[survey.node])
            )
        )


@rebuildable_from_fresh_state
def plan_add_failover_space(
    facts: FailoverFacts,
    ceph: CephState,
    surveys: tuple[DiskSurvey, ...],
    name: str,
    disks: Mapping[str, Sequence[str]],
    size: int = 0,
) -> Plan:
    """Plan OSDs on the disks, given by node, and the volume's growth to `size` or else to all the room."""
    volume = GrowingFailoverVolume(name, facts, ceph, {survey.node: survey for survey in surveys})
    facts.state.require_failover_volume(name)
    before = _pool_with(facts.pool, ceph, (), {})
    pool = _pool_with(facts.pool, ceph, surveys, disks)
    has_new_disks = len(pool.disks) > len(before.disks)
    if failed := _failed_nodes(ceph):
        raise failed_disk_error(failed)
    if has_new_disks and pool.room_for(name) <= max(before.room_for(name), volume.size):
        raise InvalidInput(_("These disks add no space."), hint=join_sentences(*_unevenness_notes(pool)))
    if not size and pool.room_for(name) <= volume.size:
        text = _("The volume already has all the room on its disks.")
        raise AlreadyInEffect(text, hint=str(no_disks_error()))
    size = size or pool.room_for(name)
    plan = plan_grow_failover_volume(replace(facts, pool=pool), name, size)
    if has_new_disks:
        plan = _after_new_osds(plan, plan_add_osds(ceph, surveys, disks, plan.cluster))
    effect = _("Volume {volume} grows from {before} to {after}, once the copies are spread over the disks.")
    return replace(
        plan,
        title=add_space_title(name),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        icon="plus",
        effect=effect.format(volume=name, before=format_size(volume.size), after=format_size(size)),
    )


def _after_new_osds(growth: Plan, osds: Plan) -> Plan:
    return replace(
        growth,
        steps=(*as_stage(_("Add the disks"), osds.steps), *growth.steps),
        consequences=sort_by_severity((*osds.consequences, *growth.consequences)),
        locked_resources=(*osds.locked_resources, *growth.locked_resources),
    )


def _failed_nodes(ceph: CephState) -> list[str]:
    return [osd.node or osd.name for osd in ceph.osds if not osd.is_up]


def _paths_by_node(disks: Sequence[Disk]) -> dict[str, list[str]]:
    paths: dict[str, list[str]] = {}
    for disk in disks:
        paths.setdefault(disk.node, []).append(disk.device)
    return paths


def _host_name(ceph: CephState, node: str) -> str:
    """Return what Ceph calls the node."""
    names = (host.hostname.partition(".")[0] for host in ceph.hosts if host.node == node)
    return next((osd.host for osd in ceph.osds if osd.node == node and osd.host), "") or next(names, "") or node


def _pool_with(
    pool: PoolFacts, ceph: CephState, surveys: Sequence[DiskSurvey], disks: Mapping[str, Sequence[str]]
) -> PoolFacts:
    """Add the disks that are no OSDs yet, and keep the room that other pools' images and quotas may still take."""
    new_osds = (
        expected_osd(_host_name(ceph, survey.node), device)
        for survey in surveys
        for device in dict.fromkeys(map(survey.require_device, disks.get(survey.node, ())))
        if not has_osd(ceph, survey.node, device)
    )
    others = FAILOVER_COPIES * ((claimed_bytes(ceph) or 0) - sum(pool.image_sizes.values()))
    return replace(pool.with_disks(new_osds), other_pools_bytes=max(pool.other_pools_bytes, others))


def _tolerance_text(pool: PoolFacts) -> str:
    rebuild = automatic_rebuild(pool.host_disks, pool.claimed_bytes)
    repair = _("Ceph rebuilds the copies of a failed disk on the others.")
    if rebuild is AutomaticRebuild.NEVER or len(pool.disks) <= FAILOVER_COPIES:
        repair = _("Until a failed disk is replaced, some files have two copies instead of three.")
    return join_sentences(_("Any one disk or node may fail."), repair)


def _unevenness_notes(pool: PoolFacts) -> Iterator[str]:
    sizes: Counter[str] = Counter()
    for disk in pool.disks:
        sizes[disk.host] += disk.size
    limit = replicated_bytes(pool.host_disks)
    larger = [host for host, size in sizes.items() if size > limit * (1 + _UNEVEN_FRACTION)]
    if larger:
        text = _("Files have copies on three nodes, so {size} on {larger} stays unused without disks for {smaller}.")
        yield text.format(
            size=format_size(sum(sizes[host] - limit for host in larger)),
            larger=summarize_names(larger),
            smaller=summarize_names(host for host in sizes if host not in larger),
        )
    elif pool.capacity + pool.other_pools_bytes // FAILOVER_COPIES < 0.75 * limit:
        yield _("A disk that is much smaller than the others would fill up first.")
