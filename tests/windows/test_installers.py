"""Both installers: install over an earlier version, run, play a recording, and uninstall without leftovers."""

import os
import re
import shutil
import uuid
from dataclasses import replace
from pathlib import Path

import pytest

import nasclustergui
from nasclustergui.core.resources import bundled_path
from tests.lab.shell import run
from tests.windows.build import ROOT, Installers, payload
from tests.windows.installation import Installation, MsiInstallation
from tests.windows.wine import USER, WineMachine

pytestmark = pytest.mark.long
SUBPARTS = ("msi",)

EARLIER_VARIABLE = "NAS_WINDOWS_EARLIER_INSTALLERS"
RECORDED_AUDIT_LOG = ROOT / "tests" / "recorded" / "release_f3df4f8d" / "audit.jsonl"
APP_DATA = f"users/{USER}/AppData"
# The user's data is kept. Windows deletes the uninstaller's copy at the next boot, and owns windows/Installer.
ALLOWED_LEFTOVERS = re.compile(
    rf"{APP_DATA}/(Roaming|Local)/nasclustergui(/|$)|{APP_DATA}/Local/Temp/~nsu|windows/Installer$|users/{USER}/Downloads/"
)
UNREACHABLE = """
name = "office"
[ssh]
config = ""
[[nodes]]
name = "node1"
host = "127.0.0.1"
port = 9
"""


@pytest.fixture(scope="module")
def earlier_installers(installers: Installers, tmp_path_factory: pytest.TempPathFactory) -> Installers:
    """The installers that NAS_WINDOWS_EARLIER_INSTALLERS names, or else today's, with the MSI relabelled as older."""
    if folder := os.environ.get(EARLIER_VARIABLE):
        return Installers.find(Path(folder))
    msi = tmp_path_factory.mktemp("earlier") / "earlier.msi"
    shutil.copy(installers.msi, msi)
    for name, value in (("ProductVersion", "0.0.1"), ("ProductCode", new_guid())):
        run("msibuild", str(msi), "-q", f"UPDATE `Property` SET `Value` = '{value}' WHERE `Property` = '{name}'")
    run("msibuild", str(msi), "-s", "Earlier version", "NAS Cluster GUI", "x64;1033", new_guid())
    return replace(installers, msi=msi)


def new_guid() -> str:
    return f"{{{uuid.uuid4()}}}".upper()


def store_user_data(app: Installation) -> dict[Path, bytes]:
    """Store a profile, settings and an audit log, and return the files with their contents."""
    profile = app.config_dir / "clusters" / "office.toml"
    profile.parent.mkdir(parents=True)
    profile.write_text(UNREACHABLE)
    settings = app.config_dir / "settings.toml"
    settings.write_text('theme = "dark"\n')
    audit = app.data_dir / "audit.jsonl"
    app.data_dir.mkdir(exist_ok=True)
    shutil.copy(RECORDED_AUDIT_LOG, audit)
    return {file: file.read_bytes() for file in (profile, settings, audit)}


@pytest.mark.parametrize(("name", "kind"), [("setup", Installation), ("msi", MsiInstallation)], ids=["setup", "msi"])
def test_life_cycle(
    name: str,
    kind: type[Installation],
    machine: WineMachine,
    installers: Installers,
    earlier_installers: Installers,
    output: Path,
) -> None:
    app = kind(machine)
    files_before = machine.files()
    with machine.running():
        app.install(earlier_installers)
        user_data = store_user_data(app)
        app.install(installers)
        assert {file: file.read_bytes() for file in user_data} == user_data
        assert len(list(app.folder.glob("library/site-packages/nasclustergui-*.dist-info"))) == 1
        assert app.run("--version").stdout.split() == ["nasclustergui", nasclustergui.__version__]
        assert "office" in app.run("profile", "list").stdout
        assert "intact" in app.run("audit", "verify").stdout
        if kind is Installation:
            setup = machine.home / "Downloads" / installers.setup.name
            assert app.run_script("install_while_running.py", setup).stdout.split() == ["2"]
        app.run_script("import_all.py")
        print(app.run_script("use_standard_library.py").stdout)
        machine.run(app.folder / payload.APP, "--smoke", "--shot", output / f"windows-{name}-start.png")

        recording = machine.home / "Downloads" / "Störung am Montag.nasrec"
        shutil.copy(next(bundled_path("demo").glob("*.nasrec")), recording)
        app.run_script("double_click.py", recording, output / f"windows-{name}-recording.png")
        assert not app.logged_bugs()
    registry = machine.registry()
    uninstall_keys = (key for key in registry.split("\n[") if "\\Uninstall\\" in key.partition("\n")[0])
    assert sum('\n"DisplayName"="NAS Cluster GUI"' in key for key in uninstall_keys) == 1
    assert re.search(r'^"path"=.*NAS Cluster GUI', registry, re.MULTILINE | re.IGNORECASE)
    assert any(file.endswith("Start Menu/Programs/NAS Cluster GUI.lnk") for file in machine.files())

    with machine.running():
        app.uninstall()
    assert {file for file in machine.files() - files_before if not ALLOWED_LEFTOVERS.match(file)} == set()
    assert re.findall(r".*(?:NAS Cluster GUI|nasclustergui|\.nasrec).*", machine.registry()) == []
    assert all(file.exists() for file in user_data)
