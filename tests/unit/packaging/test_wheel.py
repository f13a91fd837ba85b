"""The wheel contains the application with its icons, fonts and scripts, and works without the checkout."""

import os
import subprocess
import sys
from pathlib import Path
from zipfile import ZipFile

import pytest

pytestmark = pytest.mark.extended

ROOT = Path(__file__).parents[3]
INSPECT_SCRIPT = """
from nasclustergui.core.resources import bundled_path
from nasclustergui.registry import subsystems
print(bundled_path(), len(list(bundled_path("icons").glob("*.svg"))), *(each.id for each in subsystems()))
"""


@pytest.fixture(scope="module")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with the unpacked wheel."""
    folder = tmp_path_factory.mktemp("installed")
    subprocess.run([sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder], cwd=ROOT, check=True)
    (wheel,) = folder.glob("*.whl")
    with ZipFile(wheel) as packed:
        packed.extractall(folder)
    return folder


def run(installed: Path, *words: str) -> str:
    """Run Python against the unpacked wheel instead of the checkout, and return its output."""
    environment = {**os.environ, "PYTHONPATH": str(installed), "HOME": str(installed), "QT_QPA_PLATFORM": "offscreen"}
    words = (sys.executable, "-P", *words)
    return subprocess.run(words, cwd=installed, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout


def test_wheel_contains_everything_it_needs(installed: Path) -> None:
    package = installed / "nasclustergui"
    names = {path.relative_to(package) for path in package.rglob("*.*")}
    resources = {path.relative_to(ROOT) for path in (ROOT / "resources").rglob("*.*")}
    assert {path for path in resources if "__pycache__" not in path.parts} <= names
    assert not [path for path in names if "__pycache__" in path.parts]
    place, icons, *ids = run(installed, "-c", INSPECT_SCRIPT).split()
    assert Path(place) == package / "resources"
    assert int(icons) == len(list((ROOT / "resources" / "icons").glob("*.svg")))
    assert {"gluster", "etcd", "logs", "terminal"} <= set(ids)


def test_translations_are_shipped(installed: Path) -> None:
    script = "from nasclustergui.core import i18n; i18n.set_language('de'); print(i18n._('Cancel'))"
    assert run(installed, "-c", script).strip() == "Abbrechen"


def test_window_opens_and_nothing_refers_to_the_checkout(installed: Path) -> None:
    run(installed, "-m", "nasclustergui", "--smoke", "--shot", "window.png")
    assert (installed / "window.png").stat().st_size > 0
    assert not [path for path in (installed / "nasclustergui").rglob("*.py") if "./run" in path.read_text("utf-8")]
