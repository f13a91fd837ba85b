"""Read the rebalance state directly from each node, without the GlusterFS lock. Call from worker threads.

glusterd keeps a node's last counters in `/var/lib/glusterd/vols/V/node_state.info` (GlusterFS 3.6 to 11). A rebalance
process has "rebalance/V" in its command line.
"""

import re
from collections.abc import Collection
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    rejection_error,
    translate_parse_errors,
    unexpected_output_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.tasks import reports_no_task, task_state
from nasclustergui.subsystems.gluster.model import NodeProgress, TaskKind, TaskState, Volume
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel
from nasclustergui.subsystems.gluster.rebalance.model import (
    NodeRebalance,
    NotMovedFile,
    NotMovedList,
    NotMovedStatus,
    RebalanceSurvey,
    may_have_stale_record,
)

FIND_PROCESS_FUNCTION = load_script("gluster", "rebalance_process.sh")
NODE_STATE_SCRIPT = load_script("gluster", "rebalance_state.sh").with_prelude(FIND_PROCESS_FUNCTION)
TERMINATE_SCRIPT = load_script("gluster", "rebalance_terminate.sh").with_prelude(FIND_PROCESS_FUNCTION)
MAX_FILES_PER_NODE = 50
NOT_MOVED_SCRIPT = load_script("gluster", "not_moved.sh")
MAX_LINES_PER_FILE = 4  # maximum number of log lines about one file

FIX_LAYOUT = "4"  # glusterd's GF_DEFRAG_CMD_START_LAYOUT_FIX
REBALANCE_OPS = ("0", "19")  # GD_OP_NONE (after a stop) and GD_OP_REBALANCE; a brick removal has a different code
LOG_LINE = re.compile(
    r"\[(?P<time>[\d-]+ [\d:]+)[^\]]*\] [A-Z] (?:\[MSGID: \d+\] )?\[[^\]]*\] \S+ (?P<text>.*)", re.DOTALL
)
STATUS_PATTERNS = (
    (re.compile(r"migrate-data failed for (?P<path>/.*?)(?: \[(?P<reason>[^\]]*)\])?\s*$"), NotMovedStatus.FAILED),
    (re.compile(r"fix layout on (?P<path>/.*?) failed(?: \[(?P<reason>[^\]]*)\])?\s*$"), NotMovedStatus.FAILED),
    (
        re.compile(
            r"migrate-data skipped for (?:hardlink )?(?P<path>/.*?)(?: due to (?P<reason>space constraints))?\s*$"
        ),
        NotMovedStatus.SKIPPED,
    ),
    (re.compile(r"File migration skipped for (?P<path>/.*?)\.\s*$"), NotMovedStatus.SKIPPED),
    (
        re.compile(r"Migrate file failed: (?P<path>/.*) lookup failed(?: \[(?P<reason>[^\]]*)\])?\s*$"),
        NotMovedStatus.FAILED,
    ),
    (re.compile(r"(?:Setxattr failed\. )?Dir[: ](?P<path>/.*) (?P<reason>renamed or removed)"), NotMovedStatus.FAILED),
    (
        re.compile(
            r"(?:lookup|Setxattr|Settle hash|gf_defrag_process_dir) failed for(?: directory)?[: ]+(?P<path>/.*?)"
            r"(?: \[(?P<reason>[^\]]*)\])?\s*$"
        ),
        NotMovedStatus.FAILED,
    ),
)
REASON_PATTERNS = (
    re.compile(r"Migrate file failed: ?(?P<path>/.*?): ?(?P<reason>.*)"),
    re.compile(r"Migration skipped for:(?P<path>/.*?): (?P<reason>.*)"),
    re.compile(r"data movement of file \{blocks:\d+ name:\((?P<path>/.*?)\)\} (?P<reason>.*?)(?:Skipping file\.)?\s*$"),
)


def node_state_command(volume: str) -> Command:
    """Return the command that reads a node's rebalance state. See `parse_node_rebalance`."""
    return shell(NODE_STATE_SCRIPT, volume, timeout=10.0)


def parse_node_rebalance(response: GlusterResponse, peer_uuid: str = "") -> NodeRebalance | None:
    """Parse a node's rebalance state. Return None if its glusterd doesn't know the volume. `peer_uuid` is its UUID."""
    text = checked_script_output(response)
    if text.strip() == "unknown":
        return None
    pairs = (line.partition("=") for line in text.splitlines())
    values = {key.strip(): value.strip() for key, sign, value in pairs if sign}
    if "rebalanced-files" not in values:
        raise unexpected_output_error(response, _("the node's counters are missing"))
    with translate_parse_errors(response):
        state, fix_layout = task_state(int(values.get("status", "0")))
        fix_layout = fix_layout or values.get("rebalance_status") == FIX_LAYOUT
        progress = NodeProgress(
            node=response.node,
            host_uuid=peer_uuid,
            files=int(values["rebalanced-files"]),
            bytes=int(values.get("size", "0")),
            lookups=int(values.get("scanned", "0")),
            failures=int(values.get("failures", "0")),
            skipped=int(values.get("skipped", "0")),
            state=state,
            run_time_seconds=float(values.get("run-time") or 0),
        )
        kind = TaskKind.FIX_LAYOUT if fix_layout else TaskKind.REBALANCE
        if values.get("rebalance_op", "0") not in REBALANCE_OPS:
            kind = TaskKind.REMOVE_BRICK
        return NodeRebalance(
            progress=progress,
            kind=None if state is TaskState.NOT_STARTED else kind,
            pid=int(values.get("process", "0")),
            running_seconds=float(values.get("running") or 0),
            logged_at=float(values.get("logged", "0")),
        )


