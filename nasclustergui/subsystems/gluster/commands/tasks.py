"""Parsers for `rebalance … status|stop` and `remove-brick … status|stop`: the migration progress on each node."""

import re

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors, xml_or_raise
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    integer_or,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.model import NodeProgress, Task, TaskKind, TaskState

# glusterd's gf_defrag_status. Codes 5 to 8 are the fix-layout equivalents of 1 to 4.
STATES = (TaskState.NOT_STARTED, TaskState.RUNNING, TaskState.STOPPED, TaskState.COMPLETED, TaskState.FAILED)
FIX_LAYOUT_STATES = (TaskState.RUNNING, TaskState.STOPPED, TaskState.COMPLETED, TaskState.FAILED)
RESET_CODES = (9, 10)  # GlusterFS 11 has discarded the last result because of replace-brick or reset-brick
NOT_RUNNING = re.compile(r"(?:Rebalance|remove-brick) not started for volume|needs to be started to perform rebalance")


def task_state(code: int, status_text: str = "") -> tuple[TaskState, bool]:
    """Return the state for a status code, and whether it is a fix-layout. Raises ValueError for an unknown code."""
    if 0 <= code < 5:
        return STATES[code], False
    if 5 <= code < 9:
        return FIX_LAYOUT_STATES[code - 5], True
    if code in RESET_CODES:
        return TaskState.NOT_STARTED, False
    raise ValueError(_("unknown task status {code} “{status}”").format(code=code, status=status_text))


def parse_rebalance(response: GlusterResponse) -> Task:
    """Parse `rebalance VOLUME status`, or the final counters of `rebalance VOLUME stop`."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return _parse_task(root, "volRebalance", TaskKind.REBALANCE)


def parse_remove_brick(response: GlusterResponse) -> Task:
    """Parse `remove-brick VOLUME BRICK… status|stop`. The response does not name the bricks."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return _parse_task(root, "volRemoveBrick", TaskKind.REMOVE_BRICK)


def reports_no_task(response: GlusterResponse) -> bool:
    """Return whether the command was rejected because no task is running, as after a stop or a node restart."""
    return bool(NOT_RUNNING.search(response.result.stdout))


def _parse_task(root: Element, tag: str, kind: TaskKind) -> Task:
    element = next(find_all(root, tag))
    nodes = tuple(_parse_progress(node) for node in element.findall("node"))
    state, fix_layout = _overall_state(element, nodes)
    return Task(TaskKind.FIX_LAYOUT if fix_layout else kind, state, optional_text(element, "task-id"), nodes)


def _overall_state(element: Element, nodes: tuple[NodeProgress, ...]) -> tuple[TaskState, bool]:
    """Return the aggregate state, corrected if it says completed while a node is still running or has failed."""
    aggregate = element.find("aggregate")
    if aggregate is None:
        raise ValueError(_("<{parent}> has no <{name}>").format(parent=element.tag, name="aggregate"))
    state, fix_layout = task_state(required_integer(aggregate, "status"), optional_text(aggregate, "statusStr"))
    states = {node.state for node in nodes}
    if state is TaskState.COMPLETED and TaskState.RUNNING in states:
        state = TaskState.RUNNING
    elif state is TaskState.COMPLETED and TaskState.FAILED in states:
        state = TaskState.FAILED
    return state, fix_layout


def _parse_progress(node: Element) -> NodeProgress:
    return NodeProgress(
        node=required_text(node, "nodeName"),
        host_uuid=optional_text(node, "id"),
        files=integer_or(node, "files", 0),
        bytes=integer_or(node, "size", 0),
        lookups=integer_or(node, "lookups", 0),
        failures=integer_or(node, "failures", 0),
        skipped=integer_or(node, "skipped", 0),
        state=task_state(required_integer(node, "status"), optional_text(node, "statusStr"))[0],
        run_time_seconds=float(optional_text(node, "runtime", "0") or "0"),
    )
