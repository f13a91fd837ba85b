"""A new cluster gets everything back from the backup repository alone. The tests run in order."""

from collections.abc import Iterator
from functools import partial

import pytest

from tests.lab import recovery
from tests.lab.cluster import Lab
from tests.lab.recovery import change, smb
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT

pytestmark = [pytest.mark.lab, pytest.mark.long]
DENIAL = "S-1-22-1-2001:DENIED/0x0/D"


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    with recovery.new_machines(1) as former:
        recovery.create_office(former, partial(change, former))
        former.exec(1, "sharesec", "win", f"--add={DENIAL}")
        change(former, "gluster volume quota files limit-objects /builds 5000")
        change(former, "backup run nightly")
        repository = recovery.take_repository(former)
    with recovery.new_machines(2) as new:
        recovery.attach_repository(new, repository)
        yield new


def test_an_account_with_a_former_id_is_named_before_any_change(lab: Lab) -> None:
    lab.exec(2, "useradd", "--uid=2000", "erin")
    try:
        conflict = "alice had the ID 2000, which now belongs to erin"
        assert conflict in change(lab, "restore all nightly", status=2)
        assert lab.sh(1, f"getent passwd alice; ls {MOUNT_POINT}").stdout == ""
        assert conflict in change(lab, "restore files --volume files hr --dry-run")
    finally:
        lab.exec(2, "userdel", "erin")


def test_everything_comes_back(lab: Lab) -> None:
    output = change(lab, "restore all nightly")
    assert lab.sh(1, "pdbedit -Lw -u alice").stdout.split(":")[3] not in output
    recovery.assert_office_works(lab)
    for address in FLOATING_ADDRESSES:  # Only his SID admits bob.
        assert "salaries" in smb(lab, "bob", "win", "get plan -", address)
    assert DENIAL in lab.exec(2, "sharesec", "win", "--view").stdout
    assert "5000" in lab.sh(1, "gluster volume quota files list-objects /builds", timeout=300).stdout


def test_a_new_user_inherits_nothing_and_the_plan_can_be_repeated(lab: Lab) -> None:
    change(lab, recovery.user_line(lab, "erin"))
    change(lab, "restore all nightly --without-files")
    assert "NT_STATUS_ACCESS_DENIED" in smb(lab, "erin", "win", "get plan -")
    assert "salaries" in smb(lab, "bob", "win", "get plan -")
    assert lab.sh(1, f"find {MOUNT_POINT} -user erin -o -group erin").stdout == ""


def test_a_restored_copy_is_as_closed_as_its_original(lab: Lab) -> None:
    change(lab, "share permissions set win --remove bob --recursive --confirm win")
    change(lab, "share permissions set win --allow bob=read")
    change(lab, "restore files --share win plan")
    copy = lab.sh(1, f"cd {MOUNT_POINT}/win && ls -d plan?*").stdout.strip()
    assert "salaries" in smb(lab, "alice", "win", f'get "{copy}" -')
    assert "NT_STATUS_ACCESS_DENIED" in smb(lab, "bob", "win", f'get "{copy}" -')


def test_a_size_limit_is_noticed_before_anything_is_copied(lab: Lab) -> None:
    lab.sh(1, f"head -c 2M /dev/zero >{MOUNT_POINT}/hr/large")
    change(lab, "gluster volume quota files limit-usage /hr 1MB")
    assert "size limit of /hr" in change(lab, "restore files --share hr plan --dry-run", status=1)
