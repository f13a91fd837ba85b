"""The layout of a planned volume: how its bricks form sets, and its validation errors and warnings."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NoReturn

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, PartiallyCreated
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.model import (
    MAX_DATA_BRICKS,
    REPLICATED_TYPES,
    Brick,
    GlusterState,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.names import (
    check_brick_path,
    check_host,
    check_volfile_name_length,
    check_volume_name,
)

MAX_FREE_SPACE_RATIO = 1.10  # report a set if the free space of its bricks differs by more than this ratio


@dataclass(frozen=True)
class BrickSpec:
    """A planned brick.

    Attributes:
        host: The node's host name in the pool.
        path: The brick directory.
        node: The node's name in the profile, or "" if unknown.
        rack: The node's rack in the profile, or "" if unknown.
        mount_point: The mount point of its file system, or "" if unknown. "/" is the system disk.
        size: The size of that file system in bytes, or None if unknown; likewise `free`.
    """

    host: str
    path: str
    node: str = ""
    rack: str = ""
    mount_point: str = ""
    size: int | None = None
    free: int | None = None

    @property
    def name(self) -> str:
        """The name in the gluster CLI's notation, such as "node1:/bricks/d1/data"."""
        return f"{self.host}:{self.path}"

    @property
    def node_or_host(self) -> str:
        """The node name, or the host name if the node is not in the profile."""
        return self.node or self.host


@dataclass(frozen=True)
class VolumeSpec:
    """A planned volume.

    Attributes:
        bricks: Consecutive groups of `set_size` bricks form the sets. The last brick of an arbiter set is the arbiter.
        set_size: The replica count including the arbiter, or the disperse count; 1 for a distributed volume.
        redundancy: How many bricks of a disperse set may fail.
        thin_arbiter: "host:/path" of the thin arbiter of a replica 2 volume, or "".
        force: Accept what GlusterFS would reject: a used directory, a mount point, or two bricks of a set on one node.
        start: Start the volume after creating it.
    """

    name: str
    type: VolumeType
    bricks: tuple[BrickSpec, ...]
    set_size: int = 1
    redundancy: int = 0
    transport: str = ""
    thin_arbiter: str = ""
    force: bool = False
    start: bool = True

    @property
    def sets(self) -> tuple[tuple[BrickSpec, ...], ...]:
        set_size = max(self.set_size, 1)
        return tuple(self.bricks[i : i + set_size] for i in range(0, len(self.bricks), set_size))

    @property
    def replica_count(self) -> int:
        """The number of bricks per replica set; 1 if not replicated."""
        return self.set_size if self.type in REPLICATED_TYPES else 1

    @property
    def arbiter_count(self) -> int:
        """The number of arbiter bricks per set."""
        return int(self.type is VolumeType.ARBITER)

    @property
    def disperse_count(self) -> int:
        """The number of bricks per disperse set; 0 if not dispersed."""
        return self.set_size if self.type is VolumeType.DISPERSE else 0


@dataclass(frozen=True)
class LayoutFinding:
    """A weakness of a layout. `needs_force` means that GlusterFS rejects it without "force"."""

    severity: Severity
    text: str
    needs_force: bool = False


def preview_volume(spec: VolumeSpec) -> Volume:
    """Return the volume that the spec would create, for fault tolerance checks, capacity and diagrams."""
    bricks = tuple(
        Brick(
            brick.host,
            brick.path,
            node=brick.node,
            arbiter=bool(spec.arbiter_count) and i % spec.set_size == spec.set_size - 1,
            size=brick.size,
            free=brick.free,
            device=brick.mount_point,  # bricks on the same file system share its space
        )
        for i, brick in enumerate(spec.bricks)
    )
    return Volume(
        name=spec.name,
        uuid="",
        type=spec.type,
        status=VolumeStatus.CREATED,
        bricks=bricks,
        replica=spec.replica_count,
        arbiter=spec.arbiter_count,
        thin_arbiter=spec.thin_arbiter,
        disperse=spec.disperse_count,
        redundancy=spec.redundancy if spec.disperse_count else 0,
    )


