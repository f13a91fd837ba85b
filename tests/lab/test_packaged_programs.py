"""A new user's first day with the installed wheel, and the same cluster seen by the program of the Debian package.

The tests build on each other. Neither program can import from the checkout.
"""

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.faults.life import features
from tests.faults.life.documents import TEAM_SHARE
from tests.faults.life.judges import expecting_alert
from tests.faults.life.office import BACKUP_JOB, Office
from tests.faults.life.storage import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.services.shares import FLOATING_ADDRESSES, SMB_PASSWORD
from tests.lab.standalone_nas import StandaloneNas, running_nas
from tests.tools.package_check import newest
from tests.tools.parts import ROOT

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**GLUSTER.lab_options, "nodes": 3}
SHARE = f"//{FLOATING_ADDRESSES[0]}/{TEAM_SHARE}"
OUTSIDE_CHECKOUT = ("env", "--chdir=/", "--unset=PYTHONPATH", "QT_QPA_PLATFORM=offscreen", "NAS_SMOKE_SECONDS=600")


@pytest.fixture(scope="module")
def wheel_program(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, ...]:
    folder = tmp_path_factory.mktemp("wheel")
    subprocess.run((sys.executable, "-m", "venv", folder), check=True)
    pip = (*OUTSIDE_CHECKOUT, folder / "bin/pip", "--quiet")
    subprocess.run((*pip, "wheel", "--no-deps", "--wheel-dir", folder, ROOT), check=True)
    subprocess.run((*pip, "install", "--no-compile", *folder.glob("*.whl")), check=True)
    return (*OUTSIDE_CHECKOUT, str(folder / "bin/nasclustergui"))


@pytest.fixture(scope="module")
def office(wheel_program: tuple[str, ...], cluster: Lab) -> Office:
    office = Office(cluster, GLUSTER, log=cluster.paths.root / "office.log", program=wheel_program)
    features.install_machines(office)
    features.start_outside_servers(office)
    features.set_up_cluster(office)
    return office


@pytest.fixture(scope="module")
def old(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[StandaloneNas]:
    network = cluster.paths.hub_netns_file
    with running_nas(tmp_path_factory.mktemp("old"), "10.77.0.50", first_id=5001, network=network) as nas:
        yield nas


def test_users_and_files_move_in(office: Office, old: StandaloneNas) -> None:
    people = f"User;Password;Groups\r\nAlice;{SMB_PASSWORD};sales\r\nBob;{SMB_PASSWORD};sales\r\n"
    office.change(f"share user import {office.secret_file(people)}")
    features.add_team_share(office)
    old.sh("mkdir offers; echo first >offers/report; chown -R alice:sales offers")
    keys = f"--ssh-key {old.directory}/key --known-hosts {old.directory}/known_hosts"
    office.change(f"share import create {TEAM_SHARE} ssh://root@{old.address}/srv/data/office {keys}")
    for operation in ("copy", "verify", "finish"):
        office.change(f"share import {operation} {TEAM_SHARE}")
    assert old.smbclient(SHARE, "get offers/report -", user="bob") == "first\n"


def test_deleted_file_is_restored(office: Office, old: StandaloneNas) -> None:
    features.add_backup_job(office)
    office.change(f"backup run {BACKUP_JOB}")
    assert "report" not in old.smbclient(SHARE, "del offers/report; ls offers/*")
    office.change(f"restore files --share {TEAM_SHARE} offers/report --from {BACKUP_JOB}")
    assert old.smbclient(SHARE, "get offers/report -", user="bob") == "first\n"


def test_broken_share_sends_an_alert(office: Office) -> None:
    features.add_receiver(office)
    features.add_watched_share(office)
    with expecting_alert(office):
        pass  # The application stays closed. Leaving the block fails unless the webhook receives the alert.


def assert_window_opens(office: Office, picture: Path) -> None:
    office.run(f"--cluster office --smoke --shot {picture}")
    assert picture.stat().st_size > 0


def test_window_of_the_wheel_reads_the_cluster(office: Office, output: Path) -> None:
    assert_window_opens(office, output / "first-day-wheel.png")


def test_debian_package_changes_the_cluster(
    office: Office, old: StandaloneNas, tmp_path: Path, output: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    subprocess.run((ROOT / "packaging/build", "linux", "--quick", "deb"), check=True)
    subprocess.run(("dpkg-deb", "--extract", newest("*.deb"), tmp_path), check=True)
    monkeypatch.setattr(office, "program", (*OUTSIDE_CHECKOUT, str(tmp_path / "usr/lib/nasclustergui/nasclustergui")))
    office.first_workstation.wait_until_healthy()
    assert json.loads(office.run("status --json"))["verdict"] == "Healthy"
    office.change(f"share user create carol --group sales --password-file={office.secret_file(SMB_PASSWORD)}")
    assert old.smbclient(SHARE, "get offers/report -", user="carol") == "first\n"
    assert_window_opens(office, output / "first-day-deb.png")
