"""Enter a network namespace."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.lab.paths import LabError, LabPaths, default_name


def setns(namespace: Path) -> None:
    """Move only the calling thread into the network namespace with this file."""
    handle = os.open(namespace, os.O_RDONLY | os.O_CLOEXEC)
    try:
        os.setns(handle, os.CLONE_NEWNET)
    finally:
        os.close(handle)


def _hub_file(name: str | None) -> Path:
    path = LabPaths(name or default_name()).hub_netns_file
    if not path.exists():
        raise LabError(f"{path} is missing: the lab is not up")
    return path


def enter_hub(name: str | None = None) -> None:
    """Move this process and its future children to the lab's workstation.

    Call it before starting any thread. Existing threads would not move, so it raises LabError if there are any.
    """
    threads = len(os.listdir("/proc/self/task"))
    if threads > 1:
        raise LabError(f"enter_hub() must be called before other threads start; {threads} threads are running")
    setns(_hub_file(name))


@contextmanager
def on_hub(name: str | None = None) -> Iterator[None]:
    """Run the block on the lab's workstation, including the threads and processes that it starts.

    A socket stays in the namespace where it was created, so a connection opened in the block remains usable.
    """
    with in_namespace(_hub_file(name)):
        yield


@contextmanager
def in_namespace(namespace: Path) -> Iterator[None]:
    """Run the block in the network namespace with this file."""
    handle = os.open("/proc/thread-self/ns/net", os.O_RDONLY | os.O_CLOEXEC)
    try:
        setns(namespace)
        try:
            yield
        finally:
            setns(Path(f"/proc/self/fd/{handle}"))
    finally:
        os.close(handle)
