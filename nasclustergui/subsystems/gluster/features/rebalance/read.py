"""What the nodes know about a volume's rebalance, each asked itself, without gluster's lock; for worker threads.

`/var/lib/glusterd/vols/V/node_state.info` is where glusterd keeps a node's last counters (GlusterFS 3.6 to 11); the
process of a rebalance has "rebalance/V" in its command line.
"""

from __future__ import annotations

import re
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.commands.answer import Answer, failed, read_xml, reading, unexpected
from nasclustergui.subsystems.gluster.commands.work import not_running, task_state
from nasclustergui.subsystems.gluster.features.pool import Pool, ask_each, output, shell
from nasclustergui.subsystems.gluster.features.rebalance.model import (
    Look,
    NodeRun,
    NotMoved,
    NotMovedList,
    Why,
    may_be_held,
)
from nasclustergui.subsystems.gluster.model import NodeProgress, TaskKind, TaskState, Volume

PROCESS = """process() {
  for file in "/var/lib/glusterd/vols/$1/rebalance"/*.pid; do
    [ -r "$file" ] || continue
    pid=$(cat "$file")
    case "$pid" in ''|*[!0-9]*) continue;; esac
    [ -r "/proc/$pid/cmdline" ] || continue
    tr '\\0' '\\n' < "/proc/$pid/cmdline" | grep -qxF "rebalance/$1" && echo "$pid"
  done
}
"""
LOOK = (
    PROCESS
    + """
state="/var/lib/glusterd/vols/$1/node_state.info"
[ -r "$state" ] || { echo unknown; exit 0; }
cat "$state" || exit 1
log="/var/log/glusterfs/$1-rebalance.log"
[ -s "$log" ] && echo "logged=$(stat -c %Y "$log")"
for pid in $(process "$1"); do echo "process=$pid"; echo "running=$(ps -o etimes= -p "$pid" | tr -d ' ')"; done
exit 0"""
)
END = (
    PROCESS
    + """
for wait in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15; do
  left=$(process "$1")
  [ -n "$left" ] || { echo "It has ended by itself."; exit 0; }
  [ "$(ps -o etimes= -p "$left" | tr -d ' ')" -ge 15 ] && break
  sleep 1
done
kill -TERM $left || exit 1
for wait in 1 2 3 4 5 6 7 8 9 10; do
  sleep 1
  [ -n "$(process "$1")" ] || { echo "Ended."; exit 0; }
done
echo "It does not end: process $left" >&2
exit 1"""
)
MOST = 50  # files per node
TOLD = """log="/var/log/glusterfs/$1-rebalance.log"
[ -r "$log" ] || exit 0
begun=$(grep -naF "Started running" "$log" | tail -n 1 | cut -d: -f1)
tail -n "+${begun:-1}" "$log" | grep -aE \
 "migrate-data (failed|skipped) for|File migration skipped for|Migrat(e|ion) (file )?(failed|skipped)|\
data movement of file|fix layout on" \
 | head -n "$2" """
PER_FILE = 4  # lines of the log about one file, at most

FIX_LAYOUT = "4"  # glusterd's GF_DEFRAG_CMD_START_LAYOUT_FIX
REBALANCE_OPS = ("0", "19")  # GD_OP_NONE (after a stop), GD_OP_REBALANCE; the removal of bricks has another
LINE = re.compile(r"\[(?P<time>[\d-]+ [\d:]+)[^\]]*\] [A-Z] (?:\[MSGID: \d+\] )?\[[^\]]*\] \S+ (?P<text>.*)", re.DOTALL)
VERDICTS = (
    (re.compile(r"migrate-data failed for (?P<path>/.*?)(?: \[(?P<reason>[^\]]*)\])?\s*$"), Why.FAILED),
    (re.compile(r"fix layout on (?P<path>/.*?) failed(?: \[(?P<reason>[^\]]*)\])?\s*$"), Why.FAILED),
    (
        re.compile(
            r"migrate-data skipped for (?:hardlink )?(?P<path>/.*?)(?: due to (?P<reason>space constraints))?\s*$"
        ),
        Why.SKIPPED,
    ),
    (re.compile(r"File migration skipped for (?P<path>/.*?)\.\s*$"), Why.SKIPPED),
)
REASONS = (
    re.compile(r"Migrate file failed: ?(?P<path>/.*?): ?(?P<reason>.*)"),
    re.compile(r"Migration skipped for:(?P<path>/.*?): (?P<reason>.*)"),
    re.compile(r"data movement of file \{blocks:\d+ name:\((?P<path>/.*?)\)\} (?P<reason>.*?)(?:Skipping file\.)?\s*$"),
)


def run_command(volume: str) -> Command:
    """What the node knows of the volume's rebalance. Read by `parse_look`."""
    return shell(LOOK, volume, timeout=10.0)


