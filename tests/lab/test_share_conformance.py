"""Each preset of a share passes the tests of smbtorture that a plain Samba passes, except for the known differences."""

from collections.abc import Collection

import pytest

from nasclustergui.subsystems.share.model.share_spec import SharePurpose
from tests.lab.cluster import Lab
from tests.lab.plain_samba import PLAIN_PORT, PLAIN_ROOT, start_plain_samba
from tests.lab.requirements import require_commands
from tests.lab.services.shares import MOUNT_POINT, SMB_USER, VOLUME
from tests.lab.smb_cluster import create_user, run_app, set_up_team_folder, smbclient
from tests.lab.smbtorture import failed_tests, list_tests, run_test
from tests.lab.smbtorture_differences import KNOWN_DIFFERENCES

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares_installed": True}
PARALLEL_TESTS = 8
PLAIN_DIRECTORIES = {f"plain{number}": f"{PLAIN_ROOT}/{number}" for number in range(2 * PARALLEL_TESTS)}
SUBPARTS = ("windows", "homes", "time-machine")
ADMINISTRATOR = "admin1"
WRITABLE_PRESETS = {  # With the options that each needs
    SharePurpose.TEAM: (),
    SharePurpose.WINDOWS: (f"--admin={ADMINISTRATOR}", f"--user={SMB_USER}"),
    SharePurpose.HOMES: (),
    SharePurpose.TIME_MACHINE: ("--size-limit=500MB",),
}


@pytest.fixture(scope="module")
def plain_passes(cluster: Lab) -> list[str]:
    """Set up both servers, and return the tests that the plain Samba passes."""
    require_commands(["smbtorture"])
    set_up_team_folder(cluster)
    create_user(cluster, ADMINISTRATOR)
    start_plain_samba(cluster, PLAIN_DIRECTORIES)
    return passes_of_plain_samba(cluster)


def passes_of_plain_samba(lab: Lab) -> list[str]:
    names = list_tests(lab)
    failures = failed_tests(lab, names, PLAIN_DIRECTORIES, PLAIN_PORT)
    print(f"The plain Samba passes {len(names) - len(failures)} of {len(names)}", flush=True)
    assert len(failures) < len(names) / 3, failures
    return [name for name in names if name not in failures]


def create_shares(lab: Lab, purpose: SharePurpose, volume: str = VOLUME, mount: str = MOUNT_POINT) -> dict[str, str]:
    """Create a share, and copy it for subdirectories. Return the user's directory in each copy."""
    name = f"preset-{purpose}"
    run_app(lab, "share", "create", name, volume, f"--purpose={purpose}", *WRITABLE_PRESETS[purpose], "--yes")
    root = f"{mount}/{name}"
    section = lab.exec(1, "net", "conf", "showshare", name).stdout
    directories = {}
    for number in range(PARALLEL_TESTS):
        copy = f"{name}{number}"
        path = f"{root}/{number}"
        script = (
            f"mkdir {path} && chmod --reference={root} {path} && cat >/run/copy && net conf import /run/copy {copy}"
        )
        lab.exec(1, "sh", "-c", script, text=section.replace(f"[{name}]", f"[{copy}]").replace(root, path))
        if purpose is SharePurpose.WINDOWS:  # An ordinary user with full control, as over a folder of her own
            lab.sh(1, f"chmod o+x {root} && chmod 700 {path} && chown {SMB_USER} {path}")
        directories[copy] = f"{path}/{SMB_USER}" if purpose.has_user_directories else path
    return directories


def test_archive_is_left_unchanged(cluster: Lab, plain_passes: list[str]) -> None:
    """Nearly all tests begin by creating a file, so a read-only share gets only those about creating and deleting."""
    run_app(cluster, "share", "create", "archive", VOLUME, "--purpose=archive", "--yes")
    assert smbclient(cluster, cluster.address(1), "ls", share="archive").returncode == 0
    describe = ("find", f"{MOUNT_POINT}/archive", "-printf", "%p %m %T@ %C@\n")
    before = cluster.exec(1, *describe).stdout
    outputs = [run_test(cluster, name, "archive") for name in plain_passes if name.startswith(("create.", "delete-"))]
    assert any("ACCESS_DENIED" in output for output in outputs)
    assert cluster.exec(1, *describe).stdout == before


@pytest.mark.parametrize("purpose", WRITABLE_PRESETS, ids=str)
def test_preset_behaves_like_a_plain_samba(cluster: Lab, plain_passes: list[str], purpose: SharePurpose) -> None:
    check_preset(cluster, plain_passes, purpose, create_shares(cluster, purpose))


def check_preset(
    cluster: Lab,
    plain_passes: list[str],
    purpose: SharePurpose,
    directories: dict[str, str],
    known: Collection[str] = KNOWN_DIFFERENCES,
) -> None:
    assert run_test(cluster, "connect", next(iter(directories))) == ""
    first_failures = failed_tests(cluster, plain_passes, directories)
    # Many tests give the server only a second for a break or a notification, which the parallel run can exceed.
    repeated = [name for name in first_failures if name not in known]
    unexpected = failed_tests(cluster, repeated, dict([directories.popitem()]))
    failures = [name for name in first_failures if name in known or name in unexpected]
    print(f"{purpose} fails {len(failures)} of {len(plain_passes)}: {failures}; repeated: {repeated}", flush=True)
    assert unexpected == {}
    if purpose is SharePurpose.TEAM:
        assert len(failures) <= 0.03 * len(plain_passes)
