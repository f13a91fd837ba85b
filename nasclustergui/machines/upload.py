"""Copy a file from this workstation to a node, as a step of a plan."""

import hashlib
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, LocalFile, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.threads import AdaptiveSemaphore
from nasclustergui.core.units import format_size
from nasclustergui.machines.files import file_checksum_postcondition
from nasclustergui.machines.scripts import shell

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node

MAX_UPLOAD_BYTES = 1 << 30
UPLOAD_TIMEOUT = 3600.0  # seconds
_RECEIVE = """mkdir -p "${1%/*}" && part=$(mktemp "$1.XXXXXX") || exit
trap 'rm -f "$part"' EXIT
trap 'exit 1' HUP PIPE TERM
cat >"$part" && echo "$2  $part" | sha256sum --check --quiet >&2 && chmod "$3" "$part" && mv -fT "$part" "$1" """
# The file is held in memory, and parallel uploads would share the workstation's bandwidth anyway.
_upload_slot = AdaptiveSemaphore(1)


def upload_step(node: str, file: LocalFile, destination: str, *, mode: str = "644") -> Step:
    """Return the step that replaces `destination` with the file, once all of it has arrived."""
    checksum = file.sha256.lower()
    command = shell(_RECEIVE, destination, checksum, mode, timeout=UPLOAD_TIMEOUT)
    title = _("Copy {file} from {node}") if file.node else _("Upload {file} from this workstation")
    return Step(
        title=title.format(file=Path(file.path).name, node=file.node),
        node=node,
        command=replace(command, stdin_file=replace(file, sha256=checksum), include_in_recording=False),
        driver="nodes",
        undo_text=_("Undo: delete the file"),
        postconditions=(file_checksum_postcondition(destination, checksum),),
    )


def program_step(node: str, file: LocalFile, destination: str) -> Step:
    """Return the `upload_step` for a program that has the option --version."""
    runs = command_succeeds(_("The binary runs on this machine"), Command((destination, "--version")), timeout=0)
    return upload_step(node, file, destination, mode="755").with_postconditions(runs)


def run_with_file(node: Node, command: Command, file: LocalFile, job: Job) -> Result:
    """Run the command with the file as its input. Raises InvalidInput, before anything is sent, for a wrong file."""
    with _upload_slot.hold_slot(job):
        job.raise_if_cancelled()
        return node.run(replace(command, stdin=read_verified(file)), job)


def read_verified(file: LocalFile) -> bytes:
    path = Path(file.path)
    try:
        if path.stat().st_size > MAX_UPLOAD_BYTES or not path.is_file():
            text = _("{file} is not a regular file of at most {size}.")
            raise InvalidInput(text.format(file=path, size=format_size(MAX_UPLOAD_BYTES)))
        content = path.read_bytes()
    except OSError as error:
        text = _("{file} cannot be read on this workstation: {reason}.")
        raise InvalidInput(text.format(file=path, reason=os_error_text(error))) from error
    if hashlib.sha256(content).hexdigest() != file.sha256:
        text = _("{file} does not have the SHA-256 checksum {checksum}.")
        raise InvalidInput(text.format(file=path, checksum=file.sha256))
    return content
