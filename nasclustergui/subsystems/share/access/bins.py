"""The steps that keep users from reading, in their recycle bins, the files of folders that were closed to them."""

import json
import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.share.config.recycle_bins import has_flat_bins, has_own_bins
from nasclustergui.subsystems.share.model.permissions import Permissions
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.acl_storage import storage_nodes


def folder_bin_steps(state: ShareState, share: SmbShare, folder: Permissions) -> Iterator[Step]:
    """Yield what follows a change of the folder's permissions. `folder` has the earlier ones."""
    directory = posixpath.join(share.directory, folder.path).rstrip("/")
    path = posixpath.join(share.path, folder.path).rstrip("/")
    shares = (other for other in state.shares if other.volume == share.volume and other.overlaps(directory))
    return _steps(state, shares, {"folder": path, "before": to_json_data(folder.posix_acls.get(path))})


def membership_bin_steps(
    state: ShareState, *, losing: Collection[str], gaining: Collection[str] = ()
) -> Iterator[Step]:
    """Yield what follows a change of these users' groups."""
    users = sorted({*losing, *gaining})
    return _steps(state, state.shares if users else (), {"users": users, "losing": sorted(losing)})


def share_bin_steps(state: ShareState, share: SmbShare) -> Iterator[Step]:
    """Yield what follows if any of the share's folders may have been closed to anybody."""
    return _steps(state, [share], {})


def _steps(state: ShareState, shares: Iterable[SmbShare], change: Mapping[str, object]) -> Iterator[Step]:
    by_node = defaultdict(list)
    for share in shares:
        if has_own_bins(share) and not share.has_user_directories:
            with suppress(InvalidInput):  # A volume that is down must not keep anybody in a group.
                by_node[storage_nodes(state, share)[0].name].append(_describe(share))
    for node, described in by_node.items():
        script = bundled_script("share", "withhold_bins.py")
        yield Step(
            title=_("Withhold the files of closed folders in the recycle bins"),
            node=node,
            command=Command(
                ("python3", "-ISXutf8", "-c", script, json.dumps(described), json.dumps(change)), timeout=None
            ),
            driver="nodes",
            undo_command=Command(("true",)),  # So that the rest of the plan can be undone
            undo_title=_("Leave the recycle bins as they are"),
            unverified_reason=_("The command fails if it cannot close a folder."),
        )


def _describe(share: SmbShare) -> dict[str, object]:
    return {"path": share.path, "forced_group": share.parameter_value("force group"), "is_flat": has_flat_bins(share)}
