"""Stop single bricks, and start exactly those again. GlusterFS has a command for neither.

Each stopped brick has a note in /run. It lies in its pool's directory while it must stay down, and then in
DUE_DIRECTORY until it runs again. The note of a killed brick has a "command", which is empty unless the process
served only that brick.
"""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote
from xml.etree import ElementTree

from nascluster_node.commands import CommandError, run_command
from nascluster_node.files import read_json
from nascluster_node.glusterd import StoredBrick, StoredVolume, own_bricks, read_volumes

from nascluster_guard.processes import BrickProcess, pid_of, process_of
from nascluster_guard.system import BOOT_STATE_DIRECTORY, gluster, log, logging_errors, write_state

DUE_DIRECTORY = BOOT_STATE_DIRECTORY / "due-bricks"
RESTART_SCRIPT = Path(__file__).parent.parent / "restart_glusterd_only.sh"
DETACH_TIMEOUT = 3.0
RETRY_DELAY = 20.0  # Each attempt takes the volume's lock in glusterd.
# A scope outlasts this service, and ends before it at a shutdown.
_IN_OWN_SCOPE = ("systemd-run", "--scope", "--quiet", "--collect", "--property=After=nascluster-brick-guard.service")

_starting = threading.Lock()  # Each pool has a thread that starts the due bricks of all pools.
_retry_at: dict[str, float] = {}  # by volume


def _note(directory: Path, brick: StoredBrick) -> Path:
    return directory / f"{quote(os.fsencode(brick.path), safe='')}.json"


def stop_bricks(bricks: Collection[StoredBrick], notes: Path) -> None:
    """Stop the bricks at once, and note them in `notes`. What they have acknowledged is in the kernel's cache."""
    for process in set(filter(None, map(process_of, bricks))):
        served = [brick for brick in {*bricks, *own_bricks(*read_volumes())} if process_of(brick) == process]
        stopping = [brick for brick in served if brick in bricks]
        others = [brick for brick in served if brick not in bricks]
        if others and all(_detach(brick, process, notes) for brick in stopping):
            continue
        for brick in served:
            command = process.command if process.is_dedicated_to(brick) and len(served) == 1 else ()
            with logging_errors():
                write_state(
                    _note(notes if brick in bricks else DUE_DIRECTORY, brick), {"command": command, "pid": process.pid}
                )
        with suppress(ProcessLookupError):
            os.kill(process.pid, signal.SIGKILL)


def _detach(brick: StoredBrick, process: BrickProcess, notes: Path) -> bool:
    """Take the brick out of a process that multiplexes, and return whether the process has confirmed that."""
    with logging_errors():
        write_state(_note(notes, brick), {})
    try:
        run_command("gf_attach", "-d", process.option("-S"), brick.path, timeout=DETACH_TIMEOUT)
    except CommandError as error:
        log.error("Brick %s cannot be detached, so all bricks of its process stop: %s", brick.path, error)
        return False
    return True


def release_bricks(bricks: Collection[StoredBrick], notes: Path) -> None:
    """Make those of the bricks due that have a note in `notes`."""
    for brick in bricks:
        if (note := read_json(_note(notes, brick))) is not None:
            write_state(_note(DUE_DIRECTORY, brick), note)
            _note(notes, brick).unlink()
    for volume in {brick.volume for brick in bricks}:
        volume_note = notes / f"{volume}.json"  # Guards before version 6 noted only the volume.
        if volume_note.exists():
            for brick in bricks:
                if brick.volume == volume:
                    write_state(_note(DUE_DIRECTORY, brick), {"command": ()})
            volume_note.unlink()


def start_due_bricks() -> None:
    with _starting:
        if not any(DUE_DIRECTORY.glob("*.json")):
            return
        for volume in read_volumes():
            if time.monotonic() >= _retry_at.get(volume.name, 0.0):
                with logging_errors():
                    _start(volume)


