"""The demo's shares and people, and its failover volume with a backup job."""

from functools import partial
from pathlib import PurePosixPath

from nasclustergui.cluster.file_server.protection.read import read_protection_facts
from nasclustergui.core.job import Job
from nasclustergui.machines.usage.recording import record_usage
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.changes.read import read_changes
from nasclustergui.subsystems.share.changes.recording import record_changes
from nasclustergui.subsystems.share.model.changes import ChangeQuery
from nasclustergui.subsystems.share.model.failover import failover_mount_point
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.usage.read import scan_on_holder
from tests.demo.office.names import FAST, FAST_SHARE, PROJECTS
from tests.demo.office.setup import LOST_FOLDER
from tests.lab.backports import add_backports
from tests.lab.backup_commands import password_option, private_file, save_sheet
from tests.lab.backup_runner import install_restic
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder
from tests.lab.inside import start_on_hub
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS as FAILOVER_ADDRESS
from tests.lab.services.shares import FLOATING_ADDRESSES, SMB_PASSWORD, VOLUME
from tests.lab.smb_cluster import run_app

CLIENT_TIMEOUT = 120.0
DRAWINGS = {"floor-plan.dwg": 86_000_000, "facade.dwg": 41_000_000, "site-survey.pdf": 17_000_000}  # in bytes
BACKUP_JOB = "offsite"
BACKUP_SERVER = "backup.office.example"  # A name of the last node


def fill_shares(lab: Lab) -> None:
    """Share directories of a volume that has the name of the office's, and one of a failover volume."""
    add_backports(lab)
    bricks = [f"node{n}:/bricks/d1/{PROJECTS}" for n in lab.spec.numbers]
    lab.exec(1, "gluster", "volume", "create", PROJECTS, "replica", "3", *bricks)
    lab.exec(1, "gluster", "volume", "set", PROJECTS, "auth.allow", ",".join(map(lab.address, lab.spec.numbers)))
    lab.exec(1, "gluster", "volume", "start", PROJECTS)
    for action in ("stop", "delete"):
        lab.exec(1, "gluster", "--mode=script", "volume", action, VOLUME)
    password_file = lab.paths.root / "smb-password"
    password_file.write_text(SMB_PASSWORD)
    for line in (
        f"setup --volume {PROJECTS} --address {','.join(FLOATING_ADDRESSES)} --netbios-name NAS --workgroup OFFICE",
        f"user create anna --password-file {password_file}",
        f"user create ben --password-file {password_file}",
        "group create planners --member anna --member ben",
        f"create town-hall {PROJECTS} --user anna --reader ben --recycle-bin",
        f"create templates {PROJECTS}",
        "nfs setup",
        f"nfs create website --volume {PROJECTS} --directory bakery-website --rw 10.77.0.40 --ro 10.77.0.0/24"
        " --accept-lost-updates",
    ):
        run_app(lab, "share", *line.split(), "--yes")
    _fill_failover_volume(lab)
    _back_up_failover_volume(lab)
    _change_files(lab)
    for user, address in zip(("anna", "ben"), FLOATING_ADDRESSES, strict=False):
        _stay_connected(lab, user, address)


def _fill_failover_volume(lab: Lab) -> None:
    run_app(lab, "failover-volume", "create", FAST, "--size=8GB", f"--address={FAILOVER_ADDRESS}", "--yes")
    run_app(
        lab, "share", "create", FAST_SHARE, FAST, "--user=@planners", "--recycle-bin", "--previous-versions", "--yes"
    )
    folder = f"{failover_mount_point(FAST)}/{FAST_SHARE}"
    writes = (f"head -c {size} /dev/urandom > {name}" for name, size in DRAWINGS.items())
    script = f"cd {folder} && {' && '.join(writes)} && chown anna:users * && chmod 664 * && sync -f ."
    lab.sh(holder(lab, FAST), script)
    run_app(lab, "share", "snapshot", "schedule", FAST_SHARE, "daily", "--keep=7", "--yes")
    lab.exec(holder(lab, FAST), "systemctl", "start", "nascluster-subvolumes")


def _back_up_failover_volume(lab: Lab) -> None:
    install_restic(lab)
    server = lab.spec.numbers[-1]
    for n in lab.spec.numbers:
        lab.exec(n, "tee", "-a", "/etc/hosts", text=f"{lab.address(server)} {BACKUP_SERVER}\n")
    host_key = lab.exec(server, "cat", "/etc/ssh/ssh_host_ed25519_key.pub").stdout
    target = (
        f"--target=sftp://root@{BACKUP_SERVER}/srv/{BACKUP_JOB}",
        f"--ssh-key={lab.ssh_key}",
        f"--known-hosts={private_file(lab, 'backup-hosts', f'{BACKUP_SERVER} {host_key}')}",
        password_option(lab, "not-in-the-recording"),
    )
    run_app(lab, "backup", "create", BACKUP_JOB, f"--volume={FAST}", *target, "--yes")
    for verb in ("run", "drill"):
        run_app(lab, "backup", verb, BACKUP_JOB, "--yes")
    save_sheet(lab, BACKUP_JOB)


def _change_files(lab: Lab) -> None:
    """Give the change log of each share something to show."""
    put = "put /etc/os-release"
    lost = PurePosixPath(LOST_FOLDER).name  # The scenario's backups have it.
    drawings = "; ".join(f"{put} {lost}/floor-{number}.dwg" for number in range(1, 13))
    for user, share, commands in (
        ("anna", f"{FLOATING_ADDRESSES[0]}/town-hall", f"mkdir {lost}; {drawings}; {put} notes.odt"),
        ("anna", f"{FLOATING_ADDRESSES[1]}/town-hall", f"rename notes.odt minutes.odt; deltree {lost}"),
        ("ben", f"{FLOATING_ADDRESSES[0]}/templates", f"{put} letter-2019.ott; del letter-2019.ott"),
        ("ben", f"{FAILOVER_ADDRESS}/{FAST_SHARE}", f"{put} sketch.dwg; del sketch.dwg"),
    ):
        client = ("smbclient", f"//{share}", f"--user={user}%{SMB_PASSWORD}")
        assert wait_until(partial(_can_list, lab, client), CLIENT_TIMEOUT, pause=2)
        lab.hub(*client, f"--command={commands}")


def _can_list(lab: Lab, client: tuple[str, ...]) -> bool:
    return not lab.hub(*client, "--command=ls", check=False).returncode


def _stay_connected(lab: Lab, user: str, address: str) -> None:
    """Keep a file open until the lab is removed, with a client that waits for its next command."""
    client = ("smbclient", f"//{address}/town-hall", f"--user={user}%{SMB_PASSWORD}")
    assert wait_until(partial(_can_list, lab, client), CLIENT_TIMEOUT, pause=2)
    lab.hub(*client, "--command=put /etc/os-release budget.ods", check=False)  # Not everyone may write.
    waiting_client = ("sh", "-c", '(echo open budget.ods; sleep infinity) | "$@"', "sh", *client)
    start_on_hub(lab.paths, waiting_client, lab.paths.root / f"{user}.log")


def read_shares(session: Session, job: Job) -> None:
    manager = session.require_manager(SHARE)
    assert session.recorder is not None
    for directory in ("/", f"/{FAST_SHARE}"):
        record_usage(session.recorder, scan_on_holder(manager, FAST, directory, job))
    read_protection_facts(session, session.read_all(job), job)
    state = manager.read(job)
    assert state.sessions
    for share in state.shares:
        found = read_changes(manager.nodes, state, share, ChangeQuery(), job)
        record_changes(session.recorder, share.name, found.changes)
