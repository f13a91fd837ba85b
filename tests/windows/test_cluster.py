"""The installed application does the main job against a lab, as a user with spaces and umlauts in all paths.

The tests are the stages of one scenario. The nodes decide whether each has worked.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
import tomlkit

from tests.lab.backups import reinstall_all
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.requirements import lab_name
from tests.windows.build import Installers
from tests.windows.installation import Installation
from tests.windows.wine import WineMachine

pytestmark = [pytest.mark.lab, pytest.mark.long]

NUMBERS = (1, 2, 3)
WRITTEN_FOLDERS = "/etc /usr/local /root/.ssh"
# A carriage return at the end of a line, or a path of the workstation
WINDOWS_TRACES = r"\r$|\bC:[\\/]|AppData"


@pytest.fixture(scope="module")
def lab(installers: Installers) -> Iterator[Lab]:
    with Lab.up(nodes=3, name=lab_name("windows"), bare=True, blank_disks=1, authorized_key=False) as lab:
        yield lab


@pytest.fixture(scope="module")
def app(
    lab: Lab, fresh_machine: WineMachine, installers: Installers, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Installation]:
    machine = fresh_machine.clone(tmp_path_factory.mktemp("workstation"))
    with machine.running(lab.paths.hub_netns_file):
        app = Installation(machine)
        app.install(installers)
        yield app
    shutil.rmtree(machine.folder)


def write_document(app: Installation, name: str, text: str) -> Path:
    """Write a file as a Windows editor does, with a byte order mark and CRLF."""
    file = app.machine.home / "Documents" / name
    file.write_text(text, encoding="utf-8-sig", newline="\r\n")
    return file


def wait_until_healthy(app: Installation) -> None:
    def is_healthy() -> bool:
        return app.run("--cluster=office", "status", "--check", "--timeout=240", status=None).returncode == 0

    assert wait_until(is_healthy, 300, pause=5), app.run("--cluster=office", "status", status=None).stdout


def windows_traces(lab: Lab) -> list[str]:
    """Return the nodes' configuration files and scripts that show where they came from."""
    script = (
        f"grep -rlIP '{WINDOWS_TRACES}' {WRITTEN_FOLDERS}; find {WRITTEN_FOLDERS} -name '*\\\\*' ! -name '*\\\\x2d*'"
    )
    return [file for n in NUMBERS for file in lab.sh(n, script).stdout.splitlines()]


def accepted_logins(lab: Lab, n: int) -> str:
    return lab.exec(n, "journalctl", "--unit=ssh", "--grep=Accepted", "--output=cat").stdout


def is_private(path: Path) -> bool:
    """Wine maps an access control list to the mode of the file, and gives the group the rights of the user."""
    return not path.stat().st_mode & 0o007


def in_volume(lab: Lab, command: str) -> str:
    mount = "mkdir -p /mnt/projects && mount -t glusterfs nas1:/projects /mnt/projects"
    return lab.sh(2, f"{mount} && (cd /mnt/projects && {command}) && umount /mnt/projects").stdout


def test_sets_up_bare_nodes_with_a_password(app: Installation, lab: Lab) -> None:
    machines = [
        {"name": f"nas{n}", "host": lab.address(n), "role": "manager", "disks": ["/dev/sdb"]}
        | {"fingerprint": lab.host_key_fingerprint(n)}
        for n in NUMBERS
    ]
    ssh = {"identity_files": [app.machine.windows_path(app.machine.home / ".ssh" / "Schlüssel für NAS")]}
    description = {"name": "office", "environment": "lab", "ssh": ssh, "services": {"volume": "data"}}
    file = write_document(app, "Cluster für Süd.toml", tomlkit.dumps(description | {"nodes": machines}))
    password = write_document(app, "Passwort.txt", "lab-root\n")
    setup = ("setup", file, "--password-file", password)

    script = app.run(*setup, "--script").stdout
    assert script.startswith("#!")
    assert "\r" not in script
    app.run(*setup, "--yes", NASCLUSTERGUI_CA_PASSPHRASE="only for the lab")

    for n in NUMBERS:
        assert "Accepted password for root" in accepted_logins(lab, n)
        lab.exec(n, "systemctl", "is-active", "etcd")
        lab.exec(n, "systemctl", "is-active", "nascluster-heartbeat")
    assert "1 x 3 = 3" in lab.exec(1, "gluster", "volume", "info", "data").stdout
    assert windows_traces(lab) == []


def test_reads_the_status_with_the_new_key(app: Installation, lab: Lab) -> None:
    key = app.machine.home / ".ssh" / "Schlüssel für NAS"
    assert all(map(is_private, (key, *app.config_dir.rglob("*.key"))))
    assert key.with_suffix(".pub").read_text().split()[1] in lab.exec(3, "cat", "/root/.ssh/authorized_keys").stdout
    wait_until_healthy(app)
    assert accepted_logins(lab, 3).splitlines()[-1].startswith("Accepted publickey for root")
    assert "by round trip" in app.run("--cluster=office", "probe").stdout


def test_creates_a_volume_and_opens_a_terminal_with_a_password(app: Installation, lab: Lab, output: Path) -> None:
    profile = tomlkit.parse((app.config_dir / "clusters" / "office.toml").read_text())
    profile["ssh"].update(user="admin", identity_files=[])
    file = write_document(app, "Zugang mit Passwort.toml", tomlkit.dumps(profile))
    app.run("--cluster", file, "node", "list", status=None)  # It must not wait for a prompt that nobody sees.

    app.run_script("use_window.py", file, lab.credentials["ssh"]["admin"], output)

    assert not app.logged_bugs()
    assert "Accepted password for admin" in accepted_logins(lab, 2)
    assert lab.exec(2, "cat", "/home/admin/typed").stdout == "Grüße from nas2\n"
    in_volume(lab, "echo kept > file")
    for n in NUMBERS:
        assert lab.exec(n, "cat", "/bricks/sdb/projects/file").stdout == "kept\n"
    assert "projects" in app.run("--cluster", file, "gluster", "volume", "list").stdout, "the password was forgotten"


def test_restores_the_workstation_and_the_nodes_from_a_backup(app: Installation, lab: Lab) -> None:
    backup = app.machine.home / "Documents" / "Sicherung März.nasbackup"
    options = (backup, "--passphrase-file", write_document(app, "Passphrase.txt", "schön lang und geheim\n"), "--yes")
    app.run("--cluster=office", "etcd", "put", "/cluster/config/site", "Süd", "--yes")
    app.run("--cluster=office", "cluster", "backup", *options)
    assert is_private(backup)

    for folder in (app.config_dir, app.data_dir, app.machine.home / ".ssh"):
        shutil.rmtree(folder)
    trust = reinstall_all(lab)
    password = write_document(app, "Passwort.txt", "lab-root\n")
    app.run("cluster", "restore", *options)
    app.run("cluster", "restore", *options, "--nodes", *trust, "--password-file", password)

    wait_until_healthy(app)
    assert in_volume(lab, "cat file") == "kept\n"
    assert app.run("--cluster=office", "etcd", "get", "/cluster/config/site").stdout.strip() == "Süd"
    assert windows_traces(lab) == []
    assert "intact" in app.run("audit", "verify").stdout
