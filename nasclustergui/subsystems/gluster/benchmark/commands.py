"""The commands that install, run and remove resources/gluster/benchmark.py on a node.

Each test is a transient systemd service with a time limit, so it ends and cleans up even if the connection is lost.
"""

from nasclustergui.core.command import Command
from nasclustergui.core.node_library import bundled_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command

FOLDER = "/run/nascluster-benchmark"
TEST_UNIT = "nascluster-benchmark"
LISTENER_UNIT = "nascluster-benchmark-listener"
STOP_SECONDS = 180  # The time that a stopped test gets to remove its files.

READ_RESULTS = Command(("cat", f"{FOLDER}/results.jsonl"), include_in_recording=False)
CHECK_INSTALLED = Command(("test", "-s", f"{FOLDER}/benchmark.py"))
CHECK_REMOVED = Command(("test", "!", "-e", FOLDER))
STOP_TEST_UNITS = unit_command(UnitVerb.STOP, f"{TEST_UNIT}*", timeout=STOP_SECONDS + 30)

_REMOVE = 'systemctl stop "$2*" && rm -rf --one-file-system -- "$1"'


def install() -> Command:
    script = with_replace_file(f'{_REMOVE} && mkdir -m 700 -- "$1" && replace_file --size "$3" "$1/benchmark.py"')
    program = bundled_script("gluster", "benchmark.py").encode()
    return shell(script, FOLDER, TEST_UNIT, str(len(program)), timeout=STOP_TEST_UNITS.timeout, stdin=program)


def remove() -> Command:
    return shell(_REMOVE, FOLDER, TEST_UNIT, timeout=STOP_TEST_UNITS.timeout)


def run_test(*arguments: str | int, time_limit: int) -> Command:
    options = (
        f"--unit={TEST_UNIT}",
        "--wait",
        "--pipe",
        "--property=PrivateMounts=yes",
        "--property=KillMode=mixed",  # The mount must outlive the removal of the test files.
        f"--property=TimeoutStopSec={STOP_SECONDS}",
    )
    return Command(_service(options, arguments, time_limit), timeout=time_limit + STOP_SECONDS + 30)


def listen(port: int, time_limit: int) -> Command:
    return Command(_service((f"--unit={LISTENER_UNIT}", "--service-type=forking"), ("listen", port), time_limit))


def _service(options: tuple[str, ...], arguments: tuple[str | int, ...], time_limit: int) -> tuple[str, ...]:
    literal_arguments = (str(argument).replace("$", "$$") for argument in arguments)  # systemd expands variables.
    program = ("python3", f"{FOLDER}/benchmark.py", *literal_arguments)
    return ("systemd-run", "--quiet", "--collect", *options, f"--property=RuntimeMaxSec={time_limit}", *program)
