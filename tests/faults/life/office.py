"""The machines and workstations of the campaign. What it knows of them is saved in the lab, for a later run."""

import json
import re
import shlex
import subprocess
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

import tomlkit

from tests.faults.life.documents import Documents
from tests.faults.life.storage import Storage
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.new_cluster import Workstation
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.rebuilding import trust
from tests.lab.restic import RESTIC_SOURCE
from tests.lab.services.shares import VOLUME
from tests.lab.test_lifecycle import finish_installation
from tests.lab.test_setup_snapshots import install_lvm

REPLICAS = 3
COMMAND_SECONDS = 3600
WAIT_SECONDS = 300
BACKUP_JOB = "nightly"
SIZE_LIMIT_MIB = 100


class CommandFailure(Exception):
    """A command of the application did not end with the status 0."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


@dataclass
class Member:
    machine: int  # the number of the lab's node
    name: str
    role: str


@dataclass(frozen=True)
class Brick:
    member: Member
    host: str
    path: str

    @property
    def name(self) -> str:
        return f"{self.host}:{self.path}"


@dataclass
class OfficeState:
    members: list[Member] = field(default_factory=list)
    used_machines: int = 0
    finished_features: list[str] = field(default_factory=list)
    past_events: list[str] = field(default_factory=list)


class Office:
    def __init__(self, lab: Lab, storage: Storage, *, log: Path, program: Sequence[str]) -> None:
        self.lab = lab
        self.storage = storage
        self.folder = lab.paths.root / "office"
        self.documents = Documents(self.folder, storage.addresses)
        self.notifications = self.folder / "notifications.jsonl"
        self.watched_share_restored_at = 0.0
        self.repository = self.folder / "vault" / BACKUP_JOB
        self.first_workstation = Workstation(lab, self.folder / "first")
        self.second_workstation = Workstation(lab, self.folder / "second")
        self._log = log
        self.program = program
        self._state_file = self.folder / "state.json"
        self.first_workstation.folder.mkdir(parents=True, exist_ok=True)
        saved = json.loads(self._state_file.read_text()) if self._state_file.exists() else {}
        self.state = OfficeState(members=[Member(**member) for member in saved.pop("members", [])], **saved)

    def save(self) -> None:
        self._state_file.write_text(json.dumps(asdict(self.state), indent=1))

    @property
    def members(self) -> list[Member]:
        return self.state.members

    @property
    def machines(self) -> list[int]:
        return [member.machine for member in self.members]

    def run(self, line: str) -> str:
        """Run a command of the application as the first administrator, and return its output."""
        return self._run(self.first_workstation, line)

    def run_as_second_administrator(self, line: str) -> str:
        return self._run(self.second_workstation, f"--cluster ~/nas/profile.toml {line}")

    def change(self, line: str) -> None:
        self.run(f"{line} --yes")

    def _run(self, workstation: Workstation, line: str) -> str:
        """The output goes straight to the log, where a long plan can be followed."""
        argv = hub_command(self.lab.paths, workstation.command(*self.program, *shlex.split(line)))
        with self._log.open("a+", errors="replace") as log:
            print(f"\n{time.strftime('%X')} {workstation.folder.name}$ {line}", file=log, flush=True)
            start = log.tell()
            try:
                result = subprocess.run(
                    argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=COMMAND_SECONDS, check=False
                )
            except subprocess.TimeoutExpired:
                raise CommandFailure(f"{line}: no end within {COMMAND_SECONDS} s") from None
            log.seek(start)
            output = log.read()
        if result.returncode:
            raise CommandFailure(f"{line}: exit status {result.returncode}\n{output[-1500:]}", result.returncode)
        return output

    def secret_file(self, secret: str) -> Path:
        file = self.folder / "secret"
        file.touch(0o600)
        file.write_text(secret)
        return file

    def first_login(self, *members: Member) -> str:
        """Return the options for logging in to freshly installed machines."""
        fingerprints = " ".join(trust(self.lab, member.machine) for member in members)
        return f"--password-file={self.secret_file(self.lab.credentials['ssh']['root'])} {fingerprints}"

    def run_setup(self, *new_members: Member) -> None:
        """Describe the cluster as it is to be, and set up the new members."""
        machines = [
            {
                "name": member.name,
                "host": self.lab.address(member.machine),
                "role": member.role,
                "disks": ["/dev/sdb"] if member in new_members else self._prepared_disks(member),
            }
            for member in self.members
        ]
        description = {
            "name": "office",
            "environment": "lab",
            "ssh": {"user": "root", "config": ""},
            **self.storage.description,
            "nodes": machines,
        }
        self.first_workstation.file.write_text(tomlkit.dumps(description))
        self.change(f"setup {self.first_workstation.file} {self.first_login(*new_members)}")

    def _prepared_disks(self, member: Member) -> list[str]:
        return self.lab.exec(member.machine, "awk", '$2 ~ "^/bricks/" { print $1 }', "/proc/mounts").stdout.split()

    def add_machine(self, role: str) -> Member:
        """Switch on an unused machine, and count it as a member."""
        machine = self.state.used_machines + 1
        if machine not in self.lab.spec.numbers:
            raise LabError("all machines of the lab have been used")
        self.state.used_machines = machine
        self.lab.poweron(machine)
        self.prepare_system(machine)
        member = Member(machine, f"nas{machine}", role)
        self.members.append(member)
        return member

    def prepare_system(self, machine: int) -> None:
        """Give a freshly installed machine its firewall, package sources and the stand-in for LVM."""
        finish_installation(self.lab, machine)
        if not self.storage.is_failover:
            install_lvm(self.lab, machine)
        add_backports(self.lab, machine)
        RESTIC_SOURCE.add_to(self.lab, machine)

    def members_running(self, unit: str) -> list[Member]:
        query = ("systemctl", "is-active", unit)
        return [member for member in self.members if self.lab.exec(member.machine, *query, check=False).returncode == 0]

    def file_server(self) -> Member:
        """Return a member that has the volume mounted. For a failover volume, wait until there is exactly one."""
        if not self.storage.is_failover:
            return self.members[0]
        query = ("grep", f" {self.storage.mount_point} btrfs rw", "/proc/mounts")
        holders: list[Member] = []

        def has_one_holder() -> bool:
            holders[:] = (each for each in self.members if self.lab.exec(each.machine, *query, check=False).stdout)
            return len(holders) == 1

        if not wait_until(has_one_holder, WAIT_SECONDS, pause=2):
            raise LabError(f"the volume is mounted on {[member.name for member in holders]}")
        return holders[0]

    def ask_ceph(self, *words: str) -> Any:
        return json.loads(self.lab.exec(self.machines[0], "ceph", "--format=json", *words, timeout=WAIT_SECONDS).stdout)

    def osd_disks(self, member: Member) -> dict[str, str]:
        """Return the disk of each of the member's OSDs, by its number."""
        script = f"""for osd in {" ".join(map(str, self.ask_ceph("osd", "ls")))}; do
            for disk in /dev/sd?; do
                [ ! "$disk" -ef /var/lib/ceph/osd/ceph-$osd/block ] || echo $osd $disk
            done
        done"""
        return dict(map(str.split, self.lab.sh(member.machine, script).stdout.splitlines()))

    def brick_sets(self) -> list[list[Brick]]:
        """Ask GlusterFS for the volume's replica sets."""
        by_uuid = {
            self.lab.sh(member.machine, "sed -n s/^UUID=//p /var/lib/glusterd/glusterd.info").stdout.strip(): member
            for member in self.members
        }
        listing = self.lab.exec(self.machines[0], "gluster", "volume", "info", VOLUME, "--xml").stdout
        listed = re.findall(r'<brick uuid="(.*?)">(.*?):(.*?)<', listing)
        if strangers := [host for uuid, host, _path in listed if uuid not in by_uuid]:
            raise LabError(f"the volume has bricks outside the cluster: {strangers}")
        bricks = [Brick(by_uuid[uuid], host, path) for uuid, host, path in listed]
        return [bricks[start : start + REPLICAS] for start in range(0, len(bricks), REPLICAS)]
