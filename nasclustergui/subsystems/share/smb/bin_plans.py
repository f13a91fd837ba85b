"""Plan to empty the recycle bins of a share."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.bin_cleaner import can_reach_bins, empty_bins_command
from nasclustergui.subsystems.share.size_limits.usage import bin_size_text, observed_usage
from nasclustergui.subsystems.share.storage.acl_storage import storage_nodes


@rebuildable_from_fresh_state
def plan_empty_recycle_bins(state: ShareState, name: str, cluster: str) -> Plan:
    """The bins may also be left from a time when the share had them turned on. Raises InvalidInput or NotFound."""
    share = state.require_share(name)
    if not can_reach_bins(share):
        raise InvalidInput(_("Only the recycle bins that the application sets up on a mounted volume can be emptied."))
    title = _("Empty the recycle bins of share {name}").format(name=share.name)
    node = storage_nodes(state, share)[0]
    mount = node.mount_of(share.path)
    assert mount is not None
    step = Step(
        title=title,
        node=node.name,
        command=empty_bins_command(share, mount.path),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
        unverified_reason=_("Users can delete further files at any time. The command fails if it cannot delete one."),
    )
    usage = observed_usage(state, share)
    text = join_sentences(
        bin_size_text(usage) if usage and usage.recycled is not None else "",
        _("This applies to all folders named .recycle-… at the top of the share."),
        _("Folders of other owners that were moved into a bin are kept."),
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=(Consequence(Severity.WARN, _("The deleted files of all users are gone for good"), text),),
        undo_text=_("Cannot be undone"),
        confirmation_name=share.name,
        locked_resources=("share/smb",),
        icon="trash-2",
    )