def check_shape(spec: VolumeSpec) -> None:
    """Raise InvalidInput (field "type" or "bricks") if the brick counts do not form a valid volume."""
    minimum = {VolumeType.REPLICATE: 2, VolumeType.ARBITER: 3, VolumeType.DISPERSE: 3}.get(spec.type, 1)
    maximum = {VolumeType.DISTRIBUTE: 1, VolumeType.ARBITER: 3}.get(spec.type, spec.set_size)
    if not minimum <= spec.set_size <= maximum:
        text = _("A set of this type cannot have {n} bricks.").format(n=spec.set_size)
        hint = _(
            "A replica set needs at least 2 bricks, an arbiter set has 2 plus the arbiter, and a disperse "
            "set needs at least 3."
        )
        raise InvalidInput(text, field="type", hint=hint)
    if spec.type is VolumeType.DISPERSE and not 0 < 2 * spec.redundancy < spec.set_size:
        text = _("A disperse set of {n} bricks cannot have a redundancy of {redundancy}.").format(
            n=spec.set_size, redundancy=spec.redundancy
        )
        hint = _("The redundancy must be at least 1 and less than half the number of bricks.")
        raise InvalidInput(text, field="type", hint=hint)
    if spec.type is VolumeType.DISPERSE and spec.set_size - spec.redundancy > MAX_DATA_BRICKS:
        text = _("A disperse set cannot have {n} data bricks.").format(n=spec.set_size - spec.redundancy)
        hint = _("GlusterFS supports at most {maximum}, not counting redundancy. Use several smaller sets.").format(
            maximum=MAX_DATA_BRICKS
        )
        raise InvalidInput(text, field="type", hint=hint)
    if spec.thin_arbiter:
        _check_thin_arbiter(spec)
    check_complete_sets(len(spec.bricks), spec.set_size)


def _check_thin_arbiter(spec: VolumeSpec) -> None:
    if spec.type is not VolumeType.REPLICATE or spec.set_size != 2:
        raise InvalidInput(_("Only volumes with two replicas can have a thin arbiter."), field="type")
    host, separator, path = spec.thin_arbiter.partition(":/")
    if not separator:
        text = _("“{location}” is not a valid thin arbiter location.").format(location=spec.thin_arbiter)
        raise InvalidInput(text, field="thin_arbiter", hint=_("Use the format HOST:/PATH."))
    check_host(host)
    check_brick_path(f"/{path}")
    if host in {brick.host for brick in spec.bricks}:
        text = _("The thin arbiter is on {host}, which also hosts a replica, so both would fail together.").format(
            host=host
        )
        raise InvalidInput(
            text, field="thin_arbiter", hint=_("Choose a third machine. It does not have to be in the pool.")
        )


def check_complete_sets(bricks: int, set_size: int) -> None:
    """Raise InvalidInput (field "bricks") unless the bricks form complete sets."""
    if not bricks or bricks % set_size:
        text = ngettext(
            "{n} brick cannot be divided into sets of {size}.",
            "{n} bricks cannot be divided into sets of {size}.",
            bricks,
        ).format(n=bricks, size=set_size)
        raise InvalidInput(text, field="bricks", hint=_("Provide all bricks of every set."))


def check_bricks(volume: str, bricks: Sequence[BrickSpec], state: GlusterState) -> None:
    """Raise InvalidInput (field "bricks", "host" or "path") for bricks that cannot be added to the volume."""
    for brick in bricks:
        check_host(brick.host)
        check_brick_path(brick.path)
        check_volfile_name_length(volume, brick.host, brick.path)
        _check_peer(brick, state)
    for i, brick in enumerate(bricks):
        for other in bricks[:i]:
            if brick.node_or_host == other.node_or_host and _paths_overlap(brick.path, other.path):
                raise InvalidInput(
                    _("{brick} and {other} overlap.").format(brick=brick.name, other=other.name), field="bricks"
                )
        _check_unused(brick, state)


def check_spec(spec: VolumeSpec, state: GlusterState) -> None:
    """Raise InvalidInput for anything in the spec that GlusterFS would reject or misinterpret."""
    check_volume_name(spec.name)
    if existing := state.volume(spec.name):
        raise_name_conflict(spec, existing)
    check_shape(spec)
    check_bricks(spec.name, spec.bricks, state)
    for finding in layout_findings(spec):
        if finding.needs_force and not spec.force:
            raise InvalidInput(
                finding.text, field="bricks", hint=_("Choose different bricks, or override this check with “force”.")
            )


def raise_name_conflict(spec: VolumeSpec, existing: Volume) -> NoReturn:
    """Raise the error for a volume name that is already in use.

    Raises:
        NameTaken: The existing volume differs from the spec.
        PartiallyCreated: It matches but has not been started.
        AlreadyInEffect: It matches completely.
    """
    text = _("A volume named {volume} already exists.").format(volume=spec.name)
    if not matches_spec(spec, existing):
        raise NameTaken(text, field="name", hint=_("Use a different name."))
    if spec.start and existing.status is not VolumeStatus.STARTED:
        hint = _("The existing volume has the same bricks and type, and only needs to be started.")
        raise PartiallyCreated(text, field="name", hint=hint)
    raise AlreadyInEffect(text, field="name", hint=_("The existing volume has the same bricks and type."))