def parse_not_moved(response: GlusterResponse) -> tuple[NotMovedFile, ...]:
    """Parse the rebalance log into the files that were not migrated, each once and in log order."""
    if response.result.status not in (0, 1) or response.result.stderr.strip():
        raise rejection_error(response)
    reasons: dict[str, str] = {}
    files: dict[str, NotMovedFile] = {}
    for match in filter(None, map(LOG_LINE.match, response.result.stdout.splitlines())):
        text = match["text"]
        for pattern in REASON_PATTERNS:
            if file_match := pattern.match(text):
                reasons[file_match["path"]] = file_match["reason"].strip()
        for pattern, status in STATUS_PATTERNS:
            if file_match := pattern.match(text):
                path = file_match["path"].strip()
                reason = file_match.groupdict().get("reason") or ""
                if status is NotMovedStatus.SKIPPED or not reason:  # A failure's error code says more than its step.
                    reason = reasons.get(path, reason)
                files.setdefault(
                    path, NotMovedFile(node=response.node, path=path, status=status, reason=reason, time=match["time"])
                )
    return tuple(files.values())


def volume_nodes(volume: Volume) -> dict[str, str]:
    """Return the profile's nodes that have a brick of the volume, with their peer UUIDs."""
    return {brick.node: brick.host_uuid for brick in volume.bricks if brick.node}


def survey_rebalance(pool: Pool, volume: Volume, job: Job) -> RebalanceSurvey:
    """Read the rebalance state of every node of the volume, without a lock. Raises Cancelled.

    Nodes that can't be queried are listed in `unreachable`.
    """
    command = node_state_command(volume.name)
    peers = volume_nodes(volume)

    def read_node(node: str) -> NodeRebalance | None:
        return pool.query_node(node, command, partial(parse_node_rebalance, peer_uuid=peers[node]), job)

    runs, unreachable = query_in_parallel(peers, read_node)
    return RebalanceSurvey(
        wall_time(),
        {node: _with_corrected_state(run, volume) for node, run in runs.items() if run is not None},
        unreachable,
    )


def _with_corrected_state(run: NodeRebalance, volume: Volume) -> NodeRebalance:
    """Mark a finished run as completed.

    glusterd fails to record the end if the process exited before glusterd had connected to it.
    """
    completed = [task.state for task in volume.tasks] == [TaskState.COMPLETED] and all(
        brick.online for brick in volume.bricks
    )
    if completed and run.progress.state is TaskState.RUNNING and not run.pid:
        return replace(run, progress=replace(run.progress, state=TaskState.COMPLETED))
    return run


def survey_with_stale_check(pool: Pool, volume: Volume, job: Job) -> RebalanceSurvey:
    """Like `survey_rebalance`, but after an abnormal end also ask each glusterd for a stale record, under the lock."""
    survey = survey_rebalance(pool, volume, job)
    return (
        replace(survey, stale_record_nodes=nodes_with_stale_record(pool, volume, job))
        if may_have_stale_record(volume, survey)
        else survey
    )


def nodes_with_stale_record(pool: Pool, volume: Volume, job: Job) -> tuple[str, ...]:
    """Return the nodes whose glusterd has a rebalance that the others don't know of. Takes the lock for each node."""
    command = gluster.volume_rebalance(volume.name, "status")
    nodes = []
    for node in volume_nodes(volume):
        try:
            if pool.client.query_node(node, command, _has_stale_record, job):
                nodes.append(node)
        except NasError:
            continue  # an unreachable node tells us nothing
    return tuple(nodes)


def _has_stale_record(response: GlusterResponse) -> bool:
    """Return whether only the queried glusterd knows of a rebalance: it accepted the request, and the others
    refused.
    """
    if reports_no_task(response):
        return "Pre Validation failed on" in response.result.stdout
    xml_or_raise(response)  # raises if the lock is busy, so that the query is retried
    return False


def read_not_moved(pool: Pool, volume: Volume, job: Job, nodes: Collection[str] | None = None) -> NotMovedList:
    """Read the first files that the last rebalance didn't migrate, by default from every log. Raises Cancelled."""
    command = shell(NOT_MOVED_SCRIPT, volume.name, str(MAX_FILES_PER_NODE * MAX_LINES_PER_FILE), timeout=30.0)

    def read_node(node: str) -> tuple[NotMovedFile, ...]:
        query = command.as_side_effect_free()
        result = pool.nodes[node].run(query, job)
        return parse_not_moved(GlusterResponse(command, result, node))

    by_node, unreachable = query_in_parallel(volume_nodes(volume) if nodes is None else sorted(nodes), read_node)
    files = tuple(file for node_files in by_node.values() for file in node_files[:MAX_FILES_PER_NODE])
    return NotMovedList(
        files, unreachable, tuple(node for node, node_files in by_node.items() if len(node_files) >= MAX_FILES_PER_NODE)
    )