def parse_look(answer: Answer, peer: str = "") -> NodeRun | None:
    """`peer`: id of the node's peer. None if glusterd there doesn't know the volume."""
    shown = output(answer)
    if shown.strip() == "unknown":
        return None
    pairs = (line.partition("=") for line in shown.splitlines())
    told = {key.strip(): value.strip() for key, sign, value in pairs if sign}
    if "rebalanced-files" not in told:
        raise unexpected(answer, _("the node's counters are missing"))
    with reading(answer):
        state, fix_layout = task_state(int(told.get("status", "0")))
        fix_layout = fix_layout or told.get("rebalance_status") == FIX_LAYOUT
        progress = NodeProgress(
            node=answer.node,
            host_uuid=peer,
            files=int(told["rebalanced-files"]),
            bytes=int(told.get("size", "0")),
            lookups=int(told.get("scanned", "0")),
            failures=int(told.get("failures", "0")),
            skipped=int(told.get("skipped", "0")),
            state=state,
            seconds=float(told.get("run-time") or 0),
        )
        kind = TaskKind.FIX_LAYOUT if fix_layout else TaskKind.REBALANCE
        if told.get("rebalance_op", "0") not in REBALANCE_OPS:
            kind = TaskKind.REMOVE_BRICK
        return NodeRun(
            progress,
            None if state is TaskState.NOT_STARTED else kind,
            int(told.get("process", "0")),
            float(told.get("running") or 0),
            float(told.get("logged", "0")),
        )


def parse_not_moved(answer: Answer) -> tuple[NotMoved, ...]:
    """The files, each once, in the log's order. A log without such lines gives none."""
    if answer.result.status not in (0, 1) or answer.result.stderr.strip():
        raise failed(answer)
    reasons: dict[str, str] = {}
    found: dict[str, NotMoved] = {}
    for match in filter(None, map(LINE.match, answer.result.stdout.splitlines())):
        text = match["text"]
        for pattern in REASONS:
            if told := pattern.match(text):
                reasons[told["path"]] = told["reason"].strip()
        for pattern, why in VERDICTS:
            if told := pattern.match(text):
                path = told["path"].strip()
                reason = reasons.get(path, "") or (told.groupdict().get("reason") or "")
                found.setdefault(path, NotMoved(answer.node, path, why, reason, match["time"]))
    return tuple(found.values())


def nodes_with(volume: Volume) -> dict[str, str]:
    """The profile's nodes that have a brick of the volume, with the ids of their peers."""
    return {brick.node: brick.host_uuid for brick in volume.bricks if brick.node}


def look(pool: Pool, volume: Volume, job: Job) -> Look:
    """What every node of the volume knows of its rebalance. Takes no lock.

    Nodes that cannot be asked are in `silent`. Raises Cancelled.
    """
    command, peers = run_command(volume.name), nodes_with(volume)

    def ask(node: str) -> NodeRun | None:
        return pool.told_by(node, command, partial(parse_look, peer=peers[node]), job)

    found, silent = ask_each(peers, ask)
    return Look(wall_time(), {node: _ended(run, volume) for node, run in found.items() if run is not None}, silent)


def _ended(run: NodeRun, volume: Volume) -> NodeRun:
    """glusterd writes an end down when it loses the process: not where that was gone before it had connected."""
    completed = [task.state for task in volume.tasks] == [TaskState.COMPLETED] and all(b.online for b in volume.bricks)
    if completed and run.progress.state is TaskState.RUNNING and not run.process:
        return replace(run, progress=replace(run.progress, state=TaskState.COMPLETED))
    return run


def look_closely(pool: Pool, volume: Volume, job: Job) -> Look:
    """The same; after a rebalance that ended badly each glusterd is asked whether it holds on to it, under the lock."""
    found = look(pool, volume, job)
    return replace(found, held=held_by(pool, volume, job)) if may_be_held(volume, found) else found


def held_by(pool: Pool, volume: Volume, job: Job) -> tuple[str, ...]:
    """Nodes whose glusterd knows of a rebalance that the others have forgotten. Takes the lock, node by node."""
    command = gluster.volume_rebalance(volume.name, "status")
    found = []
    for node in nodes_with(volume):
        try:
            if pool.client.ask_node(node, command, _holds, job):
                found.append(node)
        except NasError:
            continue  # nothing is concluded from a node that doesn't answer
    return tuple(found)


def _holds(answer: Answer) -> bool:
    """True if the asked node's glusterd knows of a rebalance and all others don't: they refused, it did not."""
    if not_running(answer):
        return "Pre Validation failed on" in answer.result.stdout
    read_xml(answer)  # raises for a lock that is taken, so that it is asked again
    return False


def read_not_moved(pool: Pool, volume: Volume, job: Job) -> NotMovedList:
    """The first files that the last rebalance left where they were, from every node's log. Raises Cancelled."""
    command = shell(TOLD, volume.name, str(MOST * PER_FILE), timeout=30.0)
    found, silent = ask_each(nodes_with(volume), lambda node: pool.told_by(node, command, parse_not_moved, job))
    files = tuple(file for here in found.values() for file in here[:MOST])
    return NotMovedList(files, silent, tuple(node for node, here in found.items() if len(here) >= MOST))
