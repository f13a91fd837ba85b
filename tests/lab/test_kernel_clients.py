"""Linux's own SMB and NFS clients use the default share and exports, mounted with the printed commands."""

from collections.abc import Iterator

import pytest

from tests.lab.cluster import Lab
from tests.lab.guests.kernel_client import (
    KernelClient,
    UserShell,
    printed_nfs_command,
    printed_smb_command,
    set_up_shares,
)
from tests.lab.paths import SCRIPTS
from tests.lab.services.shares import MOUNT_POINT, SHARE

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "guests": 2, "shares_installed": True}
EXPORTS = ("nfs3", "nfs4")
ROUNDS = 10
FIXED_UPSTREAM = "If this release has no such limit, correct the plan's warning and the manual."


@pytest.fixture(scope="module")
def commands(cluster: Lab) -> dict[str, str]:
    set_up_shares(cluster)
    return {SHARE: printed_smb_command(cluster, SHARE)} | {name: printed_nfs_command(cluster, name) for name in EXPORTS}


@pytest.fixture(scope="module")
def clients(cluster: Lab) -> list[KernelClient]:
    return [KernelClient(cluster, n) for n in cluster.guests]


@pytest.fixture
def shells(clients: list[KernelClient], commands: dict[str, str], name: str) -> Iterator[list[UserShell]]:
    """A shell on each client, in the share or export `name`."""
    first, second = clients
    with first.mounted(commands[name]), second.mounted(commands[name]), first.shell() as one, second.shell() as other:
        yield [one, other]


def read(shell: UserShell, file: str) -> str:
    """Return the file's lines, joined by spaces. No process is started, which would take long under emulation."""
    return shell(f"while read line; do printf '%s ' $line; done <{file}")


@pytest.mark.parametrize("name", [SHARE, *EXPORTS])
def test_ordinary_user_runs_git_rsync_and_tar_and_saves_by_rename(
    cluster: Lab, clients: list[KernelClient], commands: dict[str, str], name: str
) -> None:
    with clients[0].mounted(commands[name]):
        clients[0].run((SCRIPTS / "everyday_work.sh").read_text())
    stored = cluster.sh(2, f"cd {MOUNT_POINT}/{name} && cat document unpacked/numbers synced/numbers").stdout
    assert stored.split() == ["final", *[*map(str, range(1, 50001)), "more"] * 2]


@pytest.mark.parametrize("name", EXPORTS)
def test_appended_lines_are_seen_at_once(shells: list[UserShell]) -> None:
    for number in range(ROUNDS):
        writer, reader = reversed(shells) if number % 2 else shells
        writer(f"echo {number} >>appended")
        assert read(reader, "appended").split() == list(map(str, range(number + 1)))


@pytest.mark.parametrize("name", EXPORTS)
def test_new_file_is_found_at_once(shells: list[UserShell]) -> None:
    writer, reader = shells
    for number in range(ROUNDS):
        assert "No such file" in read(reader, f"new{number}")
        writer(f"echo text >new{number}")
        assert read(reader, f"new{number}") == "text"


@pytest.mark.parametrize("name", EXPORTS)
def test_save_leaves_a_renamed_file_alone(shells: list[UserShell]) -> None:
    first, second = shells
    for file in (f"letter{number}" for number in range(ROUNDS)):
        first(f"echo original >{file}")
        assert read(second, file) == "original"
        first(f"mv {file} {file}.old")
        second(f"echo saved >{file}")
        assert (read(first, f"{file}.old"), read(first, file)) == ("original", "saved")


@pytest.mark.parametrize("name", ["nfs4"])
def test_file_replaced_by_rename_is_seen_at_once(shells: list[UserShell]) -> None:
    writer, reader = shells
    for number in range(ROUNDS):
        writer(f"echo {number} >replaced.tmp; mv replaced.tmp replaced")
        assert read(reader, "replaced") == str(number)


@pytest.mark.parametrize("name", ["nfs4"])
def test_lock_on_the_file_itself_loses_no_update(shells: list[UserShell]) -> None:
    shells[0]("echo 100 >counter")
    for shell in shells * ROUNDS:
        assert shell("{ flock 3; read value <counter; echo $((value + 1)) >&3; } 3<>counter") == ""
    assert read(shells[1], "counter") == str(100 + 2 * ROUNDS)


@pytest.mark.parametrize("name", EXPORTS)
def test_known_limit_second_change_within_a_second_is_missed(shells: list[UserShell]) -> None:
    writer, reader = shells

    def reads_old_content(number: int) -> bool:
        writer(f"echo {number} 1<>rewritten")
        return int(read(reader, "rewritten")) < number

    assert any(map(reads_old_content, range(100, 300))), FIXED_UPSTREAM


@pytest.mark.parametrize("name", ["nfs4"])
def test_known_limit_future_time_stays_until_the_file_is_touched(shells: list[UserShell]) -> None:
    writer, reader = shells
    writer("echo one >future; touch -d 2037-06-01 future; echo old >future")
    assert read(reader, "future") == "old"
    writer("sleep 2; echo new >future")
    assert (read(reader, "future"), reader("date -r future +%Y")) == ("old", "2037"), FIXED_UPSTREAM
    writer("touch future")
    assert read(reader, "future") == "new"
    assert reader("date -r future +%Y") != "2037"


@pytest.mark.parametrize("name", ["nfs4"])
def test_known_limit_space_cannot_be_reserved(shells: list[UserShell]) -> None:
    assert "not supported" in shells[0]("fallocate --length 4096 reserved"), FIXED_UPSTREAM
