"""Parsers for `volume status`: running processes, brick usage and background tasks."""

import re
from dataclasses import dataclass

from nasclustergui.subsystems.gluster.commands.document import Element
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    rejection_error,
    translate_parse_errors,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.tasks import RESET_CODES, task_state
from nasclustergui.subsystems.gluster.commands.values import (
    find_all,
    optional_integer,
    optional_text,
    required_integer,
    required_text,
)
from nasclustergui.subsystems.gluster.model import Brick, Task, TaskKind

SELF_HEAL_DAEMON = "Self-heal Daemon"


@dataclass(frozen=True)
class VolumeDaemon:
    """A helper process of a volume.

    Attributes:
        kind: "Self-heal Daemon", "Quota Daemon" and so on.
        host: Its node's host name, "localhost" or UUID.
        online: None if the response does not say.
    """

    kind: str
    host: str
    host_uuid: str
    online: bool | None


@dataclass(frozen=True)
class StatusReport:
    """The `volume status` of one volume. It omits the bricks and daemons of disconnected peers."""

    volume: str
    bricks: tuple[Brick, ...] = ()
    daemons: tuple[VolumeDaemon, ...] = ()
    tasks: tuple[Task, ...] = ()


@dataclass(frozen=True)
class BrickProcesses:
    """The brick paths on the command lines of a node's processes, and whether any of them multiplexes bricks."""

    paths: frozenset[str] = frozenset()
    multiplexed: bool = False

    @classmethod
    def from_command_lines(cls, text: str) -> BrickProcesses:
        return cls(paths=frozenset(re.findall(r" --brick-name (/\S*)", text)), multiplexed=" --brick-mux" in text)

    def is_running(self, path: str) -> bool | None:
        """Return whether the brick is running, or None if unknown: a multiplexed process names only its first brick."""
        if path in self.paths:
            return True
        return None if self.multiplexed else False


def parse_status(response: GlusterResponse) -> tuple[StatusReport, ...]:
    """Parse `volume status [VOLUME|all] [detail|tasks|shd|clients|mem|…]` into one report per started volume."""
    root = xml_or_raise(response)
    with translate_parse_errors(response):
        return tuple(_parse_report(element) for element in find_all(root, "volStatus/volumes/volume"))


def parse_brick_processes(response: GlusterResponse) -> BrickProcesses:
    """Parse the output of `brick_processes`. `ps` exits with 1 if there are none."""
    if response.result.status not in (0, 1) or response.result.stderr.strip():
        raise rejection_error(response)
    return BrickProcesses.from_command_lines(response.result.stdout)


def _parse_report(element: Element) -> StatusReport:
    nodes = element.findall("node")
    bricks = tuple(_parse_brick(node) for node in nodes if required_text(node, "path").startswith("/"))
    daemons = tuple(_parse_daemon(node) for node in nodes if not required_text(node, "path").startswith("/"))
    tasks = tuple(task for task in map(_parse_task, element.findall("tasks/task")) if task)
    return StatusReport(required_text(element, "volName"), bricks, daemons, tasks)


def _parse_brick(node: Element) -> Brick:
    return Brick(
        host=required_text(node, "hostname"),
        path=required_text(node, "path"),
        host_uuid=optional_text(node, "peerid"),
        online=required_integer(node, "status") == 1,
        port=optional_integer(node, "port"),
        pid=optional_integer(node, "pid"),
        size=optional_integer(node, "sizeTotal"),
        free=optional_integer(node, "sizeFree"),
        filesystem=optional_text(node, "fsName"),
        device=optional_text(node, "device"),
        inodes=optional_integer(node, "inodesTotal"),
        inodes_free=optional_integer(node, "inodesFree"),
    )


def _parse_daemon(node: Element) -> VolumeDaemon:
    status = optional_integer(node, "status")
    online = None if status is None else status == 1
    return VolumeDaemon(
        required_text(node, "hostname"), required_text(node, "path"), optional_text(node, "peerid"), online
    )


def _parse_task(element: Element) -> Task | None:
    """Parse a task. Return None for a discarded rebalance or an unsupported kind, such as tiering."""
    kind = required_text(element, "type").casefold()
    code = required_integer(element, "status")
    state, fix_layout = task_state(code, optional_text(element, "statusStr"))
    bricks = tuple((brick.text or "").strip() for brick in element.findall("params/brick"))
    if kind == "rebalance" and code not in RESET_CODES:
        return Task(TaskKind.FIX_LAYOUT if fix_layout else TaskKind.REBALANCE, state, optional_text(element, "id"))
    if kind == "remove brick":
        return Task(TaskKind.REMOVE_BRICK, state, optional_text(element, "id"), bricks=bricks)
    return None
