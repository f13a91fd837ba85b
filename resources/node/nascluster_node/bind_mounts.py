"""Show a directory at another path, in the private namespace of `isolation`."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from nascluster_node.commands import run_command
from nascluster_node.isolation import detach_mount


@contextmanager
def bind_mount(source: Path, directory: Path) -> Iterator[None]:
    run_command("mount", "--bind", "--no-mtab", "--no-canonicalize", source, directory)
    try:
        yield
    finally:
        detach_mount(directory)
