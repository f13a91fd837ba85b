"""`pipx install` works without the lock file, at both ends of the allowed Pythons and dependencies."""

import json
import os
import shutil
import subprocess
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path

import pytest
from bundle import parts
from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet
from packaging.version import Version

from nasclustergui import __version__
from tests.release.requirements import require_commands
from tests.tools.oldest_python import DEMO_COMMANDS, IMPORT_EVERY_MODULE
from tests.tools.parts import ROOT

PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
DEPENDENCIES = [Requirement(text) for text in PROJECT["dependencies"]]
ALLOWED_PYTHONS = SpecifierSet(PROJECT["requires-python"])
PYSIDE_PYTHONS = SpecifierSet(metadata.metadata("PySide6-Essentials")["Requires-Python"])
PYTHONS = list((ALLOWED_PYTHONS & PYSIDE_PYTHONS).filter(f"3.{minor}" for minor in range(100)))
# The demo uses no connection and the smoke test only one page, so these tests exercise the libraries.
LIBRARY_TESTS = (
    "tests/unit/local/test_server_certificate.py",
    "tests/unit/local/test_system_trust.py",
    "tests/unit/remote/docker/test_client.py",
    "tests/unit/remote/ssh/test_login.py::TestKeys",
    "tests/unit/remote/ssh/test_round_trip.py",
    "tests/gui/ui/charts/test_detail_chart.py",
)


@dataclass(frozen=True)
class Installation:
    """The application as pipx has installed it below `folder`."""

    folder: Path

    @property
    def program(self) -> Path:
        return self.folder / "bin" / "nasclustergui"

    @property
    def python(self) -> Path:
        return self.folder / "venvs" / "nasclustergui" / "bin" / "python"

    def run(self, *argv: str | Path, cwd: Path | None = None) -> str:
        """Run a command that must succeed and cannot import from the checkout. Return its output."""
        places = {"PIPX_HOME": "", "PIPX_BIN_DIR": "bin", "PIPX_MAN_DIR": "man"}
        environment = os.environ | {name: str(self.folder / place) for name, place in places.items()}
        environment |= {"PYTHONPATH": "", "QT_QPA_PLATFORM": "offscreen", "NAS_SMOKE_SECONDS": "600"}
        environment["PIPX_DEFAULT_BACKEND"] = "pip"
        result = subprocess.run(argv, cwd=cwd or self.folder, env=environment, capture_output=True, text=True)
        assert result.returncode == 0, result.stdout + result.stderr
        assert "Traceback" not in result.stderr
        return result.stdout


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return parts.build_wheel(tmp_path_factory.mktemp("wheel"))


@pytest.fixture(scope="module", params=[PYTHONS[0], PYTHONS[-1]])
def python(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A Python from conda-forge, with pipx."""
    require_commands("micromamba")
    prefix = tmp_path_factory.mktemp("python") / "environment"
    options = ("--yes", "--no-pyc", "--prefix", prefix, "--override-channels", "--channel", "conda-forge")
    with_gil = f"python={request.param}=*_cp{request.param.replace('.', '')}"
    parts.run("micromamba", "create", *options, with_gil, "pip>=25.1", "pipx")
    yield prefix / "bin" / "python"
    shutil.rmtree(prefix)


def lowest_pin(requirement: Requirement, python: Path) -> str:
    """Return a pin of the oldest allowed release that has a wheel for this Python."""
    command = (python, "-m", "pip", "index", "versions", "--json", "--only-binary", ":all:", requirement.name)
    releases = json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)["versions"]
    return f"{requirement.name}=={min(requirement.specifier.filter(map(Version, releases)))}"


@pytest.fixture(scope="module", params=["lowest", "newest"])
def app(
    request: pytest.FixtureRequest, python: Path, wheel: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Installation]:
    installation = Installation(tmp_path_factory.mktemp("pipx"))
    pins = [lowest_pin(requirement, python) for requirement in DEPENDENCIES if request.param == "lowest"]
    constraints = installation.folder / "constraints.txt"
    constraints.write_text("\n".join(pins))
    pip_arguments = f"--pip-args=--no-compile --constraint {constraints}"
    installation.run(python, "-m", "pipx", "install", "--python", python, pip_arguments, wheel)
    installed = installation.run(python, "-m", "pipx", "runpip", "nasclustergui", "freeze").split()
    print(*installed)
    assert {Requirement(pin) for pin in pins} <= {Requirement(pin) for pin in installed if "==" in pin}
    yield installation
    shutil.rmtree(installation.folder)


def test_every_module_imports(app: Installation) -> None:
    location, count = app.run(app.python, "-c", IMPORT_EVERY_MODULE).splitlines()
    assert Path(location).is_relative_to(app.folder)
    assert int(count) == len(list((ROOT / "nasclustergui").rglob("*.py"))) - 1  # all but the package itself


def test_commands_read_the_demo(app: Installation) -> None:
    assert app.run(app.program, "--version") == f"nasclustergui {__version__}\n"
    assert "gluster" in app.run(app.program, "--help")
    for command in DEMO_COMMANDS:
        assert json.loads(app.run(app.program, "--demo", *command.split(), "--json")), command


def test_window_plays_the_demo(app: Installation) -> None:
    app.run(app.program, "--demo", "--smoke", "--shot", "window.png")
    assert (app.folder / "window.png").stat().st_size > 0


def test_libraries_work(app: Installation, python: Path) -> None:
    tools = [f"{name}=={metadata.version(name)}" for name in ("pytest", "pytest-qt", "hypothesis")]
    app.run(python, "-m", "pipx", "runpip", "nasclustergui", "install", "--no-compile", *tools)
    options = ("-q", "--tb=short", "-p", "no:cacheprovider", "-o", "filterwarnings=")  # Old releases warn of much.
    app.run(app.python, "-m", "pytest", *options, *LIBRARY_TESTS, cwd=ROOT)
