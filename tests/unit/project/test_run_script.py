"""The `run` script keeps a working virtual environment and replaces it atomically."""

import hashlib
import os
import platform
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

pytestmark = pytest.mark.extended

SCRIPT = Path(__file__).resolve().parents[3] / "run"
USAGE = "./run lab ARGS…"
TIMEOUT = 30.0  # seconds; far more than needed

LAB = """
import pathlib, sys
print(pathlib.Path(sys.executable).parent.parent, flush=True)
if "--help" in sys.argv[1:2]:
    print("the lab's own help")
elif sys.argv[1:] == ["wait"]:
    sys.stdin.readline()
    import installed
    print(installed.VERSION)
"""
PIP = """#!/bin/sh
echo "$0" >>pip.log
while [ -e hold ]; do sleep 0.02; done
read -r version <requirements.lock
[ "$version" != "# broken" ] || exit 1
for packages in "${0%/bin/pip}"/lib/*/site-packages; do echo "VERSION = '$version'" >"$packages/installed.py"; done
"""
BASE = Path(sys.executable).resolve()
PYTHON = f"""#!/bin/sh
[ "$2" = venv ] || exec {BASE} "$@"
mkdir -p "$3/bin" "$3/lib/python{sys.version_info.major}.{sys.version_info.minor}/site-packages"  # venv takes longer
printf 'home = {BASE.parent}\\nversion = {platform.python_version()}\\n' >"$3/pyvenv.cfg"
ln -s {BASE} "$3/bin/python"
echo "PATH='$PWD/$3/bin':$PATH" >"$3/bin/activate"
cp pip.sh "$3/bin/pip"
"""
OTHER_PYTHON = """#!/bin/sh
echo "Python 3.9.2"
exit 1
"""


