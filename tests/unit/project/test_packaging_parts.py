"""What the Windows and macOS packages share: pinned dependencies, trimming and icons."""

import json
import re
import struct
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from tests.tools.parts import OLDEST_PYTHON

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "packaging"))

from bundle import icons, lock, parts, runtime, trim

LOCK = """\
# made by a tool
etcd-client==1.0 \\
    --hash=sha256:aa
    # via nasclustergui (pyproject.toml)
pytest==9 \\
    --hash=sha256:bb
    # via nasclustergui (pyproject.toml)
six==1.17 \\
    --hash=sha256:cc
    # via
    #   etcd-client
    #   other
wire==2 ; sys_platform == 'win32' \\
    --hash=sha256:dd
    # via six
"""


def project(*needs: str) -> str:
    return f"[project]\ndependencies = {list(needs)}\n"


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_only_runtime_dependencies_are_taken_from_lock(line_end: str) -> None:
    found = lock.runtime_requirements(LOCK.replace("\n", line_end), project("Etcd_Client>=1"))
    assert [line.split(" ")[0] for line in found.splitlines() if "==" in line] == [
        "etcd-client==1.0",
        "six==1.17",
        "wire==2",
    ]
    assert found.count("--hash=") == 3


def test_override_replaces_locked_entry() -> None:
    found = lock.runtime_requirements(
        LOCK, project("etcd-client"), "# why\nSix==1.16 \\\n    --hash=sha256:ee\npytest==8\n"
    )
    assert [line.split(" ")[0] for line in found.splitlines() if "==" in line] == [
        "etcd-client==1.0",
        "Six==1.16",
        "wire==2",
    ]


def test_dependency_missing_from_lock_is_reported() -> None:
    with pytest.raises(ValueError, match="lacks grpcio"):
        lock.runtime_requirements(LOCK, project("six", "grpcio>=1"))


def test_real_lock_has_runtime_dependencies_but_no_test_tools() -> None:
    found = lock.runtime_requirements((ROOT / "requirements.lock").read_text(), (ROOT / "pyproject.toml").read_text())
    names = {line.partition("==")[0] for line in found.splitlines() if "==" in line}
    assert {"pyside6-essentials", "shiboken6", "paramiko", "cryptography", "grpcio"} <= names
    assert not names & {"pytest", "mypy", "ruff", "pywin32"}
    assert "pywin32-ctypes" in names  # The keyring needs it.


def test_every_dependency_is_pinned_by_hash() -> None:
    for file in (ROOT / "packaging").glob("*/*.txt"):
        entries = [entry for entry in file.read_text().split("\n") if "==" in entry]
        assert entries, file
        assert all(entry.endswith("\\") for entry in entries), file  # Its hashes follow.


@pytest.mark.parametrize(
    ("name", "platform"),
    [
        ("linux/python.lock", "linux-64"),
        ("windows/python.lock", "win-64"),
        ("macos/python-arm64.lock", "osx-arm64"),
        ("macos/python-x86_64.lock", "osx-64"),
    ],
)
def test_python_is_a_final_release_pinned_by_hash(name: str, platform: str) -> None:
    _comments, packages = (ROOT / "packaging" / name).read_text().split("@EXPLICIT\n")
    assert re.search(rf"/python-{re.escape(parts.PYTHON)}\.\d+-\w+_cp\d+\.conda#", packages)
    pin = rf"https://conda\.anaconda\.org/conda-forge/({platform}|noarch)/\S+#[0-9a-f]{{64}}"
    assert all(re.fullmatch(pin, line) for line in packages.splitlines())


def test_python_of_the_installers_is_the_oldest_supported() -> None:
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    assert settings["project"]["requires-python"] == f">={parts.PYTHON}"  # ruff takes its target from this
    assert settings["tool"]["mypy"]["python_version"] == OLDEST_PYTHON == parts.PYTHON


def test_workflows_use_the_python_of_the_checkout() -> None:
    workflows = "".join(path.read_text("utf-8") for path in (ROOT / ".github" / "workflows").iterdir())
    assert set(re.findall(r"python=(\S+)", workflows)) == {(ROOT / ".python-version").read_text().strip()}


def test_libraries_of_python_are_found_transitively(tmp_path: Path) -> None:
    needs = {"_ssl.pyd": ["LIBSSL.dll", "kernel32.dll"], "libssl.dll": ["crypto.dll"], "Crypto.dll": ["libssl.dll"]}
    create_files(tmp_path, "_ssl.pyd", "bin/libssl.dll", "bin/Crypto.dll", "bin/tk.dll")
    found = runtime.with_dependencies([tmp_path / "_ssl.pyd"], tmp_path / "bin", lambda path: needs[path.name])
    assert {path.name for path in found} == set(needs)


