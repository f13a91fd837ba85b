"""The events and judges that differ in an office with a failover volume and no GlusterFS."""

import re
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.internal_names import SNAPSHOTS
from tests.faults.clients import ClientFailure
from tests.faults.life import events, judges
from tests.faults.life.documents import TEAM_SHARE, Documents, smbclient
from tests.faults.life.features import add_second_administrator
from tests.faults.life.office import REPLICAS, WAIT_SECONDS, Office
from tests.lab.backups import PASSPHRASE
from tests.lab.failover_cluster import file_system_errors
from tests.lab.procs import wait_until

SNAPSHOT_UNIT = "nascluster-subvolumes"


def add_node(office: Office, random: Random) -> None:
    lab = office.lab
    new = office.add_machine("worker")
    password = office.secret_file(lab.credentials["ssh"]["root"])
    login = f"--password-file={password} --fingerprint={lab.host_key_fingerprint(new.machine)}"
    office.change(f"node add {new.name} {lab.address(new.machine)} --install {login}")


def grow_volume(office: Office, random: Random) -> None:
    disks = " ".join(f"{member.name}:{office.lab.add_disk(member.machine)}" for member in office.members)
    size = f"{2500 + 100 * len(office.state.past_events)}MB"
    office.change(f"storage add-space {office.storage.volume} {disks} --size={size}")


def move_volume(office: Office, random: Random) -> None:
    holder = office.file_server()
    target = random.choice([member for member in office.members if member != holder])
    office.change(f"failover-volume move {office.storage.volume} {target.name}")


def crash_holder(office: Office, random: Random) -> None:
    holder = office.file_server()
    office.lab.poweroff(holder.machine)
    office.members.remove(holder)
    try:
        office.file_server()
    finally:
        office.members.append(holder)
        office.lab.poweron(holder.machine)


def replace_disk(office: Office, random: Random) -> None:
    member = random.choice(office.members)
    disk = random.choice(sorted(office.osd_disks(member).values()))
    new_disk = office.lab.add_disk(member.machine)
    office.change(f"storage replace-disk {member.name} {disk} --new={new_disk} --confirm={member.name}")
    office.lab.remove_disk(member.machine, disk)


def replace_node(office: Office, random: Random) -> None:
    """The new machine gets the old one's data disks."""
    old = random.choice(office.members)
    office.lab.poweroff(old.machine)
    office.members.remove(old)
    events.wait_until_missed(office, old)
    new = office.add_machine(old.role)
    office.lab.move_disks(old.machine, new.machine)
    office.change(
        f"node replace {old.name} {new.name} --host={office.lab.address(new.machine)} {office.first_login(new)}"
    )


def remove_node(office: Office, random: Random) -> None:
    leaving = random.choice([member for member in office.members if member.role == "worker"])
    office.change(f"node remove {leaving.name} --confirm={leaving.name}")
    office.members.remove(leaving)
    office.lab.poweroff(leaving.machine)


def restore_cluster(office: Office, random: Random) -> None:
    """Every system is lost. The data disks and a cluster backup remain."""
    passphrase = office.folder / "passphrase"
    passphrase.write_text(PASSPHRASE)
    backup = f"{office.folder}/{len(office.state.past_events)}.nasbackup --passphrase-file={passphrase}"
    office.change(f"cluster backup {backup}")
    for machine in office.machines:
        office.lab.poweroff(machine)
    for machine in office.machines:
        office.lab.reinstall(machine)
        office.prepare_system(machine)
    office.change(f"cluster restore {backup} --nodes {office.first_login(*office.members)}")
    add_second_administrator(office)


EVENTS: dict[str, events.Event] = {
    "add": add_node,
    "grow": grow_volume,
    "move": move_volume,
    "crash-holder": crash_holder,
    "replace-disk": replace_disk,
    "rebuild": events.rebuild_node,
    "replace": replace_node,
    "remove": remove_node,
    "restore": restore_cluster,
    "replace-credentials": events.replace_credentials,
    "maintain": events.maintain_node,
    "shut-down": events.shut_down,
    "cut-power": events.cut_power,
}


def judge_replicas(office: Office, documents: Documents) -> None:
    """Ceph has every part of the image three times, and btrfs finds all checksums right."""

    def degraded_groups() -> list[str]:
        groups = office.ask_ceph("pg", "ls-by-pool", FAILOVER_POOL)["pg_stats"]
        complete = (group for group in groups if "active+clean" in group["state"] and len(group["acting"]) == REPLICAS)
        return sorted({group["pgid"] for group in groups} - {group["pgid"] for group in complete})

    if not wait_until(lambda: not degraded_groups(), WAIT_SECONDS, pause=5):
        judges.require_none(degraded_groups(), f"placement groups that are not on {REPLICAS} OSDs")
    if errors := file_system_errors(office.lab, office.storage.volume):
        raise ClientFailure(errors)


def judge_snapshots(office: Office, documents: Documents) -> None:
    """Every node has the timer. The holder makes up for a missing snapshot, and a client reads the files from it."""
    scheduled = office.members_running(f"{SNAPSHOT_UNIT}.timer")
    judges.require_none([member.name for member in office.members if member not in scheduled], "no snapshot timer")
    holder = office.file_server().machine
    snapshots = f"{office.storage.mount_point}/{SNAPSHOTS}/shares/{TEAM_SHARE}"
    office.lab.sh(holder, f'for each in {snapshots}/*; do [ ! -e "$each" ] || btrfs subvolume delete "$each"; done')

    def has_snapshot() -> bool:
        office.lab.exec(holder, "systemctl", "start", SNAPSHOT_UNIT, timeout=judges.JOB_SECONDS)
        return bool(office.lab.exec(holder, "ls", snapshots).stdout)

    if not wait_until(has_snapshot, 60, pause=5):  # The timer's own run may have been under way.
        raise ClientFailure("the schedule has taken no snapshot")
    (address,) = office.storage.addresses
    versions = re.findall(r"@GMT-\S+", smbclient(address, TEAM_SHARE, f"allinfo {min(documents.expected(TEAM_SHARE))}"))
    if not versions:
        raise ClientFailure(f"//{address}/{TEAM_SHARE} offers no previous version")
    with TemporaryDirectory() as folder:
        for name, content in documents.expected(TEAM_SHARE).items():
            smbclient(address, TEAM_SHARE, f"get {versions[0]}/{name} {folder}/copy")
            if Path(folder, "copy").read_bytes() != content:
                raise ClientFailure(f"{name} differs in {versions[0]}")


JUDGES: dict[str, judges.Judge] = judges.JUDGES | {"replicas": judge_replicas, "snapshots": judge_snapshots}
