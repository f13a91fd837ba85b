"""A mounted volume on a node, to write files through as a client would; bricks that rest while files come and go."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from types import TracebackType

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

POINT = "/mnt/files"


class Mount:
    """`with Mount(lab, "data") as mount:` the volume lies at POINT on node `n` meanwhile."""

    def __init__(self, lab: Lab, volume: str, n: int = 1) -> None:
        self._lab, self._volume, self._n = lab, volume, n

    def __enter__(self) -> "Mount":
        self._lab.exec(self._n, "mkdir", "-p", POINT)
        self._lab.exec(self._n, "mount", "-t", "glusterfs", f"localhost:/{self._volume}", POINT)
        return self

    def __exit__(self, kind: type[BaseException] | None, e: BaseException | None, trace: TracebackType | None) -> None:
        self._lab.exec(self._n, "umount", "-l", POINT, check=False)

    def write_many(self, count: int, size: int, prefix: str = "f") -> None:
        """Write `count` files of `size` bytes, all by one process."""
        names = f"{POINT}/{prefix}%d"
        script = f"import os\nfor i in range({count}):\n    open({names!r} % (i + 1), 'wb').write(os.urandom({size}))"
        self._lab.exec(self._n, "/usr/bin/python3", "-c", script, timeout=300)

    def count(self) -> int:
        """How many files a client sees."""
        return int(self._lab.sh(self._n, f"ls {POINT} | wc -l").stdout)


@contextmanager
def resting(lab: Lab, brick: str, when: str) -> Iterator[None]:
    """In the block a brick's process rests as soon as `when` holds, a condition of the shell on its node.

    What heals or moves files is then in the middle of it for as long as a test needs, however few they are. The brick
    is called "node2:/bricks/d1/data"; its directory has the volume's name.
    """
    host, _colon, path = brick.partition(":")
    n = next(n for n in lab.spec.numbers if lab.spec.pool_name(n) == host)
    pid = f"$(cat /run/gluster/vols/{path.rpartition('/')[2]}/{host}{path.replace('/', '-')}.pid)"
    words = ("timeout", "120", "sh", "-c", f"until {when}; do sleep 0.05; done; kill -STOP {pid}")
    waiting = threading.Thread(target=lambda: lab.exec(n, *words, check=False, timeout=150))
    waiting.start()
    try:
        yield
    finally:
        waiting.join()
        if lab.status()[n - 1].on:
            lab.sh(n, f"kill -CONT {pid}", check=False)


def hold_lock(lab: Lab, volume: str) -> None:
    """Node 3 asks the volume's bricks, one of which rests, and keeps the lock until it answers.

    Asked again where that ends at once: a reading of the window had the lock in this moment.
    """
    ask = f"setsid nohup gluster --mode=script volume status {volume} clients >/dev/null 2>&1 & sleep 1; kill -0 $!"
    assert wait_until(lambda: not lab.sh(3, ask, check=False).returncode, 30), "somebody else has the lock"
