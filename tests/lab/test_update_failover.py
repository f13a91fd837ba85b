"""One plan makes the defaults safe in an office that release 1.2.0 has set up on a failover volume, behind firewalls.

The tests build on each other.
"""

from datetime import datetime

import pytest

from tests.bench.watched_lab import checkout_of
from tests.faults.failover.events import without_power
from tests.faults.life import features
from tests.faults.life.documents import TEAM_SHARE, WATCHED_SHARE, smbclient
from tests.faults.life.failover import JUDGES
from tests.faults.life.office import Office
from tests.faults.life.storage import FAILOVER
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder, wait_until_recovered
from tests.lab.netns import on_hub
from tests.lab.office_worker import OfficeWorker
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.test_update_office import read_json

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**FAILOVER.lab_options, "nodes": 3}
EARLIER_RELEASE = "5868f373d"
LETTER = "Written before the update"
WARNINGS = (
    "A crash can lose closed files on failover volumes",
    "Deleted files can bypass the recycle bins",
    f"The settings of share {TEAM_SHARE} need an update",
    "are not restricted",
    "are not reported",
    "can hang while Ceph is down",
    f"The snapshots of {VOLUME} are open",
    "would be lost with",
)


def on_team_share(office: Office, commands: str) -> str:
    with on_hub(office.lab.name):
        return smbclient(ADDRESS, TEAM_SHARE, commands)


def earlier_snapshot(office: Office) -> str:
    names = (snapshot["name"] for snapshot in read_json(office, f"share snapshot list {TEAM_SHARE}"))
    return next(name for name in names if name.startswith("earlier"))


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Office:
    office = Office(cluster, FAILOVER, log=cluster.paths.root / "office.log", program=PROGRAM)
    with checkout_of(EARLIER_RELEASE) as folder, pytest.MonkeyPatch.context() as patch:
        if folder is None:
            pytest.skip("the repository lacks the earlier release")
        patch.setattr(office, "program", ("env", f"--chdir={folder}", "--unset=PYTHONDONTWRITEBYTECODE", *PROGRAM))
        features.set_up_office(office)
        office.change(f"share set {TEAM_SHARE} --recycle-bin")
        on_team_share(office, f"put {office.secret_file(LETTER)} letter; put {office.secret_file(LETTER)} draft")
        office.change(f"share snapshot create {TEAM_SHARE} --label=earlier")
        on_team_share(office, "del draft")
    return office


def test_status_warns_until_the_update(office: Office) -> None:
    def missing_warnings() -> list[str]:
        status = str(read_json(office, "status"))
        return [warning for warning in WARNINGS if warning not in status]

    assert wait_until(lambda: not missing_warnings(), 180, pause=2), missing_warnings()
    office.change("cluster upgrade")
    office.first_workstation.wait_until_healthy()
    assert read_json(office, "cluster upgrade --yes")["changed"] is False
    assert office.run("drift") == "No drift\n"


def test_what_was_stored_is_still_there(office: Office) -> None:
    assert LETTER in on_team_share(office, "get .recycle-alice/draft -")
    assert "draft" in office.run(f"share changes {TEAM_SHARE}")
    taken_at = datetime.strptime(earlier_snapshot(office), "earlier_%Y%m%d-%H%M%S")
    assert LETTER in on_team_share(office, f"get @GMT-{taken_at:%Y.%m.%d-%H.%M.%S}/letter -")


def test_overwriting_restore_keeps_the_present_file(office: Office) -> None:
    on_team_share(office, f"put {office.secret_file('Written afterwards')} letter")
    options = f"--from={earlier_snapshot(office)} --overwrite --confirm={TEAM_SHARE}"
    office.change(f"restore files --share={TEAM_SHARE} letter {options}")
    assert LETTER in on_team_share(office, "get letter -")
    kept = f"cat /srv/failover/{VOLUME}/.snaps/shares/{TEAM_SHARE}/before-restore*/letter"
    assert office.lab.sh(holder(office.lab, VOLUME), kept).stdout == "Written afterwards"


def test_safeguards_hold_in_a_power_cut_and_after_it(office: Office) -> None:
    lab = office.lab
    with OfficeWorker(lab, WATCHED_SHARE, interval=0) as worker:
        worker.wait_for_writes(40)
        with without_power(lab, holder(lab, VOLUME)):
            worker.wait_for_writes()
    assert worker.lost_files() == []
    wait_until_recovered(lab)
    office.first_workstation.wait_until_healthy()
    for n in office.machines:
        assert lab.hub("timeout", "1", "bash", "-c", f": < /dev/tcp/{lab.address(n)}/3300", check=False).returncode
    office.change(f"share set {TEAM_SHARE} --no-recycle-bin")
    lab.sh(holder(lab, VOLUME), f"cd /srv/failover/{VOLUME}/{TEAM_SHARE} && rm -r letter .recycle-alice")
    with on_hub(lab.name):  # The judges expect only the office's documents.
        for judge in JUDGES.values():
            judge(office, office.documents)
