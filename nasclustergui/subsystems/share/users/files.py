"""What becomes of the files of a deleted user."""

from collections.abc import Iterator

from nasclustergui.core.access.changes import widening_consequence
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.internal_names import SNAPSHOTS
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.home_folders.transfer import limit_removal_steps, require_room
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.storage.acl_storage import share_storage, storage_nodes


def transfer_steps(state: ShareState, user: str, new_owner: str) -> Iterator[Step]:
    script = load_script("share", "transfer_files.sh")
    for share in state.shares:
        if not _can_transfer(state, share):
            continue
        require_room(state, share, user, new_owner)
        node = storage_nodes(state, share)[0]
        prefix = "" if share.has_user_directories else ".recycle-"
        arguments = (share_storage(node, share).mount, share.path, user, new_owner, prefix, SNAPSHOTS)
        title = _("Give the files of {user} in {share} to {owner}")
        yield Step(
            title=title.format(user=user, share=share.name, owner=new_owner),
            node=node.name,
            command=shell(script, *arguments, timeout=None),
            driver=DRIVER,
            risk=Risk.DESTRUCTIVE,
            undo_text=_("Cannot be undone"),
            unverified_reason=_("The shares are not searched a second time. chown fails if it cannot change a file."),
        )
        yield _handover_record_step(node.name, share, user, new_owner)
        yield from limit_removal_steps(state, share, node.name, user, new_owner)


def _handover_record_step(node: str, share: SmbShare, user: str, new_owner: str) -> Step:
    program = ("python3", "-I", "-c", bundled_script("share", "record_handover.py"))
    return Step(
        title=_("Note the new owner in {share}, for files that are restored later").format(share=share.name),
        node=node,
        command=Command((*program, share.path, user, new_owner), timeout=90.0),
        driver=DRIVER,
        unverified_reason=_("The command fails if it cannot write the note."),
    )


def file_consequences(state: ShareState, user: str, new_owner: str) -> Iterator[Consequence]:
    if not new_owner:
        text = _("The UID stays reserved. A new user of the same name gets the files only as the same person.")
        yield Consequence(Severity.INFO, _("The Unix user and its files are kept"), text)
        return
    text = _(
        "{owner} becomes the owner of the files of {user}, whose home directories and recycle bins move into those of "
        "{owner}. ACL entries that name {user} are kept."
    )
    yield widening_consequence([new_owner], text.format(user=user, owner=new_owner))
    if skipped := [share.name for share in state.shares if share.is_cluster_wide and not _can_transfer(state, share)]:
        title = _("The files in these shares keep their owner: {shares}").format(shares=summarize_names(skipped))
        yield Consequence(Severity.WARN, title, _("They have Windows ACLs, or no fixed path on a mounted volume."))


def _can_transfer(state: ShareState, share: SmbShare) -> bool:
    """Samba ignores a stored Windows ACL once the file has another owner."""
    if not share.volume or share.uses_libgfapi or "%" in share.path:
        return False
    overlapping = (other for other in state.shares if other.volume == share.volume and other.overlaps(share.directory))
    return not any("acl" in module for other in overlapping for module in other.vfs_modules)
