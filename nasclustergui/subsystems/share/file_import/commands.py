"""The commands of the program in resources/share_import."""

from hashlib import sha256

from nasclustergui.core.command import Command
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystems.share.file_import.model import ImportRunKind

PROGRAM = ("/usr/bin/python3", "-ISBXutf8", FILE_IMPORT.main_file)
STATUS_COMMAND = Command((*PROGRAM, "status"), timeout=90.0, include_in_recording=False, read_only=True)


def import_id(share: str) -> str:
    """Return a name for files and units, which a share's own name need not be."""
    return sha256(share.lower().encode(errors="surrogateescape")).hexdigest()[:12]


def import_directory(share: str) -> str:
    return f"/var/lib/nascluster-import/{import_id(share)}"


def import_unit(share: str) -> str:
    return f"nascluster-import-{import_id(share)}.service"


def import_resource(share: str, part: str) -> str:
    return f"import/{import_id(share)}/{part}"


def program_command(action: str, share: str, *options: str) -> Command:
    return Command((*PROGRAM, action, import_id(share), *options), timeout=600.0, include_in_recording=False)


def start_command(share: str, kind: ImportRunKind, *options: str) -> Command:
    """Return a command that ends once the node reports the new run. At a shutdown, the run stops before the bricks."""
    run = program_command(kind.value, share, *options)
    unit = (f"--unit={import_unit(share)}", "--service-type=notify", "--property=After=glusterd.service")
    return Command(("systemd-run", "--collect", *unit, *run.argv), timeout=UNIT_TIMEOUT)
