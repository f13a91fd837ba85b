"""Run `cephfs_client.py`, which mounts a file system on a node for one operation."""

from dataclasses import replace
from typing import Any, NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandTimeout
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.profile import CephProfile
from nasclustergui.core.units import format_duration
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.parse import parse_documents

_START_SECONDS = 4.0  # For starting the script, in addition to its own time limit
_FAILURES_BY_ERRNO = {
    "ENOSPC": FailureKind.NO_SPACE,
    "EDQUOT": FailureKind.QUOTA,
    "EROFS": FailureKind.READ_ONLY,
    # The profile's Ceph user lacks capabilities.
    "EPERM": FailureKind.CANNOT_RUN,
    "EACCES": FailureKind.CANNOT_RUN,
}
_ORDINARY_FAILURES_BY_ERRNO = _FAILURES_BY_ERRNO | {
    "EPERM": FailureKind.PERMISSION,
    "EACCES": FailureKind.PERMISSION,
    "ENOENT": FailureKind.NOT_SET_UP,  # The key or its directory has been deleted.
    "ENOKEY": FailureKind.CANNOT_RUN,
}


class CephFsClient(NamedTuple):
    """A client of one file system. The ID tells it from a deleted one of the same name, whose mount may still hang.

    With `ordinary_key`, it mounts the directory of the round trips with that key, not the root as the profile's user.
    """

    profile: CephProfile
    file_system: str
    file_system_id: int
    ordinary_key: str = ""

    def command(self, operation: str, *arguments: str, time_limit: float) -> Command:
        options = (
            f"--file-system={self.file_system}",
            f"--file-system-id={self.file_system_id}",
            f"--time-limit={time_limit:g}",
            f"--operation={operation}",
            *((f"--ordinary-client={self.ordinary_key}",) if self.ordinary_key else ()),
        )
        command = commands.python_script(self.profile, "cephfs_client.py", *options, *arguments)
        return replace(command, timeout=time_limit + _START_SECONDS)

    def run(self, node: Node, operation: str, *arguments: str, time_limit: float, job: Job) -> Any:
        """Return the operation's result. Raises ProbeFailed, or another NasError if the node fails."""
        try:
            result = node.run(self.command(operation, *arguments, time_limit=time_limit), job)
        except CommandTimeout as error:
            raise _no_response(node, time_limit) from error
        match parse_documents(result.stdout):
            case [*_others, {"result": value}]:
                return value
            case [*_others, {"errno": "ETIMEDOUT"}]:
                raise _no_response(node, time_limit)
            case [*_others, {"errno": str(errno), "detail": str(detail)}]:
                failures = _ORDINARY_FAILURES_BY_ERRNO if self.ordinary_key else _FAILURES_BY_ERRNO
                raise ProbeFailed(failures.get(errno, FailureKind.IO_ERROR), detail)
        text = _("No libcephfs client could be run on {node} with the profile's ceph command.")
        raise ProbeFailed(FailureKind.CANNOT_RUN, text.format(node=node.name))


def _no_response(node: Node, time_limit: float) -> ProbeFailed:
    text = _("The client on {node} got no answer within {time}.")
    return ProbeFailed(FailureKind.NO_RESPONSE, text.format(node=node.name, time=format_duration(time_limit)))