def matches_spec(spec: VolumeSpec, volume: Volume) -> bool:
    """Return whether the volume has the spec's type and bricks. More bricks may have been added since."""
    requested = preview_volume(normalize_spec(spec))
    first_bricks = _brick_locations(volume)[: len(requested.bricks)]
    return _type_signature(volume) == _type_signature(requested) and first_bricks == _brick_locations(requested)


def _type_signature(volume: Volume) -> tuple[object, ...]:
    return volume.type, volume.set_size, volume.arbiter, volume.redundancy, volume.thin_arbiter


def _brick_locations(volume: Volume) -> list[tuple[str, str]]:
    """Return the node and path of each brick. The order matters, because it defines the sets."""
    return [(brick.node_or_host, brick.path) for brick in volume.bricks]


def layout_findings(spec: VolumeSpec) -> tuple[LayoutFinding, ...]:
    """Return the weaknesses of the layout, most severe first. The spec must have passed `check_shape`."""
    findings: list[LayoutFinding] = []
    for number, brick_set in enumerate(spec.sets, 1):
        findings += _brick_set_findings(spec, number, brick_set)
    for brick in spec.bricks:
        findings += _location_findings(brick)
    if spec.type is VolumeType.REPLICATE and spec.set_size == 2 and not spec.thin_arbiter:
        text = _("Two replicas without an arbiter can end up in split-brain if the nodes lose contact.")
        findings.append(LayoutFinding(Severity.WARN, text))
    return sort_by_severity(findings)


def _brick_set_findings(spec: VolumeSpec, number: int, brick_set: Sequence[BrickSpec]) -> list[LayoutFinding]:
    if spec.type is VolumeType.DISTRIBUTE:
        return []
    findings = []
    nodes = [brick.node_or_host for brick in brick_set]
    for node in dict.fromkeys(nodes):
        if nodes.count(node) > 1:
            text = _("Set {set} has {n} bricks on {node}. If that node fails, they all go offline.")
            findings.append(
                LayoutFinding(Severity.WARN, text.format(set=number, n=nodes.count(node), node=node), needs_force=True)
            )
    data = [brick for i, brick in enumerate(brick_set) if not (spec.arbiter_count and i == spec.set_size - 1)]
    sizes = [brick.free for brick in data if brick.free]
    if sizes and max(sizes) > MAX_FREE_SPACE_RATIO * min(sizes):
        text = _("The disks of set {set} differ in free space, so only {size} of each can be used.")
        findings.append(LayoutFinding(Severity.INFO, text.format(set=number, size=format_size(min(sizes)))))
    return findings


def _location_findings(brick: BrickSpec) -> list[LayoutFinding]:
    if brick.mount_point and brick.path.rstrip("/") == brick.mount_point.rstrip("/"):
        text = _("{brick} is itself a mount point. If the disk is not mounted, files are written to the system disk.")
        return [LayoutFinding(Severity.WARN, text.format(brick=brick.name), needs_force=True)]
    if brick.mount_point == "/":
        text = _("{brick} is on the system disk. If that fills up, the node stops working.")
        return [LayoutFinding(Severity.WARN, text.format(brick=brick.name), needs_force=True)]
    return []


def _check_peer(brick: BrickSpec, state: GlusterState) -> None:
    peer = state.peer_of_host(brick.host)
    if peer is None:
        hint = _("Use the host name that the pool knows, or add the node to the pool first.")
        raise InvalidInput(_("{host} is not a member of the pool.").format(host=brick.host), field="host", hint=hint)
    if peer.state is not PeerState.CONNECTED:
        text = _("Peer {host} is not connected, so no brick can be created on it now.").format(host=brick.host)
        raise InvalidInput(text, field="host", hint=_("Bring the node back online, or use bricks on other nodes."))


def _check_unused(brick: BrickSpec, state: GlusterState) -> None:
    peer = state.peer_of_host(brick.host)
    uuid = peer.uuid if peer else ""
    for volume in state.volumes:
        for other in volume.bricks:
            same_node = other.host_uuid == uuid if other.host_uuid and uuid else other.host == brick.host
            if same_node and _paths_overlap(brick.path, other.path):
                text = _("{brick} overlaps with a brick of volume {volume}.").format(
                    brick=brick.name, volume=volume.name
                )
                raise InvalidInput(text, field="bricks", hint=_("Choose a different directory."))


def _paths_overlap(a: str, b: str) -> bool:
    first = a.rstrip("/") + "/"
    second = b.rstrip("/") + "/"
    return first.startswith(second) or second.startswith(first)


def normalize_spec(spec: VolumeSpec) -> VolumeSpec:
    """Return the spec without trailing slashes in its paths, which is how GlusterFS stores them."""
    bricks = tuple(
        replace(brick, path=brick.path.rstrip("/") if len(brick.path) > 1 else brick.path) for brick in spec.bricks
    )
    return replace(spec, bricks=bricks)
