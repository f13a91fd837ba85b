"""Keep Samba's module `recycle` from deleting a file that it has failed to move to the bin.

The module creates the bin's folders and renames the file, both by paths from the top of the share. If either fails,
it unlinks the file. So an unlink that follows such an attempt is the one to prevent, whatever the share's filters are.
"""

from __future__ import annotations

import errno
import os
import pickle
import signal
import sys
import syslog
import threading
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.commands import run_command

from nascluster_bins import caller
from nascluster_bins.model import BIN_PREFIX, FOLDER_MODE, DeletedFile, UserBin
from nascluster_bins.seccomp import AT_FDCWD, CallPattern, SystemCall, answer, receive_calls
from nascluster_bins.streams import STREAM_PREFIX, RemovedStreams, put_back_streams

GUARDED_CALLS = (
    CallPattern("mkdirat", argument=0, value=AT_FDCWD),
    CallPattern("renameat", argument=2, value=AT_FDCWD),
    CallPattern("renameat2", argument=2, value=AT_FDCWD),
    CallPattern("unlinkat", argument=2, value=0),
    CallPattern("removexattr"),
    CallPattern("fremovexattr"),
    # A signal that ended a rename before the guard had seen it would let the unlink pass.
    CallPattern("rt_sigaction", argument=0, value=signal.SIGTERM),
    CallPattern("rt_sigaction", argument=0, value=signal.SIGHUP),
)
_RESCUE_PROGRAM = Path(__file__).parents[1] / "rescue_file.py"
_RESOURCE_FORK_PREFIX = "._"


class MoveAttempt(NamedTuple):
    """What Samba last tried in a bin. `source` is the file's path, or None if it only got to creating a folder."""

    user_bin: UserBin
    keeps_folders: bool
    source: str | None


class ThreadGuard:
    """Follows one thread of smbd. Its handlers return what `seccomp.answer` takes, and raise OSError."""

    def __init__(self) -> None:
        self._attempt: MoveAttempt | None = None
        self._streams = RemovedStreams()

    def handle(self, call: SystemCall) -> int | None:
        if call.name == "unlinkat":
            return self._unlink(call)
        if call.name == "mkdirat":
            return self._make_directory(call)
        if call.name in ("renameat", "renameat2"):
            self._rename(call)
        elif call.name == "rt_sigaction":
            caller.restart_calls_after_signal(call)
        else:
            self._remove_attribute(call)
        return None

    def _make_directory(self, call: SystemCall) -> int | None:
        """Create a missing bin as root, since its user may lack the right or the space."""
        target = caller.read_text(call, 1)
        if not target.startswith(BIN_PREFIX):
            return None
        attempt = self._begin_attempt(call, folder=target, source=None)
        is_standard_bin = not attempt.keeps_folders and call.arguments[2] & 0o7777 == FOLDER_MODE
        return _rescue(attempt.user_bin, None) if is_standard_bin else None

    def _rename(self, call: SystemCall) -> None:
        """If the streams cannot be put back, the call fails, and the rescue tries again with more room."""
        target = caller.read_text(call, 3)
        if not target.startswith(BIN_PREFIX):
            return
        directory = caller.descriptor_link(call, call.integer(0))
        name = caller.read_text(call, 1)
        self._begin_attempt(call, folder=os.path.dirname(target), source=f"{caller.read_link(directory)}/{name}")
        put_back_streams(f"{directory}/{name}", self._streams.of_file(f"{directory}/{name}"))

    def _begin_attempt(self, call: SystemCall, *, folder: str, source: str | None) -> MoveAttempt:
        name, _slash, subfolder = folder.partition("/")
        share = caller.read_link(caller.descriptor_link(call, AT_FDCWD))
        user_bin = UserBin(share, name, owner=caller.read_identity(call))
        self._attempt = MoveAttempt(user_bin, keeps_folders=subfolder not in ("", "."), source=source)
        if os.path.islink(f"{share}/{name}"):  # Samba would follow it. The rescue replaces it with a bin.
            raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
        return self._attempt

    def _unlink(self, call: SystemCall) -> int | None:
        directory = caller.descriptor_link(call, call.integer(0))
        name = caller.read_text(call, 1)
        folder = caller.read_link(directory)
        attempt = self._attempt
        if attempt is None or attempt.source not in (None, f"{folder}/{name}"):
            self._attempt = None
            return None
        # After a refusal, Samba tries again as root if a Windows ACL allows the deletion.
        self._attempt = attempt._replace(source=f"{folder}/{name}")
        os.lstat(f"{directory}/{name}")  # Before each file, the module `fruit` tries a `._` file that rarely exists.
        deleted = DeletedFile(
            directory=directory,
            name=name,
            folders=_folders_within(attempt.user_bin.share, folder) if attempt.keeps_folders else (),
            streams=self._streams.of_file(f"{directory}/{name}"),
            deleted_by=caller.read_identity(call),
        )
        error = _rescue(attempt.user_bin, deleted)
        if not error:
            self._attempt = None
        elif name.startswith(_RESOURCE_FORK_PREFIX):  # Then Samba gives up on its file.
            document = f"{directory}/{name.removeprefix(_RESOURCE_FORK_PREFIX)}"
            with suppress(OSError):
                put_back_streams(document, self._streams.of_file(document))
        return error

    def _remove_attribute(self, call: SystemCall) -> None:
        attribute = caller.read_text(call, 1)
        if not attribute.startswith(STREAM_PREFIX):
            return
        if call.name == "fremovexattr":
            path = caller.descriptor_link(call, call.integer(0))
        else:
            named = caller.read_text(call, 0).replace("/proc/self/", f"/proc/{call.thread}/", 1)
            path = os.path.join(caller.descriptor_link(call, AT_FDCWD), named)
        self._streams.remember(path, attribute)


def _folders_within(share: str, folder: str) -> tuple[str, ...]:
    return Path(folder).relative_to(share).parts if Path(folder).is_relative_to(share) else ()


def _rescue(user_bin: UserBin, deleted: DeletedFile | None) -> int:
    """Return 0 or an error number. A process of its own may change its user, hang, or be killed with its volume."""
    result = run_command(
        sys.executable, "-ISBXutf8", _RESCUE_PROGRAM, stdin=pickle.dumps((user_bin, deleted)), check=False
    )
    if result.status:
        syslog.syslog(syslog.LOG_ERR, f"The rescue into {user_bin.name!a} has failed: {result.error_text[-500:]!a}")
        return errno.EIO
    return int(result.stdout)


def serve(listener: int) -> None:
    """Answer each call in a thread, so that a volume that hangs holds up no other."""
    guards: dict[int, ThreadGuard] = {}
    for call in receive_calls(listener):
        if call.thread not in guards:
            guards = {thread: guard for thread, guard in guards.items() if os.path.exists(f"/proc/{thread}")}
            guards[call.thread] = ThreadGuard()
        threading.Thread(target=_handle, args=(listener, guards[call.thread], call), daemon=True).start()


def _handle(listener: int, guard: ThreadGuard, call: SystemCall) -> None:
    """A call that cannot be judged fails."""
    error: int | None = errno.EIO
    try:
        error = guard.handle(call)
    except OSError as failure:
        error = failure.errno or errno.EIO
    finally:
        answer(listener, call, error)