def test_licences_are_those_of_the_copied_files(tmp_path: Path) -> None:
    environment = tmp_path / "environment"
    for name in ("openssl", "tk"):
        create_files(tmp_path, f"environment/lib/{name}.dll", f"environment/conda-meta/{name}.json")
        licences = tmp_path / name / "info" / "licenses"
        licences.mkdir(parents=True)
        (licences / "LICENSE.TXT").write_text(f"Terms of {name}")
        (licences / "LICENSE.DOCX").write_bytes(b"PK")
        record = {"name": name, "version": "3", "license": "MIT", "files": [f"lib/{name}.dll"]}
        record["extracted_package_dir"] = str(tmp_path / name)
        (environment / "conda-meta" / f"{name}.json").write_text(json.dumps(record))
    python = runtime.PythonRuntime(environment)
    python.copy([environment / "lib" / "openssl.dll"], tmp_path / "out")
    python.write_licences(tmp_path / "out" / "licences.txt")
    assert remaining_files(tmp_path / "out") == {"openssl.dll", "licences.txt"}
    assert (tmp_path / "out" / "licences.txt").read_text() == f"openssl 3: MIT\n{'=' * 60}\nTerms of openssl\n"


def test_version_matches_application() -> None:
    from nasclustergui import __version__

    assert parts.version() == __version__


def create_files(folder: Path, *names: str) -> None:
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("")


def remaining_files(folder: Path) -> set[str]:
    return {path.relative_to(folder).as_posix() for path in folder.rglob("*") if path.is_file()}


def test_development_files_are_removed(tmp_path: Path) -> None:
    create_files(
        tmp_path, "numpy/core.py", "numpy/core.pyi", "numpy/lib/tests/test_a.py", "numpy/f2py/x.py", "bin/f2py", "a/b.h"
    )
    trim.remove_development_files(tmp_path)
    assert remaining_files(tmp_path) == {"numpy/core.py"}


def test_unused_qt_modules_are_removed(tmp_path: Path) -> None:
    create_files(tmp_path, "QtCore.pyd", "QtSql.pyd", "QtSvg.abi3.so", "QtQml.abi3.so", "Qt6Core.dll", "__init__.py")
    trim.remove_unused_qt_modules(tmp_path)
    assert remaining_files(tmp_path) == {"QtCore.pyd", "QtSvg.abi3.so", "Qt6Core.dll", "__init__.py"}


ALL_OF_QT = """
import re
import sys
import pyqtgraph
import nasclustergui.window.cluster_opener
from nasclustergui.registry import import_page_modules
import_page_modules()
print(*(name.partition(".")[2] for name in sys.modules if name.startswith("PySide6.Qt")))
"""


@pytest.mark.extended
def test_every_qt_module_that_the_window_loads_is_shipped() -> None:
    done = subprocess.run([sys.executable, "-c", ALL_OF_QT], cwd=ROOT, capture_output=True, text=True, check=True)
    used = set(done.stdout.split())
    assert "QtWidgets" in used
    assert used - {"QtTest"} <= set(trim.QT_MODULES)  # pyqtgraph works without QtTest.


def test_unused_libraries_are_removed_transitively(tmp_path: Path) -> None:
    needs = {"a.dll": {"b.dll"}, "b.dll": set(), "program.pyd": {"c.dll"}, "c.dll": set()}
    create_files(tmp_path, *needs)

    def needed() -> set[Path]:
        return {tmp_path / name for path in tmp_path.iterdir() for name in needs[path.name]}

    trim.remove_unused_libraries(lambda: tmp_path.glob("*.dll"), needed)
    assert remaining_files(tmp_path) == {"program.pyd", "c.dll"}


def test_windows_icon_lists_each_size() -> None:
    icon = icons.ico({16: b"small", 256: b"large picture"})
    assert struct.unpack_from("<HHH", icon) == (0, 1, 2)
    width, *_rest, size, offset = struct.unpack_from("<BBBBHHII", icon, 6 + 16)
    assert width == 0  # 0 means 256.
    assert icon[offset : offset + size] == b"large picture"


def test_macos_icon_has_correct_length() -> None:
    sizes = {size for _name, size in icons.ICNS_TYPES + icons.ICNS_DOUBLE}
    icon = icons.icns({size: b"x" * size for size in sizes})
    assert icon[:4] == b"icns"
    assert struct.unpack_from(">I", icon, 4) == (len(icon),)
    at = 8
    names = []
    while at < len(icon):
        names.append(icon[at : at + 4].decode())
        at += struct.unpack_from(">I", icon, at + 4)[0]
    assert (at, len(names)) == (len(icon), len(icons.ICNS_TYPES + icons.ICNS_DOUBLE))
