"""Fake nodes that answer gluster commands from a script and record what was run."""

import threading
from collections.abc import Callable, Iterator
from pathlib import Path

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from tests.recorded.folder import recording

FOLDER = Path(__file__).parent / "gluster"

Reply = Result | Exception
Script = Callable[[str, tuple[str, ...]], Reply]


def recorded(name: str) -> Result:
    """Return the result stored in a recording."""
    return recording(FOLDER, name).result


def answer(name: str) -> GlusterResponse:
    """Return a recording as a response for the parsers."""
    found = recording(FOLDER, name)
    return GlusterResponse(found.command, found.result, found.node)


def make_response(line: str, stdout: str = "", status: int = 0, stderr: str = "") -> GlusterResponse:
    """Return a made-up response. `line` is the command without irrelevant options."""
    words = tuple(line.split())
    return GlusterResponse(Command(words), Result(status, stdout, stderr), "node1")


def xml(body: str = "", ret: int = 0, errno: int = 0, text: str = "") -> str:
    """Return a cliOutput document."""
    return (
        '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n<cliOutput>\n'
        f"<opRet>{ret}</opRet><opErrno>{errno}</opErrno><opErrstr>{text}</opErrstr>{body}</cliOutput>\n"
    )


def ok(body: str = "") -> Result:
    """Return a successful result."""
    return Result(0, xml(body))


def refused(text: str, errno: int = 30800) -> Result:
    """Return a rejection, which has exit status 0 in GlusterFS."""
    return Result(0, xml(ret=-1, errno=errno, text=text))


TIMED_OUT = Result(1, "Error : Request timed out\n")
DOWN = Result(1, "Connection failed. Please check if gluster daemon is operational.\n")
BUSY = refused("Another transaction is in progress for data. Please try again after some time.", 30802)


class FakeNode:
    """One node of `FakeNodes`."""

    def __init__(self, name: str, pool: FakeNodes) -> None:
        self.name = name
        self.host = f"10.0.0.{name[-1]}"
        self._pool = pool

    def run(self, command: Command, job: Job | None = None) -> Result:
        """Return the script's reply."""
        if job is not None:
            job.raise_if_cancelled()
        return self._pool.reply(self.name, command)


class FakeNodes:
    """Implements `remote.node.Nodes`. `ran` lists each (node, arguments after the gluster options) in order."""

    def __init__(self, script: Script, names: tuple[str, ...] = ("node1", "node2", "node3")) -> None:
        self.script = script
        self.ran: list[tuple[str, tuple[str, ...]]] = []
        self.at_once = 0  # the largest number of concurrent locking commands
        self._locked = 0
        self._guard = threading.Lock()
        self._nodes = {name: FakeNode(name, self) for name in names}

    def reply(self, node: str, command: Command) -> Result:
        """Return the script's reply, or raise it if it is an exception."""
        words = GlusterResponse(command, Result(0, "")).command_arguments
        with self._guard:
            self.ran.append((node, words))
            self._locked += bool(command.lock_name)
            self.at_once = max(self.at_once, self._locked)
        try:
            reply = self.script(node, words)
        finally:
            with self._guard:
                self._locked -= bool(command.lock_name)
        if isinstance(reply, Exception):
            raise reply
        return reply

    def __getitem__(self, name: str) -> FakeNode:
        return self._nodes[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self._nodes)

    def __len__(self) -> int:
        return len(self._nodes)

    def online_names(self) -> tuple[str, ...]:
        """Return all nodes in order."""
        return tuple(self._nodes)

    def commands(self, *words: str) -> list[tuple[str, tuple[str, ...]]]:
        """Return the commands run so far that start with these words."""
        return [(node, ran) for node, ran in self.ran if ran[: len(words)] == words]
