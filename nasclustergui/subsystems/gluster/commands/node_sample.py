"""Sample a node without glusterd's lock: its GlusterFS processes, task states, brick usage and heal indices.

As long as the processes and task states are unchanged, the last `volume status` is still valid and the lock need not be
taken again.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import compact_script
from nasclustergui.subsystems.gluster.commands.response import (
    GlusterResponse,
    parsing,
    rejection_error,
    unexpected_output_error,
)

# Arguments: node_sample.pl, then the brick paths. The gluster CLI and ps cost several times as much as the Perl script,
# and are only used where that cannot run or cannot reach glusterd.
SAMPLE_SCRIPT = r"""perl=$1; shift
sample=$(perl -e "$perl" -- "$@" 2>/dev/null)
case $? in
0) ;;
3) echo silent; exit 0 ;;
*) gluster --mode=script --timeout=3 pool list >/dev/null 2>&1 || { echo silent; exit 0; }
  sample=$(ps -ww -C glusterd,glusterfsd,glusterfs --sort=start_time -o pid=,comm=,args=
    grep -H -e '^status=' -e '^rebalance_op=' -e '^rebalance-id=' /var/lib/glusterd/vols/*/node_state.info 2>/dev/null)
esac
printf '%s\n%s\nend\n' "$sample" "$(stat -f -c 'size %s %b %f %c %d %n' "$@" 2>/dev/null)"
"""
EMPTY_INDEX = "empty-index "
# Only the oldest match is glusterd itself. Its children, such as hook scripts, briefly have the same name.
GLUSTERD_PROCESS = re.compile(r"^\s*(\d+) glusterd\s", re.MULTILINE)
VOLUME_PROCESS = re.compile(r"^\s*(\d+) .*? --volfile-id[ =](\S+)(?:.* --brick-name (\S+))?")
CLIENT_PROCESS = re.compile(r"--process-name fuse|--volfile-id[ =]/")
SIZE_LINE = re.compile(r"size (\d+) (\d+) (\d+) (\d+) (\d+) (/.*)")


@dataclass(frozen=True)
class BrickSpace:
    """The size and free space of a brick's file system, in bytes and inodes."""

    size: int
    free: int
    inodes: int
    inodes_free: int


@dataclass(frozen=True)
class BrickNodeSample:
    """A sample of one node. `fingerprint` changes whenever a process starts or ends, or a task changes state.

    `empty_indices` has the paths of the bricks that were seen to have no entries pending heal.
    """

    fingerprint: tuple[str, ...] = ()
    space_by_path: Mapping[str, BrickSpace] = field(default_factory=dict)
    empty_indices: frozenset[str] = frozenset()

    def is_brick_running(self, path: str) -> bool:
        return any(item.endswith(f" {path}") for item in self.fingerprint)


def sample_node(paths: Sequence[str]) -> Command:
    """Build the command that samples a node with these brick paths. Parsed by `parse_node_sample`.

    It is not recorded, because the recorded state already contains its results.
    """
    perl = compact_script("gluster", "glusterd.pl", "node_sample.pl")
    return Command(("sh", "-c", SAMPLE_SCRIPT, "sh", perl, *paths), timeout=6.0, recorded=False)


def parse_node_sample(response: GlusterResponse) -> BrickNodeSample:
    """Parse a node sample. Raises UnexpectedOutput if glusterd did not respond or the output is incomplete."""
    result = response.result
    lines = result.stdout.splitlines()
    if result.status:
        raise rejection_error(response)
    if not lines or lines[-1] != "end":
        raise unexpected_output_error(response, _("it is incomplete"))
    oldest = GLUSTERD_PROCESS.search(result.stdout)
    fingerprint = [f"glusterd {oldest[1]}"] if oldest else []
    spaces: dict[str, BrickSpace] = {}
    empty_indices: set[str] = set()
    for line in lines[:-1]:
        if line.startswith(EMPTY_INDEX):
            empty_indices.add(line.removeprefix(EMPTY_INDEX))
        elif line.startswith("size "):
            match = SIZE_LINE.fullmatch(line)
            if match is None:
                raise unexpected_output_error(response, _("a file system size is invalid"))
            with parsing(response):
                _add_space(match, spaces)
        elif process := VOLUME_PROCESS.match(line):
            if not CLIENT_PROCESS.search(line):
                fingerprint.append(" ".join(part for part in process.groups() if part))
        elif line.startswith("/"):
            fingerprint.append(line)
    return BrickNodeSample(tuple(sorted(fingerprint)), spaces, frozenset(empty_indices))


def _add_space(match: re.Match[str], spaces: dict[str, BrickSpace]) -> None:
    block, blocks, free, inodes, inodes_free = (int(match[n]) for n in range(1, 6))
    spaces[match[6]] = BrickSpace(block * blocks, block * free, inodes, inodes_free)
