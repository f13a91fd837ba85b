"""An office that loses everything but its backup repository, and the clients that judge what comes back."""

import re
import shlex
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager

from tests.lab.backup_commands import distant_schedules, password_option, private_file, sftp_options
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient
from tests.lab.procs import wait_until
from tests.lab.requirements import lab_name, require_lab
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT
from tests.lab.smb_cluster import SETUP, run_app

REPOSITORY = "/srv/restic"
NFS_UID = 2004  # Of a client's user. The nodes would give it out next.
LIMIT_KIB = 30 * 1024


@contextmanager
def new_machines(nodes: int) -> Iterator[Lab]:
    require_lab()
    name = lab_name("recovery")
    try:
        yield Lab.up(name=name, nodes=nodes, disks=1, etcd=False, shares_installed=True, shell="/bin/sh")
    finally:
        take_down(name)


def change(lab: Lab, line: str, *, status: int = 0) -> str:
    words = shlex.split(line if line.endswith("--dry-run") else f"{line} --yes")
    output = run_app(lab, *words, status=status)
    print(line, output, sep="\n")
    return output


def user_line(lab: Lab, name: str) -> str:
    return f"share user create {name} --password-file={private_file(lab, 'smb-password', f'pw-{name}')}"


def target_options(lab: Lab, n: int = 1) -> str:
    return f"{sftp_options(lab, n, REPOSITORY)} {password_option(lab)} --node node1"


def smb(lab: Lab, user: str, share: str, commands: str, address: str = FLOATING_ADDRESSES[0]) -> str:
    argv = ("smbclient", f"//{address}/{share}", f"--user={user}%pw-{user}", "--timeout=120", f"--command={commands}")
    result = lab.hub(*argv, check=False, timeout=300)
    return result.stdout + result.stderr


def create_office(lab: Lab, run: Callable[[str], object]) -> None:
    """`run` executes a line with the release under test."""
    run(shlex.join(SETUP))
    for name in ("alice", "bob", "carl"):
        run(user_line(lab, name))
    run("share group create hr --member alice")
    run("share create hr files --user @hr --size-limit 30MiB")
    run("share create win files --purpose windows --admin carl")
    run("share permissions set win --allow @hr=modify --allow bob=read")
    run("share user disable carl")
    run("share nfs setup")
    run("share nfs create builds --volume files --directory builds --rw 10.77.0.1")
    lab.exec(1, "chown", str(NFS_UID), f"{MOUNT_POINT}/builds")  # Release 1.0.0 lets only root write.
    run(f"backup create nightly --volume files {target_options(lab)} {distant_schedules()}")
    for share in ("hr", "win"):
        assert "putting file" in smb(lab, "alice", share, f"put {private_file(lab, 'plan', 'salaries')} plan")
    _with_nfs(lab, FLOATING_ADDRESSES[0], lambda client: client.write("/log", b"built"))


def take_repository(lab: Lab) -> str:
    return lab.sh(1, f"tar -cP {REPOSITORY} | base64").stdout


def attach_repository(lab: Lab, archive: str) -> None:
    lab.exec(1, "sh", "-c", "base64 -d | tar -xP", text=archive)
    change(lab, shlex.join(SETUP))
    change(lab, f"backup attach nightly {target_options(lab)}")


def assert_office_works(lab: Lab) -> None:
    for address in FLOATING_ADDRESSES:
        assert "salaries" in smb(lab, "alice", "hr", "get plan -", address)
        assert "salaries" in smb(lab, "alice", "win", "get plan -", address)
        assert "tree connect failed: NT_STATUS_ACCESS_DENIED" in smb(lab, "bob", "hr", "ls", address)
        assert "NT_STATUS_ACCOUNT_DISABLED" in smb(lab, "carl", "win", "ls", address)
        assert _with_nfs(lab, address, lambda client: client.read("/log")) == b"built"
    assert "putting file" in smb(lab, "alice", "hr", f"put {private_file(lab, 'later', 'new')} later")
    assert re.search(rf"\b{LIMIT_KIB} blocks of size 1024", smb(lab, "alice", "hr", "ls"))
    for n in lab.spec.numbers:
        assert lab.sh(n, f"stat -c %U {MOUNT_POINT}/hr/plan").stdout == "alice\n"


def _with_nfs(lab: Lab, address: str, use: Callable[[NfsClient], object]) -> object:
    """A server that has just started refuses to open files during its grace period."""
    outcomes: list[object] = []

    def succeeds() -> bool:
        try:
            with on_hub(lab.name), closing(NfsClient(address, "/builds", uid=NFS_UID)) as client:
                outcomes.append(use(client))
        except OSError as error:
            outcomes.append(error)
        return not isinstance(outcomes[-1], OSError)

    assert wait_until(succeeds, 180, pause=3), outcomes[-1]
    return outcomes[-1]
