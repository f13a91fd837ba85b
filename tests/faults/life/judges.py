"""What must work after each event. The judges ask real clients and the nodes' own tools, never the application."""

import errno
import hashlib
import json
import os
import re
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from datetime import datetime
from itertools import product
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.faults.clients import ClientFailure
from tests.faults.life.documents import (
    EXPORT,
    NFS_UID,
    OUTSIDER,
    SMB_SHARES,
    TEAM_SHARE,
    WATCHED_SHARE,
    Documents,
    read_windows_acl,
    smbclient,
)
from tests.faults.life.office import BACKUP_JOB, REPLICAS, SIZE_LIMIT_MIB, Office
from tests.lab.backup_commands import PASSWORD
from tests.lab.nfs_client import NfsClient, after_grace
from tests.lab.procs import wait_until
from tests.lab.services.shares import VOLUME
from tests.lab.shell import run
from tests.lab.test_setup_snapshots import RUN_SCHEDULE

ALERT_SECONDS = 360  # from the fault; the silence of a planned outage may have to end first
ALERT_END_SECONDS = 150  # for a round of probes, a scrape, and the minute by which the alert outlasts its fault
LOG_SECONDS = 90
JOB_SECONDS = 900


def judge_smb_contents(office: Office, documents: Documents) -> None:
    for address, share in product(office.storage.addresses, SMB_SHARES):
        with TemporaryDirectory() as folder:
            smbclient(address, share, f"lcd {folder}; prompt; recurse; mget *")
            require_none(documents.wrong_files(share, Path(folder)), f"wrong files in //{address}/{share}")


def judge_smb_writes(office: Office, documents: Documents) -> None:
    documents.edit()


def judge_smb_permissions(office: Office, documents: Documents) -> None:
    acls = documents.expected_acls()
    for address in office.storage.addresses:
        changed = [folder for folder, acl in acls.items() if read_windows_acl(address, folder) != acl]
        require_none(changed, f"changed Windows ACLs at {address}")
        for share in SMB_SHARES:
            try:
                smbclient(address, share, "ls", user=OUTSIDER)
            except ClientFailure as error:
                if "NT_STATUS_ACCESS_DENIED" not in str(error):
                    raise
            else:
                raise ClientFailure(f"{OUTSIDER} can list //{address}/{share}")


def judge_size_limit(office: Office, documents: Documents) -> None:
    for address in office.storage.addresses:
        blocks = re.findall(r"(\d+) blocks of size (\d+)", smbclient(address, TEAM_SHARE, "du"))
        size = sum(int(count) * int(block_size) for count, block_size in blocks)
        if size != SIZE_LIMIT_MIB << 20:
            raise ClientFailure(f"//{address}/{TEAM_SHARE} has a size of {size} bytes")


def judge_nfs(office: Office, documents: Documents) -> None:
    after_grace(documents.write_over_nfs)
    expected = documents.expected(EXPORT)
    for address in office.storage.addresses:
        with closing(NfsClient(address, f"/{EXPORT}", uid=NFS_UID)) as owner:
            wrong = [name for name, content in expected.items() if owner.read(f"/{name}") != content]
            require_none(wrong, f"wrong files in {address}:/{EXPORT}")
        with closing(NfsClient(address, f"/{EXPORT}", uid=0)) as squashed_root:
            try:
                squashed_root.lock(f"/{min(expected)}")
            except OSError as error:
                if error.errno not in (errno.EACCES, errno.EPERM):
                    raise
            else:
                raise ClientFailure(f"root can open a user's file for writing at {address}")


def judge_replicas(office: Office, documents: Documents) -> None:
    shares = (*SMB_SHARES, EXPORT)
    copies: Counter[str] = Counter()
    for brick_set in office.brick_sets():
        for brick in brick_set:
            script = f"cd {brick.path} && find {' '.join(shares)} -type f -exec sha256sum {{}} +"
            copies.update(office.lab.sh(brick.member.machine, script).stdout.splitlines())
    expected = (
        f"{hashlib.sha256(content).hexdigest()}  {share}/{name}"
        for share in shares
        for name, content in documents.expected(share).items()
    )
    wrong = [f"{line.split()[1]} ({copies[line]})" for line in expected if copies[line] != REPLICAS]
    require_none(wrong, f"files that are not on {REPLICAS} bricks")


