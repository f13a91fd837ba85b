"""The facts about a volume or a brick that its details and its summary show."""

from collections.abc import Sequence

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import estimate_text, format_count, format_percent, format_size
from nasclustergui.subsystems.gluster import labels
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, Volume, VolumeStatus, has_redundancy
from nasclustergui.subsystems.gluster.mounting.model import build_client_mount
from nasclustergui.subsystems.gluster.self_heal import is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.space import fullest_set_usage
from nasclustergui.ui.widgets.facts import Fact


def status_facts(volume: Volume, peers: Sequence[Peer]) -> list[Fact]:
    nodes = dict.fromkeys(brick.node_or_host for brick in volume.bricks)
    return [
        Fact(_("Type"), labels.volume_type_label(volume)),
        _brick_count_fact(volume),
        _redundancy_fact(volume, peers),
        Fact(_("Nodes"), format_count(len(nodes)), tip=", ".join(nodes)),
    ]


def _brick_count_fact(volume: Volume) -> Fact:
    total = len(volume.bricks)
    if volume.status is not VolumeStatus.STARTED or all(brick.online is None for brick in volume.bricks):
        return Fact(_("Bricks"), format_count(total))
    online = sum(brick.online is True for brick in volume.bricks)
    return Fact(_("Bricks"), _("{up} of {n} up").format(up=online, n=total), "warn" if online < total else "")


def _redundancy_fact(volume: Volume, peers: Sequence[Peer]) -> Fact:
    """Describe the weakest set. Nothing is claimed while the status of a brick is unknown."""
    name = _("Redundancy")
    if volume.set_size == 1:
        return Fact(name, _("any disk failure loses data"))
    if volume.status is not VolumeStatus.STARTED or any(brick.online is None for brick in volume.bricks):
        return Fact(name, value="")
    sets = (labels.brick_set_health(volume, number, peers) for number in range(len(volume.brick_sets)))
    weakest = min(sets, key=lambda health: (health.accessible, health.tolerated_failures))
    return Fact(name, labels.brick_set_tolerance_text(weakest), weakest.severity if weakest.offline_nodes else "")


def capacity_facts(volume: Volume) -> list[Fact]:
    facts = _space_facts(volume.usable_bytes, volume.available_bytes)
    if (usage := fullest_set_usage(volume)) is not None:
        brick = usage.brick
        text = f"{brick.node_or_host}, {format_percent(100 * usage.used_fraction)}"
        facts.append(Fact(_("Fullest brick"), text, "warn" if usage.nearly_full else "", tip=brick.name))
    return facts


def _space_facts(total: int | None, free: int | None) -> list[Fact]:
    fraction = labels.used_fraction(total, free)
    used = ""
    if total is not None and free is not None and fraction is not None:
        used = f"{format_size(total - free)} ({format_percent(100 * fraction)})"
    return [Fact(_("Used"), used), Fact(_("Free"), format_size(free)), Fact(_("Size"), format_size(total))]


def heal_facts(volume: Volume, state: GlusterState) -> list[Fact]:
    if not has_redundancy(volume):
        return [Fact(_("Pending heal"), value="", tip=_("A distributed volume has no replicas to heal from."))]
    error = state.heal_errors.get(volume.name, "")
    backlog = _("unknown") if error else _file_count(volume.heal_pending)
    facts = [Fact(_("Pending heal"), backlog, tip=error)]
    if volume.heal_pending and volume.heal_seconds_left:
        facts.append(Fact(_("Time left"), estimate_text(*volume.heal_seconds_left)))
    if split_brain := volume.split_brain_count:
        facts.append(Fact(_("In split-brain"), _file_count(split_brain), "critical"))
    return [*facts, _heal_daemon_fact(volume)]


def _heal_daemon_fact(volume: Volume) -> Fact:
    name = _("Self-heal daemons")
    if is_heal_daemon_disabled(volume):
        return Fact(name, _("Disabled"), "warn")
    if not volume.shd_online:
        return Fact(name, value="")
    online = sum(volume.shd_online.values())
    total = len(volume.shd_online)
    return Fact(name, _("{up} of {n} up").format(up=online, n=total), "warn" if online < total else "")


def _file_count(files: int | None) -> str:
    return "" if files is None else ngettext("{n} file", "{n} files", files).format(n=format_count(files))


def configuration_facts(volume: Volume) -> list[Fact]:
    return [
        Fact(_("Options set"), format_count(len(volume.options))),
        Fact(_("Snapshots"), format_count(volume.snapshot_count)),
        Fact(_("Transport"), volume.transport),
        Fact(_("Volume ID"), volume.uuid),
    ]


def brick_fact_columns(brick: Brick) -> list[list[Fact]]:
    """Return the facts about a brick's file system, its space and its process."""
    file_system = [
        Fact(_("Device"), brick.device),
        Fact(_("File system"), brick.filesystem),
        Fact(_("Free inodes"), format_count(brick.inodes_free)),
    ]
    process = [
        Fact(_("Port"), str(brick.port or "")),
        Fact(_("Process ID"), str(brick.pid or "")),
        Fact(_("Pending heal"), _file_count(brick.heal_pending)),
    ]
    return [file_system, _space_facts(brick.size, brick.free), process]


def mount_command(volume: Volume, state: GlusterState) -> str:
    """Return the command that mounts the volume on a client, or "" if no server is known."""
    mount = build_client_mount(volume.name, state, f"/mnt/{volume.name}")
    return mount.mount_command if mount.servers else ""
