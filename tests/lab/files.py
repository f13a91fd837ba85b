"""Mount a volume on a node to write files as a client, and suspend bricks in the middle of a heal or migration."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from types import TracebackType

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

POINT = "/mnt/files"


class Mount:
    """A context manager that mounts the volume at POINT on node `n`."""

    def __init__(self, lab: Lab, volume: str, n: int = 1) -> None:
        self._lab = lab
        self._volume = volume
        self._n = n

    def __enter__(self) -> Mount:
        self._lab.exec(self._n, "mkdir", "-p", POINT)
        self._lab.exec(self._n, "mount", "-t", "glusterfs", f"localhost:/{self._volume}", POINT)
        return self

    def __exit__(self, kind: type[BaseException] | None, e: BaseException | None, trace: TracebackType | None) -> None:
        self._lab.exec(self._n, "umount", "-l", POINT, check=False)

    def write_many(self, count: int, size: int, prefix: str = "f") -> None:
        """Write `count` files of `size` bytes from a single process."""
        names = f"{POINT}/{prefix}%d"
        script = f"import os\nfor i in range({count}):\n    open({names!r} % (i + 1), 'wb').write(os.urandom({size}))"
        self._lab.exec(self._n, "/usr/bin/python3", "-c", script, timeout=300)

    def count(self) -> int:
        """Return the number of files that a client sees."""
        return int(self._lab.sh(self._n, f"ls {POINT} | wc -l").stdout)


@contextmanager
def suspended_brick(lab: Lab, brick: str, when: str) -> Iterator[None]:
    """Suspend a brick process as soon as the shell condition `when` holds on its node, until the block ends.

    This keeps a heal or migration in progress for as long as a test needs, even with few files. `brick` is a name such
    as "node2:/bricks/d1/data", whose last component must be the volume name.
    """
    host, _colon, path = brick.partition(":")
    n = next(n for n in lab.spec.numbers if lab.spec.pool_name(n) == host)
    pid = f"$(cat /run/gluster/vols/{path.rpartition('/')[2]}/{host}{path.replace('/', '-')}.pid)"
    argv = ("timeout", "120", "sh", "-c", f"until {when}; do sleep 0.05; done; kill -STOP {pid}")
    waiting = threading.Thread(target=lambda: lab.exec(n, *argv, check=False, timeout=150))
    waiting.start()
    try:
        yield
    finally:
        waiting.join()
        if lab.status()[n - 1].on:
            lab.sh(n, f"kill -CONT {pid}", check=False)


def hold_lock(lab: Lab, volume: str) -> None:
    """Make node 3 hold the volume's lock by querying its bricks while one is suspended.

    The query is retried if it fails immediately because the window held the lock at that moment.
    """
    script = f"setsid nohup gluster --mode=script volume status {volume} clients >/dev/null 2>&1 & sleep 1; kill -0 $!"
    assert wait_until(lambda: not lab.sh(3, script, check=False).returncode, 30), "somebody else has the lock"
