"""Add the directory of CTDB's socket to the drop-in of release 1.0.0. Debian's CTDB 4.25 cannot start without it."""

from __future__ import annotations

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
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.setup.config import DROP_IN_FILE

_SECTION = "[Service]\n"
_PRINT_IF_PRESENT = '[ ! -e "$1" ] || cat -- "$1"'


def read_socket_directory_needs(state: ShareState, nodes: Nodes, job: Job) -> Iterator[NodeNeed]:
    """Leave alone a CTDB that was set up by hand, and a directory that an administrator has chosen."""
    command = shell(_PRINT_IF_PRESENT, DROP_IN_FILE).as_side_effect_free()
    members = (node.name for node in state.clustered_nodes if not node.error)
    tasks = {name: partial(run_checked, nodes[name], command) for name in members}
    for node, result in gather_or_raise(tasks, job).items():
        old = result.stdout
        if _SECTION not in old or "RuntimeDirectory=" in old:
            continue
        new = old.replace(_SECTION, f"{_SECTION}RuntimeDirectory=ctdb\n", 1)
        title = _("Let systemd create the directory of CTDB's socket")
        yield NodeNeed(
            key=f"share/socket-directory/{node}",
            title=_("Socket directory for CTDB 4.25"),
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=(replace_file_step(node, title, DROP_IN_FILE, new, old=old, reload=DAEMON_RELOAD),),
        )
