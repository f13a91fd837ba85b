"""What every CTDB member must have for limits per user."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.programs.catalog import USER_LIMITS
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.home_folders.steps import TIMER, installation_steps
from nasclustergui.subsystems.share.model.state import ShareState

_PRINT_MISSING = """[ -e "$1" ] && systemctl -q is-enabled "$2" && systemctl -q is-active "$2" || echo @missing
echo @end"""


def read_user_limit_needs(state: ShareState, nodes: Nodes, job: Job) -> Iterator[NodeNeed]:
    def is_missing(node: str, job: Job) -> bool:
        return "missing" in run_tagged_script(nodes[node], job, _PRINT_MISSING, USER_LIMITS.main_file, TIMER)

    tasks = {node.name: partial(is_missing, node.name) for node in state.clustered_nodes if not node.error}
    if not tasks or not any(map(user_limit, state.shares)):
        return
    for node, lacks_program in gather_or_raise(tasks, job).items():
        if lacks_program:
            yield NodeNeed(
                key=f"share/user-limits/{node}",
                title=USER_LIMITS.label,
                node=node,
                cause=NeedCause.NEW_NODE,
                steps=installation_steps([node]),
            )
