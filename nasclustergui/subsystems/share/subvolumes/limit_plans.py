"""The part of a plan that sets or lifts the size limit of a subvolume."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.guards import require_mounted_volume
from nasclustergui.subsystems.share.model.failover import FailoverVolume, failover_mount_point
from nasclustergui.subsystems.share.model.share_spec import SizeLimitChange
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.steps import preparation_steps, subvolume_command


def size_limit_change(state: ShareState, volume_name: str, directory: str, size: int) -> SizeLimitChange:
    if not directory or "/" in directory:
        if not size:
            return SizeLimitChange()
        text = _("On a failover volume, only a folder at the top of the volume can have a size limit.")
        raise InvalidInput(text, field="size_limit")
    volume = require_mounted_volume(state, volume_name)
    preparation = preparation_steps(state, volume)
    subvolume = volume.subvolume_of(directory)
    quota = subvolume.quota if subvolume else None
    if size and quota and quota.limit == size and quota.is_enforced:
        return SizeLimitChange(preparation)
    consequences = []
    if size:
        text = _("Deleting files makes room at once. Snapshots take their space from the volume, beyond the limit.")
        consequences.append(Consequence(Severity.INFO, _("Snapshots do not count towards the limit"), text))
        consequences += _quota_start_consequences(volume)
    is_exceeded = bool(size and quota and quota.is_enforced and quota.used >= size)
    if quota and is_exceeded:
        title = _("The share already holds {size}, so nothing more can be saved").format(size=format_size(quota.used))
        consequences.append(Consequence(Severity.WARN, title))
    step = limit_step(volume, directory, size, risk=Risk.CAUTION if is_exceeded else Risk.SAFE)
    return SizeLimitChange((*preparation, step), tuple(consequences))


def prepare_user_limits(state: ShareState, volume_name: str, directory: str) -> SizeLimitChange:
    """Every node needs the program for snapshots, since its first version would leave the home folders out."""
    if not directory or "/" in directory:
        text = _("On a failover volume, only a folder at the top of the volume can have a size limit.")
        raise InvalidInput(text, field="user_limit")
    volume = require_mounted_volume(state, volume_name)
    text = _(
        "Snapshots and backups include them, one after the other, and so take longer with every user. "
        "Files cannot be imported while the share has this limit."
    )
    subvolumes = Consequence(Severity.INFO, _("Each home folder is a btrfs subvolume"), text)
    return SizeLimitChange(preparation_steps(state, volume), (subvolumes, *_quota_start_consequences(volume)))


def _quota_start_consequences(volume: FailoverVolume) -> Iterator[Consequence]:
    top = volume.subvolume_of("")
    if top and top.quota is None:
        text = _("btrfs first counts all files of the volume. Until then, limits are not enforced.")
        yield Consequence(Severity.INFO, _("Turns on quotas on {volume}").format(volume=volume.name), text)


def limit_step(volume: FailoverVolume, subvolume: str, size: int, *, risk: Risk = Risk.SAFE) -> Step:
    path = f"{failover_mount_point(volume.name)}/{subvolume}"
    title = _("Limit {path} to {size}") if size else _("Remove the size limit of {path}")
    expected = _("{path} has a limit of {size}") if size else _("{path} has no limit")
    command = subvolume_command("limit", volume.name, subvolume, str(size))
    step = Step(title.format(path=path, size=format_size(size)), volume.holder, command, driver="nodes", risk=risk)
    check = subvolume_command("has-limit", volume.name, subvolume, str(size))
    return step.with_postconditions(command_succeeds(expected.format(path=path, size=format_size(size)), check))
