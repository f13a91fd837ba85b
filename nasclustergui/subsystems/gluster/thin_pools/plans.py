"""The plan that grows a thin pool."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.units import format_size, parse_size
from nasclustergui.machines.block_devices.commands import add_to_volume_group
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_contents, describe_device
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.plans.steps import DRIVER
from nasclustergui.subsystems.gluster.thin_pools.health import repair_advice
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPoolMode, ThinPoolSpace

MAX_METADATA_BYTES = 15 << 30  # just below the kernel's limit
DOUBLE_METADATA_PERCENT = 50
METADATA_COPIES = 2  # LVM keeps a spare of the same size for repairs.
_HEADER_ALLOWANCE = 32 << 20  # for LVM's header on a new disk, which grows with the stripes of a RAID
_LVM_TIMEOUT = 600.0
_IS_AT_LEAST = 'size=$(lvm lvs --noheadings --nosuffix --units b -o "$2" "$1") && [ $size -ge "$3" ]'


def parse_pool_size(text: str) -> int | None:
    """Parse a size such as "2T". Returns None for "". Raises InvalidInput."""
    try:
        return parse_size(text) if text.strip() else None
    except ValueError as error:
        raise InvalidInput(_("Enter a size such as 500G or 2T."), field="size") from error


@rebuildable_from_fresh_state
def plan_grow_pool(
    space: ThinPoolSpace, survey: DiskSurvey, cluster: str, *, disk: str = "", size: int | None = None
) -> Plan:
    """Plan to grow the pool to `size` bytes, or as far as possible. `disk` is a blank disk to add to its group."""
    pool = space.pool
    if pool.mode is ThinPoolMode.NEEDS_REPAIR:
        raise InvalidInput(_("Thin pool {pool} needs repair").format(pool=pool.label), hint=repair_advice(pool))
    if size is not None and size <= space.data_size and not _lacks_metadata_space(space):
        text = _("{pool} already has {size}, and cannot shrink.")
        raise AlreadyInEffect(text.format(pool=pool.label, size=format_size(space.data_size)), field="size")
    device = _require_blank(survey, disk) if disk else None
    if device:
        _require_same_sector_size(space, device)
    available = space.unused + (max(device.size - _HEADER_ALLOWANCE, 0) if device else 0)
    data_size, metadata_size = _new_sizes(space, available, size)
    steps = list(_group_steps(space, device))
    if metadata_size > space.metadata_size:
        title = _("Grow the pool's metadata to {size}")
        steps.append(_extend_step(space, title, metadata_size, option="--poolmetadatasize", column="lv_metadata_size"))
    if data_size > space.data_size:
        steps.append(_extend_step(space, _("Grow the pool to {size}"), data_size, option="--size", column="lv_size"))
    return Plan(
        title=_("Grow thin pool {pool}").format(pool=pool.label),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(_consequences(device)),
        undo_text=_("A thin pool cannot shrink."),
        confirmation_name=pool.node,
        locked_resources=(resource_path("node", pool.node, "mounts"),),
        cancel_effect_text=_(
            "If you cancel, completed steps are kept. Grow the pool again, without the disk if it was added."
        ),
        icon="hard-drive",
    )


def _require_blank(survey: DiskSurvey, name: str) -> SurveyedDevice:
    device = survey.require_device(name)
    if device.state is not DeviceState.BLANK:
        text = _("{disk} on {node} is not blank: {contents}.")
        raise InvalidInput(
            text.format(disk=device.path, node=survey.node, contents=describe_contents(device)), field="device"
        )
    return device


def _require_same_sector_size(space: ThinPoolSpace, device: SurveyedDevice) -> None:
    size = space.sector_sizes.get(device.path)
    if size and space.group_sector_size and size != space.group_sector_size:
        text = _("{disk} has sectors of {size} bytes, but the disks of {pool} have sectors of {other} bytes.")
        raise InvalidInput(
            text.format(disk=device.path, size=size, pool=space.pool.label, other=space.group_sector_size),
            hint=_("LVM cannot combine them. Choose a disk with the same logical sector size."),
            field="device",
        )


def _lacks_metadata_space(space: ThinPoolSpace) -> bool:
    return (space.pool.metadata_percent or 0) >= DOUBLE_METADATA_PERCENT and space.metadata_size < MAX_METADATA_BYTES


def _new_sizes(space: ThinPoolSpace, available: int, size: int | None) -> tuple[int, int]:
    """Return the sizes of data and metadata. The metadata comes first: a pool needs repair once that is full."""
    extent = space.extent_size
    available -= available % extent
    wanted_metadata = space.metadata_size * (size or space.data_size + available) // space.data_size
    if _lacks_metadata_space(space):
        wanted_metadata = max(wanted_metadata, 2 * space.metadata_size)
    wanted_metadata = min(wanted_metadata, MAX_METADATA_BYTES, space.metadata_size + available // METADATA_COPIES)
    metadata_size = max(wanted_metadata - wanted_metadata % extent, space.metadata_size)
    largest = space.data_size + available - METADATA_COPIES * (metadata_size - space.metadata_size)
    # By default, the group keeps enough to double the metadata later.
    wanted_data = largest - METADATA_COPIES * metadata_size if size is None else size + -size % extent
    data_size = max(wanted_data, space.data_size)
    if data_size > largest or (data_size, metadata_size) == (space.data_size, space.metadata_size):
        text = _("The volume group of {pool} has only {size} free.").format(
            pool=space.pool.label, size=format_size(available)
        )
        raise InvalidInput(text, hint=_("Add a blank disk, enlarge its disk, or delete snapshots."), field="size")
    return data_size, metadata_size


def _group_steps(space: ThinPoolSpace, device: SurveyedDevice | None) -> Iterator[Step]:
    node = space.pool.node
    for path in space.enlarged_disks:
        command = Command(("lvm", "pvresize", path), timeout=_LVM_TIMEOUT)
        yield Step(_("Use the new space of {disk}").format(disk=path), node, command, DRIVER)
    if device is None:
        return
    group = space.pool.name.partition("/")[0]
    is_member = command_succeeds(
        _("{disk} belongs to volume group {group}").format(disk=device.path, group=group),
        Command(("lvm", "pvs", "--noheadings", "-o", "vg_name", device.path)),
        expected_output=group,
    )
    yield Step(
        _("Add {disk} to volume group {group}").format(disk=device.path, group=group),
        node,
        add_to_volume_group(device, group),
        DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Checks the disk again first"),
        postconditions=(is_member,),
    )


def _extend_step(space: ThinPoolSpace, title: str, size: int, *, option: str, column: str) -> Step:
    name = space.pool.name
    return Step(
        title.format(size=format_size(size)),
        space.pool.node,
        Command(("lvm", "lvextend", option, f"{size}b", name), timeout=_LVM_TIMEOUT),
        DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Cannot be undone"),
        postconditions=(command_succeeds(_("LVM reports the new size"), shell(_IS_AT_LEAST, name, column, str(size))),),
    )


def _consequences(device: SurveyedDevice | None) -> Iterator[Consequence]:
    if device is not None:
        yield Consequence(
            Severity.WARN, _("The pool's bricks also fail if the added disk fails"), describe_device(device)
        )
    text = _(
        "The bricks keep running and keep their size. The other pools of the volume usually fill at the same rate."
    )
    yield Consequence(Severity.INFO, _("Snapshots get more space in this pool"), text)
