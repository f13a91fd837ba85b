"""Check that the application runs on the oldest Python it supports, which is the one that the installers ship.

Run `python -m tests.tools.oldest_python`. It exits with 77 if it cannot run here. The first run installs that Python
and the application's dependencies into build/.
"""

import json
import os
import platform
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.tools.parts import OLDEST_PYTHON, ROOT
from tests.tools.results import SKIPPED

sys.path.append(str(ROOT / "packaging"))

from bundle import parts

IMPORT_EVERY_MODULE = """
import importlib, pkgutil, nasclustergui
modules = [module.name for module in pkgutil.walk_packages(nasclustergui.__path__, "nasclustergui.")]
for name in modules:
    importlib.import_module(name)
print(nasclustergui.__file__, len(modules), sep="\\n")
"""
DEMO_COMMANDS = ("status", "gluster volume list", "etcd member list")
TIMEOUT = 900  # seconds; only a failing check waits this long


def run_python(python: Path, home: Path, *arguments: str) -> str:
    """Run Python in the checkout, with the user's files in `home`. Return its output, or raise AssertionError."""
    environment = {"HOME": str(home), "PATH": os.defpath, "LANG": "C.UTF-8", "QT_QPA_PLATFORM": "offscreen"}
    environment["NAS_SMOKE_SECONDS"] = "600"
    argv = (python, *arguments)
    result = subprocess.run(argv, cwd=ROOT, env=environment, capture_output=True, encoding="utf-8", timeout=TIMEOUT)
    assert result.returncode == 0, result.stdout + result.stderr
    assert "Traceback" not in result.stderr, result.stderr
    return result.stdout


def check_application(python: Path, home: Path) -> None:
    version = run_python(python, home, "--version").strip()
    assert version.startswith(f"Python {OLDEST_PYTHON}."), version
    _location, count = run_python(python, home, "-c", IMPORT_EVERY_MODULE).splitlines()
    demo = ("-m", "nasclustergui", "--demo")
    for command in DEMO_COMMANDS:
        assert json.loads(run_python(python, home, *demo, *command.split(), "--json")), command
    run_python(python, home, *demo, "--smoke", "--shot", str(home / "window.png"))
    assert (home / "window.png").stat().st_size > 0
    print(f"{version} imports {count} modules, and plays the demo on the command line and in the window.")


def main() -> int:
    if (sys.platform, platform.machine()) != ("linux", "x86_64"):
        print("Skipped: this needs Linux on x86-64.")
        return SKIPPED
    if not shutil.which("micromamba"):
        print(f"This needs micromamba (https://mamba.readthedocs.io), which gets Python {OLDEST_PYTHON}.")
        return 1 if os.environ.get("CI") else SKIPPED
    programs = parts.application_environment(parts.BUILD / "oldest-python")
    with tempfile.TemporaryDirectory(prefix="nas-oldest-python-") as home:
        check_application(programs / "python", Path(home))
    return 0


if __name__ == "__main__":
    sys.exit(main())