def _start(volume: StoredVolume) -> None:
    """Start the volume's due bricks in the first way that starts no other brick.

    `volume start force` starts the bricks of all nodes, and turns an empty mount point into a brick. A restart of
    glusterd starts all bricks of this node.
    """
    due = [brick for brick in own_bricks(volume) if _is_due(brick) and not _is_still_ending(brick)]
    if not due:
        return
    offline = _read_offline_bricks(volume) if volume.is_started else set()
    starting = [brick for brick in due if brick.name in offline and _has_volume_id(brick)]
    _forget([brick for brick in due if brick not in starting])
    if not starting:
        return
    if offline == {brick.name for brick in starting}:
        gluster("volume", "start", volume.name, "force")
        _forget(starting)
        return
    _retry_at[volume.name] = time.monotonic() + RETRY_DELAY
    if run_again := [brick.path for brick in starting if _run_again(brick)]:
        log.info(
            "Volume %s has other offline bricks, so only these were started: %s", volume.name, ", ".join(run_again)
        )
        return
    if kept_down := _other_stopped_bricks():
        log.warning("Volume %s: its bricks cannot start without also starting %s", volume.name, ", ".join(kept_down))
        return
    log.info("Volume %s: restarting glusterd, which starts this node's bricks", volume.name)
    _forget(starting)
    try:
        run_command("sh", RESTART_SCRIPT, "stop")
    finally:
        run_command("sh", RESTART_SCRIPT, "start")


def _is_due(brick: StoredBrick) -> bool:
    """A killed brick keeps its PID file until somebody stops it on purpose. A detached one loses it at once."""
    note = read_json(_note(DUE_DIRECTORY, brick))
    if note is not None and "command" in note and not brick.pid_file.exists():
        _forget([brick])
        return False
    return note is not None


def _is_still_ending(brick: StoredBrick) -> bool:
    """A killed process first waits for its I/O. Until then, glusterd takes the brick for running."""
    pid = pid_of(brick)
    return pid is not None and pid == (read_json(_note(DUE_DIRECTORY, brick)) or {}).get("pid")


def _forget(bricks: Collection[StoredBrick]) -> None:
    for brick in bricks:
        _note(DUE_DIRECTORY, brick).unlink(missing_ok=True)


def _has_volume_id(brick: StoredBrick) -> bool:
    """An empty mount point has none, and glusterd starts it only by force."""
    with suppress(OSError):
        return bool(os.getxattr(brick.real_path, "trusted.glusterfs.volume-id"))
    return False


def _read_offline_bricks(volume: StoredVolume) -> set[str]:
    """Return the names of the offline bricks on the connected peers."""
    try:
        report = ElementTree.fromstring(gluster("--xml", "volume", "status", volume.name))
    except ElementTree.ParseError as error:
        raise ValueError(f"The status of {volume.name} cannot be parsed") from error
    if report.findtext("opRet") != "0":
        raise CommandError(f"The status of {volume.name} is unknown: {report.findtext('opErrstr')}")
    offline = (node for node in report.iter("node") if node.findtext("status") != "1")
    names = {f"{node.findtext('hostname')}:{node.findtext('path')}" for node in offline}
    return names & {brick.name for brick in volume.bricks}


def _run_again(brick: StoredBrick) -> bool:
    """Run the command of the brick's own process, at most once. glusterd then reconnects to its socket."""
    note = _note(DUE_DIRECTORY, brick)
    command = (read_json(note) or {}).get("command")
    if not command or process_of(brick):
        return False
    write_state(note, {})
    with logging_errors():
        run_command(*_IN_OWN_SCOPE, *command, directory="/")
    return True


def _other_stopped_bricks() -> list[str]:
    """Return the paths of the bricks that are not due, but that glusterd would start."""
    bricks = own_bricks(*(volume for volume in read_volumes() if volume.is_started))
    return [brick.path for brick in bricks if not (_is_due(brick) or process_of(brick)) and _has_volume_id(brick)]
