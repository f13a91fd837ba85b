"""Give a machine a program that another node has."""

from nasclustergui.core.command import Command, LocalFile
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.upload import MAX_UPLOAD_BYTES, UPLOAD_TIMEOUT
from nasclustergui.remote.node import Node, run_checked

_CHUNK_BYTES = 8 << 20
_DESCRIBE_PROGRAM = 'uname -m && { [ ! -x "$1" ] || sha256sum <"$1" | cut -c1-64; }'


def find_program_to_copy(source: Node, path: str, machine: Node, destination: str, job: Job) -> LocalFile | None:
    """Return the source's program, or None if the machine has one. Raises InvalidInput if it cannot be copied."""
    architecture, checksum = _describe_program(machine, destination, job)
    if checksum:
        return None
    source_architecture, checksum = _describe_program(source, path, job)
    if not checksum or architecture != source_architecture:
        text = _("{node} lacks {file}, and {source} has none for its processor.")
        hint = _("Install the version that the other nodes run.")
        raise InvalidInput(text.format(node=machine.name, file=destination, source=source.name), hint=hint)
    return LocalFile(path, checksum, node=source.name)


def _describe_program(node: Node, path: str, job: Job) -> tuple[str, str]:
    output = run_checked(node, shell(_DESCRIBE_PROGRAM, path, timeout=120.0).as_side_effect_free(), job).stdout
    architecture, _newline, checksum = output.strip().partition("\n")
    return architecture, checksum


def fetch_file(node: Node, path: str, job: Job) -> bytes:
    """Read a large file in parts, since output is decoded as text. The receiving command verifies its checksum."""
    chunks = []
    for index in range(MAX_UPLOAD_BYTES // _CHUNK_BYTES):
        argv = ("dd", f"if={path}", f"bs={_CHUNK_BYTES}", f"skip={index}", "count=1", "iflag=fullblock", "status=none")
        result = run_checked(node, Command(argv, timeout=UPLOAD_TIMEOUT, include_in_recording=False), job)
        chunks.append(result.stdout.encode("utf-8", "surrogateescape"))
        if len(chunks[-1]) < _CHUNK_BYTES:
            break
    return b"".join(chunks)
