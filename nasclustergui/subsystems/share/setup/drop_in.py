"""Add to CTDB's drop-in what earlier releases did not write."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import DAEMON_RELOAD
from nasclustergui.remote.node import Nodes, run_checked
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.config import DROP_IN_FILE, LOG_FILTER, SOCKET_DIRECTORY

_SECTION = "[Service]\n"
_PRINT_IF_PRESENT = '[ ! -e "$1" ] || cat -- "$1"'


def read_drop_in_needs(state: ShareState, nodes: Nodes, job: Job) -> Iterator[NodeNeed]:
    """Leave alone a CTDB that was set up by hand, and the values that an administrator has chosen."""
    command = shell(_PRINT_IF_PRESENT, DROP_IN_FILE).as_side_effect_free()
    members = (node.name for node in state.clustered_nodes if not node.error)
    tasks = {name: partial(run_checked, nodes[name], command) for name in members}
    for node, result in gather_or_raise(tasks, job).items():
        old = result.stdout
        missing = [line for line in (SOCKET_DIRECTORY, LOG_FILTER) if f"{line.partition('=')[0]}=" not in old]
        if _SECTION not in old or not missing:
            continue
        if SOCKET_DIRECTORY in missing:  # Debian's CTDB 4.25 cannot start without it.
            key = "socket-directory"
            title = _("Socket directory for CTDB 4.25")
            step_title = _("Let systemd create the directory of CTDB's socket")
        else:
            key = "ctdb-log"
            title = _("Filter for CTDB's log")
            step_title = _("Keep CTDB's notices about each reading out of the journal")
        new = old.replace(_SECTION, _SECTION + "".join(f"{line}\n" for line in missing), 1)
        yield NodeNeed(
            key=f"share/{key}/{node}",
            title=title,
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=(replace_file_step(node, step_title, DROP_IN_FILE, new, old=old, reload=DAEMON_RELOAD),),
        )
