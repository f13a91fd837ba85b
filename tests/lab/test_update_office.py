"""One plan updates an office that release 1.1.0 has set up behind firewalls, and all that it stored still opens.

Snapshots use the lab's stand-in for LVM. The tests build on each other.
"""

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.bench.watched_lab import checkout_of
from tests.faults.life import features
from tests.faults.life.documents import TEAM_SHARE, smbclient
from tests.faults.life.judges import JUDGES, expecting_alert
from tests.faults.life.office import BACKUP_JOB, COMMAND_SECONDS, Office
from tests.faults.life.storage import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**GLUSTER.lab_options, "nodes": 3}
EARLIER_RELEASE = "b60f2ad01"
LETTER = "Written before the update"
STORED_DATA = (
    "audit list --number=1000",
    "share list",
    "share nfs list",
    "share user list",
    "share group list",
    "gluster snapshot list",
    "gluster snapshot schedules",
    f"backup show {BACKUP_JOB}",
    f"backup retention {BACKUP_JOB}",
    "monitoring receiver list",
    "monitoring rule show cpu",
)
JUDGED_FIELDS = {"health"}  # They are not stored. The new release warns until the update.


def read_json(office: Office, line: str) -> Any:
    command = office.first_workstation.command(*office.program, *line.split(), "--json")
    result = office.lab.hub(*command, check=False, timeout=COMMAND_SECONDS)
    assert result.stdout, result.stderr
    return json.loads(result.stdout)


def differences(earlier: Any, current: Any, path: str) -> Iterator[str]:
    """Yield what is missing from `current` or has another value there. It may have further fields and items."""
    if isinstance(earlier, dict) and isinstance(current, dict):
        for name in earlier.keys() - JUDGED_FIELDS:
            yield from differences(earlier[name], current.get(name), f"{path}/{name}")
    elif isinstance(earlier, list) and isinstance(current, list) and current:
        for index, item in enumerate(earlier):
            yield from min((list(differences(item, candidate, f"{path}/{index}")) for candidate in current), key=len)
    elif earlier != current:
        yield f"{path}: {earlier} is now {current}"


def assert_data_is_whole(office: Office, stored_data: dict[str, Any]) -> None:
    changes: list[str] = []
    for line, data in stored_data.items():
        changes += differences(data, read_json(office, line), line)
    assert not changes, "\n".join(changes)
    office.run("audit verify")


def judge(office: Office, *names: str) -> None:
    with on_hub(office.lab.name):
        for name in names:
            JUDGES[name](office, office.documents)


def on_team_share(office: Office, commands: str) -> str:
    with on_hub(office.lab.name):
        return smbclient(GLUSTER.addresses[0], TEAM_SHARE, commands)


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Office:
    return Office(cluster, GLUSTER, log=cluster.paths.root / "office.log", program=PROGRAM)


@pytest.fixture(scope="module", autouse=True)
def stored_data(office: Office) -> dict[str, Any]:
    """Set the office up with the earlier release, and return what that release reads of it."""
    with checkout_of(EARLIER_RELEASE) as folder, pytest.MonkeyPatch.context() as patch:
        if folder is None:
            pytest.skip("the repository lacks the earlier release")
        patch.setattr(office, "program", ("env", f"--chdir={folder}", "--unset=PYTHONDONTWRITEBYTECODE", *PROGRAM))
        assert office.run("--version") == "nasclustergui 1.1.0\n"
        features.set_up_office(office)
        office.change(f"share set {features.WATCHED_SHARE} --recycle-bin")
        on_team_share(office, f"put {office.secret_file(LETTER)} letter")
        with on_hub(office.lab.name):
            office.documents.edit()
        judge(office, "nfs", "snapshots")
        (snapshot,) = read_json(office, "gluster snapshot list")
        office.change(f"gluster snapshot activate {snapshot['name']}")
        office.change(f"backup run {BACKUP_JOB}")
        on_team_share(office, "del letter")
        return {line: read_json(office, line) for line in STORED_DATA}


def test_stored_data_opens_whole(office: Office, stored_data: dict[str, Any]) -> None:
    assert_data_is_whole(office, stored_data)


def test_one_plan_makes_it_healthy(office: Office, stored_data: dict[str, Any]) -> None:
    office.change("cluster upgrade")
    office.first_workstation.wait_until_healthy()
    assert read_json(office, "status")["verdict"] == "Healthy"
    assert read_json(office, "cluster upgrade --yes")["changed"] is False
    assert office.run("drift") == "No drift\n"
    assert_data_is_whole(office, stored_data)


def test_clients_and_schedules_go_on(office: Office) -> None:
    judge(office, *JUDGES)


@pytest.mark.parametrize("kind", ["backup", "snapshot"])
def test_file_from_before_the_update_is_restored(office: Office, stored_data: dict[str, Any], kind: str) -> None:
    points = {
        "backup": stored_data[f"backup retention {BACKUP_JOB}"]["keep"][0]["id"],
        "snapshot": stored_data["gluster snapshot list"][0]["name"],
    }
    office.change(f"restore files --share={TEAM_SHARE} letter --from={points[kind]}")
    assert LETTER in on_team_share(office, "get letter -; del letter")


def test_receiver_gets_an_alert(office: Office) -> None:
    with expecting_alert(office):
        pass  # Leaving the block fails unless the webhook receives the alert.