class Checkout:
    """A copy of `run` with a fake lab that prints its environment, a fake pip that installs one module, and no apt."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.tools = root / "tools"
        self.venv = root / ".venv"
        self.started = list[subprocess.Popen[str]]()
        (root / "tests" / "lab").mkdir(parents=True)
        (root / "tests" / "lab" / "__main__.py").write_text(LAB)
        shutil.copy(SCRIPT, root / "run")
        self.tools.mkdir()
        self.tool("dpkg-query", '#!/bin/sh\nshift 2\nfor name; do echo "ii :$name:"; done\n')
        self.tool("apt-get", f"#!/bin/sh\ntouch {root}/apt.log\nexit 1\n")
        self.tool("python3", PYTHON)
        self.tool("python3.15", OTHER_PYTHON)
        self.tool("../pip.sh", PIP)
        self.set_requirements("# one")

    def tool(self, name: str, text: str) -> None:
        """Create a program that comes first in PATH."""
        (self.tools / name).write_text(text)
        (self.tools / name).chmod(0o755)

    def set_requirements(self, packages: str) -> None:
        """Change the requirements."""
        (self.root / "requirements.lock").write_text(packages + "\n")

    def start(self, *words: str, program: str = "./run", **more: str) -> subprocess.Popen[str]:
        """Start the script in its own process group."""
        path = f"{self.tools}{os.pathsep}{os.environ['PATH']}"
        environment = {name: value for name, value in os.environ.items() if name not in ("PYTHON", "NAS_VENV")}
        pipe = subprocess.PIPE
        process = subprocess.Popen(
            (program, *words),
            cwd=self.root,
            env={**environment, "PATH": path, **more},
            stdin=pipe,
            stdout=pipe,
            stderr=pipe,
            text=True,
            start_new_session=True,
        )
        self.started.append(process)
        return process

    def run(self, *words: str, code: int = 0, **more: str) -> str:
        """Run the script to completion and return its output."""
        process = self.start(*words, **more)
        out, errors = process.communicate(timeout=TIMEOUT)
        assert process.returncode == code, errors
        return out

    def rebuild(self) -> str:
        """Run the script when a new environment is needed. PYTHON is set so that it uses the fake pip."""
        return self.run("lab", PYTHON="python3")

    def builds(self) -> int:
        """Return how often pip has run."""
        log = self.root / "pip.log"
        return len(log.read_text().splitlines()) if log.exists() else 0

    def folders(self) -> list[str]:
        """Return the names of the existing environments."""
        return sorted(path.name for path in self.root.glob(".venv.d/[0-9]*"))


@pytest.fixture
def checkout(tmp_path: Path) -> Iterator[Checkout]:
    made = Checkout(tmp_path.resolve())
    yield made
    for process in made.started:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
        process.communicate()


def wait_until(condition: Callable[[], bool]) -> None:
    end = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)


def resume(process: subprocess.Popen[str]) -> str:
    """Let a lab that is waiting for input continue, and return its output."""
    out, errors = process.communicate("go on\n", timeout=TIMEOUT)
    assert process.returncode == 0, errors
    return out.strip()


def test_environment_is_kept_regardless_of_the_default_python(checkout: Checkout) -> None:
    first = checkout.run("lab")
    checkout.tool("python3", OTHER_PYTHON)
    assert checkout.run("lab") == first == f"{checkout.venv.resolve()}\n"
    assert checkout.builds() == 1


def test_new_packages_are_installed_with_the_existing_python(checkout: Checkout) -> None:
    checkout.run("lab")
    checkout.tool("python3", OTHER_PYTHON)
    (checkout.venv / "bin" / "python").unlink()
    checkout.tool("../.venv/bin/python", PYTHON)
    checkout.set_requirements("# two")
    assert checkout.run("lab") == f"{checkout.root}/.venv.d/2\n"


@pytest.mark.parametrize("name", ["python3.14", "python3.15"])
def test_versioned_python_is_used_if_the_default_is_too_old(checkout: Checkout, name: str) -> None:
    checkout.tool("python3", OTHER_PYTHON)
    checkout.tool("python3.14", OTHER_PYTHON)
    checkout.tool(name, PYTHON)
    assert checkout.run("lab") == f"{checkout.root}/.venv.d/1\n"


def test_newest_python_is_preferred(checkout: Checkout) -> None:
    checkout.tool("python3.14", PYTHON)
    checkout.tool("python3.15", f'{PYTHON}touch "$3/newest"\n')
    checkout.run("lab")
    assert (checkout.venv / "newest").exists()


def test_environment_with_a_python_that_is_too_old_is_replaced(checkout: Checkout) -> None:
    checkout.run("lab")
    (checkout.venv / "bin" / "python").unlink()
    checkout.tool("../.venv/bin/python", OTHER_PYTHON)
    assert checkout.run("lab") == f"{checkout.root}/.venv.d/2\n"


def test_missing_python_is_named(checkout: Checkout) -> None:
    for name in ("python3", "python3.14", "python3.15"):
        checkout.tool(name, OTHER_PYTHON)
    process = checkout.start("lab")
    _, errors = process.communicate(timeout=TIMEOUT)
    assert process.returncode == 1
    assert "Python 3.14 or newer is needed" in errors


def test_only_an_explicit_python_replaces_a_working_one(checkout: Checkout) -> None:
    first = checkout.run("lab")
    assert checkout.run("lab", PYTHON="python3") == first
    checkout.tool("old", OTHER_PYTHON)
    checkout.run("lab", PYTHON="old", code=1)
    assert checkout.run("lab") == first


def test_environment_location_can_be_overridden(checkout: Checkout, tmp_path: Path) -> None:
    place = tmp_path / "else where" / "env"
    place.parent.mkdir()
    assert checkout.run("lab", NAS_VENV=str(place)) == f"{place.resolve()}\n"
    assert not checkout.venv.exists()


def test_concurrent_run_waits_for_the_first(checkout: Checkout) -> None:
    (checkout.root / "hold").touch()
    first = checkout.start("lab")
    wait_until(lambda: checkout.builds() == 1)
    second = checkout.start("lab")
    assert second.stderr is not None
    assert second.stderr.readline() == "Waiting for another ./run, which sets up .venv …\n"
    (checkout.root / "hold").unlink()
    assert resume(first) == resume(second) == str(checkout.venv.resolve())
    assert checkout.builds() == 1


def test_processes_in_the_old_environment_keep_running(checkout: Checkout) -> None:
    old = checkout.run("lab")
    running = checkout.start("lab", "wait")
    assert running.stdout is not None
    assert running.stdout.readline() == old
    checkout.set_requirements("# two")
    assert checkout.rebuild() != old
    assert resume(running) == "# one"
    assert checkout.folders() == ["1", "2"]
    checkout.set_requirements("# three")
    checkout.rebuild()
    assert checkout.folders() == ["2", "3"]


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_an_interrupted_build_leaves_the_old_environment(checkout: Checkout, number: signal.Signals) -> None:
    old = checkout.run("lab")
    checkout.set_requirements("# two")
    (checkout.root / "hold").touch()
    building = checkout.start("lab", PYTHON="python3")
    wait_until(lambda: checkout.builds() == 2)
    os.killpg(building.pid, number)
    building.communicate(timeout=TIMEOUT)
    assert building.returncode != 0
    assert f"{checkout.venv.resolve()}\n" == old
    if number != signal.SIGKILL:
        assert checkout.folders() == ["1"]
    (checkout.root / "hold").unlink()
    checkout.set_requirements("# one")
    assert checkout.run("lab") == old
    assert checkout.builds() == 2


def test_a_failed_build_leaves_the_old_environment(checkout: Checkout) -> None:
    old = checkout.run("lab")
    checkout.set_requirements("# broken")
    checkout.run("lab", PYTHON="python3", code=1)
    checkout.set_requirements("# one")
    assert checkout.run("lab") == old
    assert checkout.folders() == ["1"]


def create_legacy_environment(checkout: Checkout) -> None:
    """Create the environment as `run` did before it used symlinks."""
    subprocess.run((sys.executable, "-m", "venv", "--without-pip", checkout.venv), check=True)
    made_for = f"{checkout.root}\nPython {platform.python_version()}\n# one\n"
    (checkout.venv / f".ok-{hashlib.sha256(made_for.encode()).hexdigest()[:16]}").touch()


def test_legacy_environment_is_kept_until_packages_change(checkout: Checkout) -> None:
    create_legacy_environment(checkout)
    assert checkout.run("lab") == f"{checkout.venv}\n"
    assert checkout.builds() == 0
    running = checkout.start("-m", "tests.lab", "wait", program=".venv/bin/python")
    assert running.stdout is not None
    running.stdout.readline()
    checkout.set_requirements("# two")
    assert checkout.rebuild() == f"{checkout.root}/.venv.d/1\n"
    assert checkout.venv.is_symlink()
    assert resume(running) == "# two"  # it resolves modules through .venv, as that release did


def test_a_moved_checkout_gets_a_new_environment(checkout: Checkout, tmp_path: Path) -> None:
    checkout.run("lab")
    moved = tmp_path / "moved"
    moved.mkdir()
    for path in list(tmp_path.iterdir()):
        if path != moved:
            path.rename(moved / path.name)
    checkout.root = moved
    checkout.tools = moved / "tools"
    assert checkout.rebuild() == f"{moved.resolve()}/.venv.d/2\n"


@pytest.mark.parametrize(
    "words", ["--help", "-h", "lab --help", "lab up -h", "lab ssh --name x --help", "app --help", "tour --help"]
)
def test_help_installs_nothing(checkout: Checkout, words: str) -> None:
    checkout.tool("dpkg-query", "#!/bin/sh\n")  # reports all packages as missing
    before = sorted(checkout.root.iterdir())
    assert USAGE in checkout.run(*words.split())
    assert sorted(checkout.root.iterdir()) == before


def test_lab_shows_its_own_help_if_the_environment_exists(checkout: Checkout) -> None:
    checkout.run("lab")
    checkout.set_requirements("# two")
    assert "the lab's own help" in checkout.run("lab", "--help")
    assert checkout.builds() == 1


def test_help_option_of_a_command_in_the_lab_is_passed_on(checkout: Checkout) -> None:
    assert USAGE not in checkout.run("lab", "ssh", "--name", "x", "1", "ls", "--help")
    assert checkout.builds() == 1


def test_unknown_command_is_an_error(checkout: Checkout) -> None:
    checkout.run("frobnicate", code=2)


@pytest.mark.skipif(shutil.which("shellcheck") is None, reason="shellcheck is not installed")
def test_shellcheck_finds_nothing() -> None:
    done = subprocess.run(("shellcheck", SCRIPT), capture_output=True, text=True, check=False)
    assert not done.stdout
