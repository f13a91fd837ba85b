"""Debian's `[homes]` section, which shows each user a share of their name that cannot be opened."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.model.state import ShareState

_SMB_CONF = "/etc/samba/smb.conf"
# As `testparm` prints it, in lower case
_STOCK_PARAMETERS = {
    "browseable": "no",
    "comment": "home directories",
    "create mask": "0700",
    "directory mask": "0700",
    "valid users": "%s",
}


def nodes_with_stock_homes(state: ShareState) -> Iterator[str]:
    clustered = {node.name for node in state.clustered_nodes if not node.error}
    for share in state.shares:
        parameters = {name: value.lower() for name, value in share.parameters.items()}
        if share.is_local_homes and not share.in_registry and parameters == _STOCK_PARAMETERS:
            yield from (node for node in share.nodes if node in clustered and node not in share.differing_nodes)


def stock_homes_step(node: str) -> Step:
    """Return the step that comments the section out. It leaves one alone that somebody has changed."""

    def command(action: str) -> Command:
        return shell(with_replace_file(load_script("share", "stock_homes.sh")), action, _SMB_CONF)

    return Step(
        title=_("Comment out Debian's unchanged [homes] section"),
        node=node,
        command=command("remove"),
        driver="nodes",
        undo_command=command("restore"),
        undo_text=_("Can be undone"),
        postconditions=(command_succeeds(_("smb.conf has no unchanged [homes] section"), command("check")),),
    )
