"""`drbd check`: read a configuration file on this workstation."""

import glob
import os
from argparse import Namespace
from pathlib import Path

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.drbd.config.parse import MAX_FILE_BYTES, Configuration, parse_configuration
from nasclustergui.subsystems.drbd.config.syntax import decode_configuration


def check_file(options: Namespace) -> Exit:
    configuration = read_local_configuration(Path(options.file))
    data = {
        "valid": not configuration.errors,
        "files": list(configuration.files),
        "resources": [to_json_data(resource) | {"protocol": resource.protocol} for resource in configuration.resources],
        "errors": to_json_data(configuration.errors),
    }
    print_result(options, data, _volumes_table(configuration), empty_text=_("No DRBD resources"))
    if not options.json:
        for error in configuration.errors:
            print_stderr(str(error))
    return Exit.INVALID if configuration.errors else Exit.OK


def read_local_configuration(path: Path) -> Configuration:
    """Parse the file and those that it includes. Raises InvalidInput if there is no such file."""
    if not os.path.isfile(path):
        raise InvalidInput(_("{file} is not a file.").format(file=path), field="file")
    return parse_configuration(_absolute(path), _read_text(path), _find_files)


def _absolute(path: Path) -> str:
    return Path(os.path.abspath(path)).as_posix()


def _find_files(folder: str, pattern: str) -> dict[str, str | None]:
    names = [] if "\0" in pattern else glob.glob(pattern, root_dir=folder)
    paths = (Path(folder, name) for name in names)
    return {_absolute(path): _read_text(path) for path in paths if os.path.isfile(path)}


def _read_text(path: Path) -> str | None:
    try:
        return decode_configuration(path.read_bytes()) if path.stat().st_size <= MAX_FILE_BYTES else None
    except OSError:
        return None


def _volumes_table(configuration: Configuration) -> list[tuple[str, ...]]:
    header = (_("Resource"), _("Protocol"), _("Host"), _("Address"), _("Volume"), _("Device"), _("Backing disk"))
    rows = [
        (
            resource.name,
            resource.protocol,
            host.label,
            host.endpoint,
            str(volume.number),
            volume.device,
            volume.disk or DASH,
        )
        for resource in configuration.resources
        for host in resource.hosts
        for volume in host.volumes
    ]
    return [header, *rows]
