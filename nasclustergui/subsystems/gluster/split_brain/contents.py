"""Compare the contents of copies on request: checksums, and the first difference between two copies."""

import codecs
import difflib
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import islice

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output
from nasclustergui.subsystems.gluster.split_brain.gfid_paths import GFID_PATH_SHELL_FUNCTIONS
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry

AUTO_CHECKSUM_MAX_BYTES = 64 << 20  # files up to this size are checksummed automatically
PREVIEW_BYTES = 256 << 10  # number of bytes that are compared and shown
MAX_DIFF_LINES = 400

_FIND_FILE = load_script("gluster", "split_brain_find_file.sh").with_constants(GFID_FUNCTIONS=GFID_PATH_SHELL_FUNCTIONS)
CHECKSUM_SCRIPT = _FIND_FILE + 'exec nice sha256sum < "$target"'
HEAD_SCRIPT = _FIND_FILE + f'exec head -c {PREVIEW_BYTES} -- "$target"'


@dataclass(frozen=True)
class ContentDiff:
    """The differences between the beginnings of two copies.

    Attributes:
        first_difference: Offset of the first differing byte; None if the first `PREVIEW_BYTES` are identical.
        covers_whole_files: Whether both copies were read completely.
        lines: A unified diff if both are text; otherwise empty.
    """

    first_difference: int | None
    covers_whole_files: bool
    lines: tuple[str, ...] = ()


def read_checksums(pool: Pool, volume: Volume, entry: SplitBrainEntry, job: Job) -> Mapping[str, str]:
    """Return the SHA-256 of each brick's copy, or why there is none. Reads whole files; cancel the job to stop."""
    responses = _run_on_copies(pool, volume, entry, CHECKSUM_SCRIPT, timeout=None, job=job, parse=parse_checksum)
    return {brick: str(response) for brick, response in responses.items()}


def parse_checksum(response: GlusterResponse) -> str:
    """Parse the output of `sha256sum`. Raises CommandFailed or UnexpectedOutput."""
    match = re.match(r"[0-9a-f]{64}(?= )", checked_script_output(response))
    if match is None:
        raise unexpected_output_error(response, _("the output is not a checksum"))
    return match[0]


def read_content_diff(
    pool: Pool, volume: Volume, entry: SplitBrainEntry, bricks: tuple[str, str], job: Job
) -> ContentDiff:
    """Compare the beginnings of two copies. Raises NasError if one is unreadable, or Cancelled."""
    responses = _run_on_copies(pool, volume, entry, HEAD_SCRIPT, timeout=30.0, job=job, parse=checked_script_output)
    contents: list[str] = []
    for brick in bricks:
        response = responses.get(brick)
        if response is None:
            raise NasError(_("The copy on {brick} cannot be read.").format(brick=brick))
        if isinstance(response, NasError):
            raise response
        contents.append(response)
    copies = [entry.copy_on(brick) for brick in bricks]
    complete = all(copy is not None and copy.size <= PREVIEW_BYTES for copy in copies)
    return diff_contents(contents[0], contents[1], complete, bricks)


def diff_contents(left: str, right: str, complete: bool, names: tuple[str, str]) -> ContentDiff:
    """Find the first differing byte, and a line diff if both are text. Contents are UTF-8 with surrogateescape."""
    left_bytes, right_bytes = (text.encode("utf-8", "surrogateescape") for text in (left, right))
    first = next((offset for offset, (x, y) in enumerate(zip(left_bytes, right_bytes, strict=False)) if x != y), None)
    if first is None and len(left_bytes) != len(right_bytes):
        first = min(len(left_bytes), len(right_bytes))
    if first is None or not (_is_text(left_bytes) and _is_text(right_bytes)):
        return ContentDiff(first, complete)
    lines = difflib.unified_diff(left.splitlines(), right.splitlines(), *names, lineterm="", n=2)
    return ContentDiff(first, complete, tuple(islice(lines, MAX_DIFF_LINES)))


def readable_copies(entry: SplitBrainEntry) -> tuple[BrickCopy, ...]:
    """Return the copies whose content can be read: regular files on data bricks of known nodes."""
    return tuple(copy for copy in entry.copies if copy.type is FileType.FILE and not copy.arbiter and copy.node)


def _run_on_copies(
    pool: Pool,
    volume: Volume,
    entry: SplitBrainEntry,
    script: str,
    timeout: float | None,
    job: Job,
    parse: Callable[[GlusterResponse], str],
) -> Mapping[str, str | NasError]:
    paths = {brick.name: brick.path for brick in volume.bricks}

    def run_on_copy(copy: BrickCopy) -> str:
        command = shell(script, paths[copy.brick], f"gfid:{copy.gfid}", timeout=timeout)
        return pool.query_node(copy.node, command, parse, job)

    return gather_results_or_errors({copy.brick: partial(run_on_copy, copy) for copy in readable_copies(entry)})


def _is_text(data: bytes) -> bool:
    if b"\0" in data:
        return False
    try:
        codecs.getincrementaldecoder("utf-8")().decode(data)  # the last character may be truncated
    except UnicodeDecodeError:
        return False
    return True
