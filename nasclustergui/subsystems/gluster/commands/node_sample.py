"""Sample a node without glusterd's lock: its GlusterFS processes, task states, brick usage and heal indices.

As long as the processes and task states are unchanged, the last `volume status` is still valid and the lock need not be
taken again.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    rejection_error,
    translate_parse_errors,
    unexpected_output_error,
)
from nasclustergui.subsystems.gluster.commands.status import BrickProcesses

SAMPLE_SCRIPT = load_script("gluster", "node_sample.sh")
# The free space of an idle brick keeps moving by a few blocks, which would make every poll a change of all its volumes.
MAX_FREE_SPACE_JITTER = 256 * 1024  # bytes
MAX_FREE_SPACE_JITTER_FRACTION = 0.001  # of the free space, so that a nearly full brick is exact
EMPTY_INDEX = "empty-index "
WORKING_DISK = "working-disk "
# Only the oldest match is glusterd itself. Its children, such as hook scripts, briefly have the same name.
GLUSTERD_PROCESS = re.compile(r"^\s*(\d+) glusterd\s", re.MULTILINE)
VOLUME_PROCESS = re.compile(r"^\s*(\d+) .*? --volfile-id[ =](\S+)(?:.* --brick-name (\S+))?")
CLIENT_PROCESS = re.compile(r"--process-name fuse|--volfile-id[ =]/")
DISCONNECTED_PEER = re.compile(r"^([0-9a-f-]{36})\s.*Disconnected *$", re.MULTILINE)
SIZE_LINE = re.compile(r"size (\d+) (\d+) (\d+) (\d+) (\d+) (/.*)")


@dataclass(frozen=True)
class BrickSpace:
    """The size and free space of a brick's file system, in bytes and inodes."""

    size: int
    free: int
    inodes: int
    inodes_free: int

    def is_close_to(self, other: BrickSpace) -> bool:
        """Return whether only the free space differs, and by a negligible amount."""
        tolerance = min(MAX_FREE_SPACE_JITTER, self.free * MAX_FREE_SPACE_JITTER_FRACTION)
        same_counts = (self.size, self.inodes, self.inodes_free) == (other.size, other.inodes, other.inodes_free)
        return same_counts and abs(self.free - other.free) <= tolerance


@dataclass(frozen=True)
class BrickNodeSample:
    """A sample of one node. `fingerprint` changes whenever a process starts or ends, or a task changes state.

    `paths_with_empty_heal_index` has the paths of the bricks that were seen to have no entries pending heal.
    `paths_with_working_disk` has those of the bricks that could be listed and are not mounted read-only.
    `disconnected_peers` has the UUIDs of the peers to which this node's glusterd has no connection.
    """

    fingerprint: tuple[str, ...] = ()
    space_by_path: Mapping[str, BrickSpace] = field(default_factory=dict)
    paths_with_empty_heal_index: frozenset[str] = frozenset()
    disconnected_peers: frozenset[str] = frozenset()
    brick_processes: BrickProcesses = field(default_factory=BrickProcesses)
    paths_with_working_disk: frozenset[str] = frozenset()

    def without_jitter(self, previous: BrickNodeSample) -> BrickNodeSample:
        """Return this sample with the previous sizes where they are nearly the same."""
        known = previous.space_by_path
        spaces = {
            path: known[path] if path in known and space.is_close_to(known[path]) else space
            for path, space in self.space_by_path.items()
        }
        return replace(self, space_by_path=spaces)


def node_sample_command(paths: Sequence[str]) -> Command:
    """Build the command that samples a node with these brick paths. Parsed by `parse_node_sample`.

    It is not recorded, because the recorded state already contains its results.
    """
    perl = load_compact_script("gluster", "glusterd.pl", "node_sample.pl")
    return Command(("sh", "-c", SAMPLE_SCRIPT, "sh", perl, *paths), timeout=6.0, include_in_recording=False)


def parse_node_sample(response: GlusterResponse) -> BrickNodeSample:
    """Parse a node sample. Raises UnexpectedOutput if glusterd did not respond or the output is incomplete."""
    result = response.result
    lines = result.stdout.splitlines()
    if result.status:
        raise rejection_error(response)
    if not lines or lines[-1] != "end":
        raise unexpected_output_error(response, _("the output is incomplete"))
    spaces: dict[str, BrickSpace] = {}
    other_lines = []
    for line in lines:
        if not line.startswith("size "):
            other_lines.append(line)
        elif match := SIZE_LINE.fullmatch(line):
            with translate_parse_errors(response):
                _add_space(match, spaces)
        else:
            raise unexpected_output_error(response, _("a file system size is invalid"))
    return replace(_parse_without_sizes("\n".join(other_lines)), space_by_path=spaces)


@lru_cache(maxsize=256)  # Usually only the sizes differ from the node's previous sample.
def _parse_without_sizes(output: str) -> BrickNodeSample:
    oldest = GLUSTERD_PROCESS.search(output)
    fingerprint = [f"glusterd {oldest[1]}"] if oldest else []
    empty_indices: set[str] = set()
    working_disks: set[str] = set()
    for line in output.splitlines():
        if line.startswith(EMPTY_INDEX):
            empty_indices.add(line.removeprefix(EMPTY_INDEX))
        elif line.startswith(WORKING_DISK):
            working_disks.add(line.removeprefix(WORKING_DISK))
        elif process := VOLUME_PROCESS.match(line):
            if not CLIENT_PROCESS.search(line):
                fingerprint.append(" ".join(part for part in process.groups() if part))
        elif line.startswith("/"):
            fingerprint.append(line)
    return BrickNodeSample(
        fingerprint=tuple(sorted(fingerprint)),
        paths_with_empty_heal_index=frozenset(empty_indices),
        disconnected_peers=frozenset(DISCONNECTED_PEER.findall(output)),
        brick_processes=BrickProcesses.from_command_lines(output),
        paths_with_working_disk=frozenset(working_disks),
    )


def _add_space(match: re.Match[str], spaces: dict[str, BrickSpace]) -> None:
    *numbers, path = match.groups()
    block_size, blocks, free_blocks, inodes, inodes_free = map(int, numbers)
    spaces[path] = BrickSpace(block_size * blocks, block_size * free_blocks, inodes, inodes_free)