def judge_snapshots(office: Office, documents: Documents) -> None:
    """Every node has the timer, and its command succeeds."""
    scheduled = office.members_running(f"nasclustergui-snapshot-{VOLUME}-weekly.timer")
    for member in scheduled:
        office.lab.sh(member.machine, RUN_SCHEDULE, timeout=JOB_SECONDS)
    require_none([member.name for member in office.members if member not in scheduled], "no snapshot timer")
    if f"auto-{VOLUME}" not in office.lab.exec(office.machines[0], "gluster", "snapshot", "list").stdout:
        raise ClientFailure("the schedule has taken no snapshot")


def judge_backup(office: Office, documents: Documents) -> None:
    """The job's nodes take turns. Only this run can have saved the newest files."""
    runners = office.members_running(f"nascluster-backup@{BACKUP_JOB}.timer")
    if not runners:
        raise ClientFailure("no node has the backup timer")
    runner = runners[len(office.state.past_events) % len(runners)]
    if office.storage.is_failover:
        runner = office.file_server()  # The others leave the run to it.
    unit = f"nascluster-backup-now@{BACKUP_JOB}.service"
    office.lab.exec(runner.machine, "systemctl", "start", "--wait", unit, timeout=JOB_SECONDS)
    with TemporaryDirectory() as folder:
        restic = ("restic", f"--repo={office.repository}", "--no-cache", "--no-lock")
        run(*restic, "restore", "latest", "--tag=good", f"--target={folder}", text=PASSWORD, timeout=JOB_SECONDS)
        for share in (*SMB_SHARES, EXPORT):
            wrong = documents.wrong_files(share, Path(folder, "volumes", office.storage.volume, share))
            require_none(wrong, f"wrong files of {share} in the backup by {runner.name}")


def judge_logs(office: Office, documents: Documents) -> None:
    """One node has a new message of each other node, under that node's name."""
    message = f"life-{os.urandom(6).hex()}"
    search = f"find /var/log/nascluster -type f -mmin -5 -name 'journal*' -exec zgrep -l {message} {{}} +"

    def missing_nodes() -> list[str]:
        missing_by_collector = []
        for collector in office.members:
            office.lab.exec(collector.machine, "systemd-cat", "echo", message)
            files = office.lab.sh(collector.machine, search, check=False).stdout
            senders = [member.name for member in office.members if member != collector]
            missing_by_collector.append([name for name in senders if f"/{name}/" not in files])
        return min(missing_by_collector, key=len)

    if not wait_until(lambda: not missing_nodes(), LOG_SECONDS, pause=5):
        require_none(missing_nodes(), "no collected logs")


def judge_probes(office: Office, documents: Documents) -> None:
    """The alert must not depend on which node survives."""
    probing = office.members_running("nascluster-probes.timer")
    require_none([member.name for member in office.members if member not in probing], "no probes")


Judge = Callable[[Office, Documents], None]
JUDGES: dict[str, Judge] = {
    "replicas": judge_replicas,  # comes first, because reading through a client heals
    "smb-contents": judge_smb_contents,
    "smb-writes": judge_smb_writes,
    "smb-permissions": judge_smb_permissions,
    "size-limit": judge_size_limit,
    "nfs": judge_nfs,
    "snapshots": judge_snapshots,
    "backup": judge_backup,
    "logs": judge_logs,
    "probes": judge_probes,
}


@contextmanager
def expecting_alert(office: Office) -> Iterator[None]:
    """Take a share's directory away during the block, and then until the webhook has received an alert about that.

    After a short event, it first lets the previous alert end, which the new fault would only prolong.
    """
    directory = f"{office.storage.mount_point}/{WATCHED_SHARE}"
    time.sleep(max(0, office.watched_share_restored_at + ALERT_END_SECONDS - time.time()))
    broken_at = time.time()

    def has_arrived() -> bool:
        *complete_lines, _rest = office.notifications.read_text().split("\n")
        return any(
            alert["status"] == "firing"
            and WATCHED_SHARE in alert["labels"].get("check", "")
            and datetime.fromisoformat(alert["startsAt"]).timestamp() > broken_at
            for alert in map(json.loads, complete_lines)
        )

    office.lab.exec(office.file_server().machine, "mv", "-T", directory, f"{directory}.away")
    try:
        yield
        if not wait_until(has_arrived, broken_at + ALERT_SECONDS - time.time(), pause=2):
            raise ClientFailure(f"no alert about the share {WATCHED_SHARE} within {ALERT_SECONDS} s")
    finally:
        machine = office.file_server().machine
        office.lab.exec(machine, "mv", "-T", f"{directory}.away", directory)
        office.lab.exec(machine, "sync", "--file-system", directory)  # The next event may be a power cut.
        office.watched_share_restored_at = time.time()


def require_none(names: list[str], description: str) -> None:
    if names:
        raise ClientFailure(f"{description}: {', '.join(names[:10])}")
