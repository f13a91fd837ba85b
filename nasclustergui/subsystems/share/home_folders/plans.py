"""The part of a plan that sets or lifts the limit per user."""

from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.home_folders.consequences import user_limit_consequences
from nasclustergui.subsystems.share.home_folders.steps import apply_step, installation_steps
from nasclustergui.subsystems.share.home_folders.usage import has_unenforced_homes, homes_in
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_of


class UserLimitChange(NamedTuple):
    """`preparation` comes before the share is stored, and `application` after it."""

    preparation: tuple[Step, ...] = ()
    application: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    locked_resources: tuple[str, ...] = ()


def user_limit_change(
    state: ShareState, before: SmbShare | None, share: SmbShare, quotas: VolumeQuotas | None
) -> UserLimitChange:
    """Plan to give the home folders the limit that `share` states. A failover volume needs no `quotas`.

    A limit is always lifted again, since the folders of a share without one are not read.
    """
    size = user_limit(share)
    if not share.volume or share.uses_libgfapi or "%" in share.path:
        raise InvalidInput(_("A size limit needs a fixed directory on a mounted volume."), field="user_limit")
    had_limit = before is not None and bool(user_limit(before)) and before.path == share.path
    is_complete = had_limit and homes_in(state, share) is not None and not has_unenforced_homes(state, share)
    if before and is_complete and user_limit(before) == size:
        return UserLimitChange()
    node = storage_of(state, share).maintaining_node()
    members = [member.name for member in require_all_members(state)] if size and not had_limit else [node]
    volume = storage_of(state, share).prepare_user_limits(share.directory, quotas) if size else None
    has_subvolumes = share.share_volume.supports(VolumeFeature.SUBVOLUMES)
    converts = has_subvolumes and before is not None and not (size and is_complete)
    return UserLimitChange(
        preparation=(*(volume.steps if volume else ()), *installation_steps(members)),
        application=(apply_step(node, share, risk=Risk.CAUTION if converts else Risk.SAFE),),
        consequences=(
            *user_limit_consequences(state, share, converts=converts),
            *(volume.consequences if volume else ()),
        ),
        locked_resources=volume.locked_resources if volume else (),
    )
