"""The POSIX shell script that follows all selected logs of one node through one SSH session.

The script writes one record per line. No line exceeds the size of an atomic pipe write, so the output of different
writers never interleaves:

    j TEXT          a journal entry as JSON
    j+TEXT          a fragment of a journal entry; more follows
    j!N             N journal entries were skipped
    j.              following the journal has ended
    3>INODE OFFSET  the next lines of file 3 start at this offset of this inode
    3 TEXT          a line of file 3
    3+TEXT          a fragment of such a line; more follows
    3<INODE OFFSET  file 3 has been sent up to this offset
    3!N             N lines of file 3 were skipped
    t               all files have been polled; send a line to poll them again a second later

Back-pressure: files are polled only on request, and the SSH window limits how far the journal writer can get ahead.
Rate limits: see `MAX_JOURNAL_RATE`, which goes by the journal's timestamps, and `MAX_FILE_BYTES`, which keeps the
newest bytes. When its input is closed, the script stops its child processes and exits.
"""

import shlex
from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_script
from nasclustergui.subsystems.logs.commands.pages import journal_arguments
from nasclustergui.subsystems.logs.model import LogPosition, LogQuery

MAX_JOURNAL_RATE = 400  # journal entries per second and node, plus as many errors
MAX_FILE_BYTES = 128 * 1024  # per file and poll; there is one poll per second
POLL_REQUEST = b"l\n"
_MAX_CHUNK_SIZE = 3600  # bytes; PIPE_BUF is 4096

_SCRIPT = load_script("logs", "follow.sh")


class FollowedFile(NamedTuple):
    """A file to follow from the given position."""

    path: str
    position: LogPosition


def follow_command(
    query: LogQuery, journal_position: LogPosition | None, files: Sequence[FollowedFile], as_root: bool
) -> Command:
    """Build the follow command. It continues after `journal_position`; None skips the journal."""
    journal_command = ""
    if journal_position is not None:
        words = ["journalctl", "-f", "--no-tail", *journal_arguments(query)]
        words.append(f"--after-cursor={journal_position.cursor}" if journal_position.cursor else "--since=now")
        journal_command = shlex.join(words)
    file_args = [str(word) for file in files for word in (file.path, file.position.inode, file.position.offset)]
    numbers = [str(n) for n in (MAX_JOURNAL_RATE, MAX_FILE_BYTES, _MAX_CHUNK_SIZE)]
    return Command(
        ("sh", "-c", _SCRIPT, "sh", journal_command, *numbers, *file_args),
        timeout=None,
        needs_root=as_root,
        include_in_recording=False,
    )
