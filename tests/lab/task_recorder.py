"""Run real rebalances and heals on a lab and sample them as the application does, for benchmarks and recordings."""

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.heal import parse_indices
from nasclustergui.subsystems.gluster.commands.tasks import parse_rebalance
from nasclustergui.subsystems.gluster.model import Task, TaskState, Volume
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount
from tests.recorded.progress import Sample, Series

SAMPLE_INTERVAL = 1.0  # seconds between readings
TASK_TIMEOUT = 240.0  # seconds that a task may take


@dataclass(frozen=True)
class Files:
    """Test data: `count` files of `size` bytes in each of `folders` directories, or at the top level if that is 0."""

    count: int
    size: int = 4096
    folders: int = 0

    def write(self, lab: Lab, n: int = 1) -> None:
        """Write the files through the mount on node `n`."""
        names = " ".join(f"d{k}/" for k in range(self.folders)) or "''"
        script = (
            f"cd {POINT}; for d in {names}; do [ -z $d ] || mkdir -p $d; i=0; "
            f"while [ $i -lt {self.count} ]; do head -c {self.size} /dev/urandom > ${{d}}f$i || exit 1; "
            "i=$((i+1)); done; done"
        )
        lab.sh(n, script, timeout=400)


@dataclass(frozen=True)
class ExpansionSpec:
    """A volume that is expanded and rebalanced. `words` are arguments of `volume create`, e.g. ("replica", "2")."""

    name: str
    words: tuple[str, ...]
    bricks: tuple[str, ...]
    added: tuple[str, ...]
    files: tuple[Files, ...]
    fix_layout: bool = False
    options: dict[str, str] = field(default_factory=dict)


class TaskRecorder:
    """Records tasks through a session without a window. Use it from a thread on the lab's hub."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.session = Session(profiles.load_profile(lab.profile_path))
        self.session.nodes.connect_all()
        self._job = Job("watch", unlisted=True)

    def close(self) -> None:
        self.session.close()

    def gluster(self, *words: str) -> str:
        """Run a gluster command on node 1."""
        return self.lab.exec(1, "gluster", "--mode=script", *words).stdout

    def volume(self, name: str) -> Volume:
        """Read the volume with current sizes and inode counts."""
        self.session.require_manager(GLUSTER).invalidate_cache()
        found = self.session.require_manager(GLUSTER).pool.read_full_state(self._job).volume(name)
        assert found is not None
        return found

    def remove(self, name: str) -> None:
        """Stop and delete the volume, and empty its bricks."""
        self.gluster("volume", "stop", name, "force")
        self.gluster("volume", "delete", name)
        for n in self.lab.spec.numbers:
            self.lab.sh(n, f"rm -rf /bricks/*/{name}")

    def grow(self, growth: ExpansionSpec) -> Series:
        """Create and fill the volume, add bricks, and record its rebalance."""
        name = growth.name
        self.gluster("volume", "create", name, *growth.words, *growth.bricks, "force")
        for option, value in growth.options.items():
            self.gluster("volume", "set", name, option, value)
        self.gluster("volume", "start", name)
        with Mount(self.lab, name):
            for files in growth.files:
                files.write(self.lab)
        self.gluster("volume", "add-brick", name, *growth.added, "force")
        volume = self.volume(name)
        self.gluster("volume", "rebalance", name, *(("fix-layout",) if growth.fix_layout else ()), "start")
        samples = self._watch(lambda at: Sample(at, self._task(name)), _task_over)
        return Series("rebalance", _describe(growth), volume, tuple(samples), samples[-1].at)

    def _task(self, name: str) -> Task:
        pool = self.session.require_manager(GLUSTER).pool
        return pool.query(commands.volume_rebalance(name, "status"), parse_rebalance, self._job)

    def heal(self, name: str, words: tuple[str, ...], bricks: tuple[str, ...], lost: int, files: Files) -> Series:
        """Create a volume, write to it while brick number `lost` (from 0) is down, and record the following heal."""
        self.gluster("volume", "create", name, *words, *bricks, "force")
        self.gluster("volume", "start", name)
        volume = self.volume(name)
        with Mount(self.lab, name):
            node, pid = lost_brick(volume, lost)
            self.lab.exec(node, "kill", "-9", str(pid))
            files.write(self.lab)
        self.gluster("volume", "start", name, "force")
        samples = self._watch(lambda at: Sample(at, None, self._pending(volume)), lambda s: s.pending == 0)
        what = f"heal: {' '.join(words)}, {files.count} files of {files.size} bytes × {files.folders or 1} folders"
        return Series("heal", what, volume, tuple(samples), samples[-1].at)

    def _pending(self, volume: Volume) -> int:
        """Return the largest backlog of all bricks, which is how the application counts a single set."""
        found = []
        for brick in volume.bricks:
            command = commands.heal_indices((brick.path,))
            client = self.session.require_manager(GLUSTER).pool.client
            found.append(
                client.query_node(brick.node, command, lambda a: parse_indices(a, 1), self._job)[0].entry_count or 0
            )
        return max(found)

    def _watch(self, look: Callable[[float], Sample], over: Callable[[Sample], bool]) -> list[Sample]:
        began = time.monotonic()
        samples: list[Sample] = []
        while not samples or not over(samples[-1]):
            now = time.monotonic() - began
            if now > TASK_TIMEOUT:
                raise TimeoutError(f"not over after {TASK_TIMEOUT:.0f} s")
            with suppress(NasError):  # a process that has just exited can't be queried; the next reading will show that
                samples.append(look(now))
            time.sleep(SAMPLE_INTERVAL)
        return samples


def lost_brick(volume: Volume, number: int) -> tuple[int, int]:
    """Return the node number and PID of a brick."""
    brick = volume.bricks[number]
    assert brick.pid is not None
    return int(brick.host.removeprefix("node")), brick.pid


def _task_over(sample: Sample) -> bool:
    return sample.task is not None and sample.task.state is not TaskState.RUNNING


def _describe(growth: ExpansionSpec) -> str:
    kind = " ".join(growth.words) or "distribute"
    files = " and ".join(f"{f.count} files of {f.size} bytes in each of {f.folders or 1} folders" for f in growth.files)
    verb = "fix-layout" if growth.fix_layout else "rebalance"
    return f"{verb}: {kind}, {len(growth.bricks)} + {len(growth.added)} bricks, {files}"
