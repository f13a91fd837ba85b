"""The commands that move a share. The state of a move is in Samba's registry; a node has only the last run's record."""

from __future__ import annotations

import argparse
import fcntl
import json
import os
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from nascluster_node import failover
from nascluster_node.files import read_json, replace_file
from nascluster_node.names import is_internal_name
from nascluster_node.nested_subvolumes import delete_with_children

from nascluster_import.destination import open_below, opened
from nascluster_import.mirror import MirrorPass, Tree
from nascluster_import.mirror_entry import remove
from nascluster_import.model import Cause, RunFailed, Skipped
from nascluster_import.move_guards import Place, VolumeWatch, connections, disconnect_clients, require_unused_copy
from nascluster_import.progress import Progress
from nascluster_import.run import stopping_on_volume_errors
from nascluster_import.service import STATE, lock_until_exit, notify_started, try_lock

_MAX_PASSES = 3
_SHORT_PASS_SECONDS = 10


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="nascluster-import move")
    parser.add_argument("action", choices=("status", "require-empty", "create", "copy", "last-pass", "close", "delete"))
    parser.add_argument("id")
    parser.add_argument("share", nargs="?")
    parser.add_argument("places", nargs="*", help="the copy and then the source, each as VOLUME:MOUNT:DIRECTORY")
    options = parser.parse_args(arguments)
    if not options.id.isalnum():
        parser.error("the ID of a move is required")
    directory = STATE / "moves" / options.id
    places = [Place(*text.split(":", 2)) for text in options.places]
    try:
        if options.action == "status":
            sys.stdout.write(json.dumps(_read_status(directory)))
        elif options.action == "require-empty":
            _require_empty(places[0])
        elif options.action == "create":
            _create(options.share, places[0])
        elif options.action == "close":
            _close(options.share, places[0])
        elif options.action == "delete":
            _run(directory, options.share, partial(_delete, directory, options.share, places[0]))
        else:
            is_last = options.action == "last-pass"
            copy = partial(_copy, directory, options.share, places[1], places[0], is_last=is_last)
            _run(directory, options.share, copy)
    except RunFailed as error:
        sys.exit(f"{error.cause.value} {error.detail}")
    return 0


def _read_status(directory: Path) -> dict[str, object] | None:
    with suppress(FileNotFoundError), opened(str(directory), os.O_DIRECTORY) as fd:
        is_idle = try_lock(fd, fcntl.LOCK_SH)
        run = read_json(directory / "run.json")
        if run and is_idle and run["state"] == "running":
            run["state"] = "interrupted"
        return run
    return None


def _run(directory: Path, share: str, work: Callable[[Progress], None]) -> None:
    for folder in (STATE, directory.parent, directory):
        folder.mkdir(mode=0o700, exist_ok=True)
    lock_until_exit(directory)
    progress = Progress(
        directory / "run.json", "copy", number=1, deadline=None, labels={"task": "move", "share": share}
    )
    notify_started()
    try:
        with stopping_on_volume_errors():
            work(progress)
    except RunFailed as error:
        progress.end(state="failed", cause=error.cause.value, detail=error.detail)
    except Exception as error:
        traceback.print_exc()
        progress.end(state="failed", cause=Cause.ERROR.value, detail=f"{type(error).__name__}: {error}")
    else:
        progress.end(state="ended")


@contextmanager
def _open_tree(place: Place) -> Iterator[Tree]:
    """Raises Skipped if the directory is missing, or is reached through a symbolic link."""
    place.require_available()
    with opened(place.mount, os.O_DIRECTORY) as volume, open_below(volume, place.directory) as top:
        yield Tree(top, is_whole_volume=not place.directory, is_failover=place.is_failover)
        if place.is_failover:
            place.flush(top)


def _users_names(tree: Tree) -> list[str]:
    return [name for name in os.listdir(tree.top) if not (tree.is_whole_volume and is_internal_name(name))]


def _require_empty(place: Place) -> None:
    """A pass deletes whatever the source lacks."""
    with suppress(Skipped), _open_tree(place) as tree:
        if _users_names(tree):
            sys.exit(f"{place.path} is not empty. Choose another directory.")


def _create(share: str, place: Place) -> None:
    require_unused_copy(share, place, "copying")
    place.require_available()
    if os.path.realpath(place.path) != place.path:
        sys.exit(f"{place.path} leads through a symbolic link.")
    os.umask(0o022)
    os.makedirs(place.path, 0o700, exist_ok=True)


def _close_tree(tree: Tree) -> None:
    """The top of a volume must stay open for the probes."""
    if not tree.is_whole_volume:
        os.chown(tree.top, 0, 0)
        os.chmod(tree.top, 0o700)


def _close(share: str, place: Place) -> None:
    require_unused_copy(share, place, "switched")
    with suppress(Skipped), _open_tree(place) as tree:
        _close_tree(tree)


def _delete_snapshots(place: Place) -> None:
    """A later share of the same directory would show them as its previous versions."""
    place.require_available()
    for snapshot in failover.snapshot_directory(place.volume, place.directory).glob("*"):
        if failover.is_subvolume(snapshot):
            delete_with_children(snapshot)


def _delete(directory: Path, share: str, place: Place, progress: Progress) -> None:
    require_unused_copy(share, place, "deleting")
    if place.is_failover and place.directory and "/" not in place.directory:
        _delete_snapshots(place)
    with suppress(Skipped), _open_tree(place) as tree:
        for name in _users_names(tree):
            remove(tree.top, name)
            progress.add(done_entries=1)
        if not tree.is_whole_volume:
            parent, name = os.path.split(place.directory)
            with _open_tree(place._replace(directory=parent)) as above:
                os.rmdir(name, dir_fd=above.top)
    (directory / "stamps").unlink(missing_ok=True)
    place.require_available()


def _copy(directory: Path, share: str, source: Place, target: Place, progress: Progress, *, is_last: bool) -> None:
    """Earlier passes are repeated while that leaves less for the last one."""
    stages = ("closed",) if is_last else ("copying",)
    require_unused_copy(share, target, *stages)
    if is_last:
        disconnect_clients(share)
    stamps_file = directory / "stamps"
    stamps = set(stamps_file.read_text().split()) if stamps_file.exists() else set()
    try:
        with _open_tree(source) as original, _open_tree(target) as copy:
            watch = VolumeWatch(source, target)
            _close_tree(copy)
            for _number in range(1 if is_last else _MAX_PASSES):
                started = time.monotonic()
                progress.begin_phase("copying")
                mirror = MirrorPass(original, copy, progress, known_stamps=stamps, check=watch.check, is_last=is_last)
                mirror.run()
                target.flush(copy.top)
                watch.check_now()
                stamps = mirror.stamps
                replace_file(stamps_file, (f"{stamp}\n" for stamp in stamps))
                if mirror.failures:
                    raise RunFailed(Cause.FILES_FAILED, "\n".join(mirror.failures)[:1500])
                seconds = time.monotonic() - started
                progress.note(pass_seconds=seconds)
                if seconds < _SHORT_PASS_SECONDS:
                    break
    except Skipped as error:
        raise RunFailed(Cause.SHARE_UNAVAILABLE, f"{source.path} or {target.path} is no directory.") from error
    if is_last and (processes := connections(share)):
        raise RunFailed(Cause.CLIENTS_CONNECTED, ", ".join(processes))
    require_unused_copy(share, target, *stages)
