"""The commands that install, run and remove resources/share/benchmark on a node.

It runs as a transient systemd service with a time limit. systemd removes the test files however the service ends, even
if the connection is lost.
"""

import json
import shlex
from collections.abc import Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.share.model.benchmark import BenchmarkPhase, ShareBenchmarkSettings

FOLDER = "/run/nascluster-share-benchmark"
UNIT = "nascluster-share-benchmark"
PROGRAM = ("python3", "-B", f"{FOLDER}/share_benchmark.py")
TIME_LIMIT_SECONDS = 1800
_REMOVAL_SECONDS = 1200
_PROBE_MODULES = ("runner", "network", "files", "programs", "smb", "smb_login", "nfs")
_STOP_TIMEOUT = _REMOVAL_SECONDS + 30.0

STOP = unit_command(UnitVerb.STOP, f"{UNIT}*", timeout=_STOP_TIMEOUT)
CREATE_FOLDER = shell('systemctl stop "$2*" && install -d -m 700 -- "$1"', FOLDER, UNIT, timeout=_STOP_TIMEOUT)
_REMOVE = f"""systemctl stop "$3*" || exit
{{ [ ! -e "$2" ] || {shlex.join(PROGRAM)} remove "$2"; }} && rm -rf -- "$1" || exit
[ -d "${{2%/*}}" ] || {{ echo "The volume is no longer mounted here. Delete $2 where it is." >&2; exit 1; }}"""


def program_files() -> dict[str, str]:
    """Return the contents of the program's files by their paths on a node."""
    sources: list[tuple[str, ...]] = [("probes", f"probe_{name}.py") for name in _PROBE_MODULES]
    sources += [("share", "benchmark", name) for name in ("benchmark_clients.py", "share_benchmark.py")]
    return {f"{FOLDER}/{source[-1]}": resource_text(*source) for source in sources}


def settings_json(settings: ShareBenchmarkSettings, clients: Mapping[str, Mapping[str, object]]) -> str:
    """`clients` has the arguments of each protocol's class in benchmark_clients.py."""
    data = {
        "large_file_bytes": settings.file_size_mib * 2**20,
        "small_files": settings.small_files,
        "entries": settings.entries,
        "seconds": TIME_LIMIT_SECONDS,
        "clients": clients,
    }
    return json.dumps(data)


def measure_command(directory: str, settings: str, phase: BenchmarkPhase) -> Command:
    """`directory` must not contain what systemd expands or unescapes: “$”, “%” and “\\”."""
    removal = (*PROGRAM, "remove", directory)
    options = (
        f"--unit={UNIT}-{phase}",
        "--quiet",
        "--collect",
        "--wait",
        "--pipe",
        f"--property=RuntimeMaxSec={TIME_LIMIT_SECONDS}",
        f"--property=TimeoutStopSec={_REMOVAL_SECONDS}",
        f"--property=ExecStopPost={shlex.join(removal)}",
    )
    argv = ("systemd-run", *options, *PROGRAM, "measure", directory, settings)
    return Command(argv, timeout=TIME_LIMIT_SECONDS + _STOP_TIMEOUT)


def measured_phase(command: Command) -> BenchmarkPhase | None:
    """Return None for any command but those of `measure_command`."""
    starts = {("systemd-run", f"--unit={UNIT}-{phase}"): phase for phase in BenchmarkPhase}
    return next((phase for start, phase in starts.items() if command.argv[:2] == start), None)


def remove_command(directory: str) -> Command:
    """Return the command that removes the program, and any test files that a power failure has left."""
    return shell(_REMOVE, FOLDER, directory, UNIT, timeout=2 * _STOP_TIMEOUT)
