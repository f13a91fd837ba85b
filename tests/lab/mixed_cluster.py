"""A cluster of bare nodes and a whole machine, which the setup creates with a volume and its default snapshots.

The bricks are on the machine and on nodes 1 and 2, whose plain disks the lab's stand-in for LVM passes off as thin.
Node 3 is the third manager, because etcd would take a fifth of the machine's emulated processor.
"""

import json
import sys
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

import tomlkit

from nasclustergui.subsystems.gluster.guard.model import MARK_DIRECTORY
from tests.lab.cluster import Lab
from tests.lab.guests.server import DATA_DISK, Server
from tests.lab.new_cluster import MANAGERS, TIMEOUT, Workstation
from tests.lab.patient_program import PATIENT_PROGRAM
from tests.lab.procs import wait_until
from tests.lab.rebuilding import VolumeClient, brick_checksums, change
from tests.lab.shell import Completed
from tests.lab.test_setup_snapshots import RUN_SCHEDULE, install_lvm

LAB = {"nodes": 3, "bare": True, "blank_disks": 1, "snap": True, "whole_machine": True}
MACHINE = 4
BRICK_NODES = (1, 2, MACHINE)
VOLUME = "data"
CLIENT_COPY = f"/root/{VOLUME}"  # on node 1
WAIT_SECONDS = 600
COMMAND_SECONDS = 2400
PLAIN_BRICKS_PROBLEM = f"gluster/{VOLUME}/plain-bricks"
PROGRAM_WITH_MIXED_DISKS = f"""from nasclustergui.cluster.setup.steps import disks, snapshots
from nasclustergui.__main__ import main
BrickDiskSpec = disks.BrickDiskSpec
disks.BrickDiskSpec = lambda name, path, thin: BrickDiskSpec(name, path, thin=name == "{DATA_DISK}")
snapshots.all_disks_are_thin = lambda facts: True
main()"""


class PatientWorkstation(Workstation):
    def run(self, *words: str) -> Completed:
        return self.lab.hub(*self.command(*PATIENT_PROGRAM, *words), check=False, timeout=COMMAND_SECONDS)


class MixedCluster:
    """Changes go through the application. Results are read on the nodes, without it."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        machine = lab.guests[MACHINE]
        assert isinstance(machine, Server)
        self.lab = lab
        self.machine = machine
        self.workstation = PatientWorkstation(lab, folder)
        self.client = VolumeClient(lab, 1, VOLUME)

    def set_up(self) -> None:
        """Run the setup, write files, and let the schedule take a snapshot."""
        workstation = self.workstation
        workstation.describe((*MANAGERS, "worker"), services={"volume": VOLUME})
        description = tomlkit.parse(workstation.file.read_text()).unwrap()
        *_others, third_manager, machine = description["nodes"]
        third_manager["disks"] = []
        machine["disks"] = [DATA_DISK]
        workstation.file.write_text(tomlkit.dumps(description))
        for n in self.lab.spec.numbers:
            install_lvm(self.lab, n)
        setup = (sys.executable, "-c", PROGRAM_WITH_MIXED_DISKS, "setup", str(workstation.file), "--yes")
        self.lab.hub(*workstation.command(*setup), timeout=COMMAND_SECONDS)
        self.write_files()
        self.lab.sh(1, RUN_SCHEDULE, timeout=TIMEOUT)

    def change(self, *words: str) -> dict[str, Any]:
        return change(self.workstation, *words)

    def output_of(self, *words: str) -> str:
        result = self.workstation.run(*words)
        return " ".join((result.stdout + result.stderr).split())

    def wait_for_output(self, text: str, *words: str) -> None:
        wait_for(lambda: text in self.output_of(*words), lambda: self.output_of(*words))

    def on_machine(self, script: str) -> str:
        return self.lab.sh(MACHINE, script, timeout=WAIT_SECONDS).stdout.strip()

    def succeeds_on_machine(self, script: str) -> bool:
        return self.lab.sh(MACHINE, script, check=False, timeout=WAIT_SECONDS).returncode == 0

    def write_files(self) -> None:
        self.client.write(server=1)

    def take_snapshot(self) -> None:
        self.change("gluster", "snapshot", "create", f"manual-{uuid.uuid4().hex[:8]}", VOLUME)

    def brick_path(self, n: int) -> str:
        """Return the path of the brick on node `n`. The machine's depends on the order in which it found its disks."""
        script = f"sed -n 's/^path=//p' /var/lib/glusterd/vols/{VOLUME}/bricks/{self.lab.address(n)}:*"
        return self.lab.sh(n, script, timeout=WAIT_SECONDS).stdout.strip()

    def data_disk(self) -> str:
        """Return the serial number of the machine's data disk."""
        return self.on_machine("lsblk -nro SERIAL | grep DATA")

    def reboot(self) -> None:
        """Reboot the machine in good order."""
        boot_id = self.on_machine("cat /proc/sys/kernel/random/boot_id")
        self.succeeds_on_machine("systemctl reboot")
        self.machine.close_ssh()
        is_new_boot = f"! grep -q {boot_id} /proc/sys/kernel/random/boot_id"
        wait_for(lambda: self.succeeds_on_machine(is_new_boot), lambda: "The machine has not booted")
        self.wait_until_booted()

    def shut_down(self) -> None:
        self.succeeds_on_machine("systemctl poweroff")
        self.machine.close_ssh()
        wait_for(lambda: not self.machine.process(), lambda: "The machine is still on")

    def wait_until_booted(self) -> None:
        """Wait until glusterd runs. On a busy host the disk is late, and the boot guard then restarts glusterd."""
        wait_for(
            lambda: self.succeeds_on_machine("systemctl is-active glusterd"),
            lambda: self.on_machine("journalctl --boot --unit=glusterd"),
        )

    def checksums(self, n: int) -> str:
        """List the files of the brick on node `n`, or nothing while its disk is not mounted."""
        path = self.brick_path(n)
        is_mounted = self.lab.exec(n, "test", "-d", path, check=False).returncode == 0
        return brick_checksums(self.lab, n, path) if is_mounted else ""

    def differing_bricks(self) -> list[int]:
        """Return the nodes whose brick does not hold exactly the files that the client has written."""
        expected = brick_checksums(self.lab, 1, CLIENT_COPY)
        assert expected
        return [n for n in BRICK_NODES if self.checksums(n) != expected]

    def wait_until_equal(self) -> None:
        """Wait until all bricks are right. No client reads meanwhile, since that would heal them."""
        wait_for(lambda: not self.differing_bricks(), lambda: f"Wrong bricks on {self.differing_bricks()}")

    def wait_until_healthy(self) -> None:
        """Wait until all bricks are connected, healed and trusted, and the application reports no problem."""

        def is_settled() -> bool:
            heals = self.lab.sh(1, f"gluster volume heal {VOLUME} info", check=False, timeout=WAIT_SECONDS).stdout
            return heals.count("Number of entries: 0") == len(BRICK_NODES) and not self.suspect_bricks()

        wait_for(is_settled, lambda: f"Heals are pending, or these nodes have suspect bricks: {self.suspect_bricks()}")
        wait_for(lambda: not self.problems(), lambda: str(self.problems()))

    def suspect_bricks(self) -> list[int]:
        return [n for n in BRICK_NODES if self.lab.exec(n, "ls", MARK_DIRECTORY, check=False).stdout]

    def problems(self) -> list[str]:
        """Return the problems in the status, except the one that the stand-in for LVM causes."""
        return [
            f"{problem['title']}: {problem['text']}"
            for problem in json.loads(self.workstation.run("status", "--json").stdout)["problems"]
            if problem["key"] != PLAIN_BRICKS_PROBLEM
        ]

    def mounted_snapshots(self) -> int:
        """Return how many snapshots the machine has mounted, and can read the client's files from."""
        return int(self.on_machine(f"ls -d /run/gluster/snaps/*/brick*/{VOLUME}/round1/ | wc -l"))

    def assert_intact(self) -> None:
        """Check that the machine has its snapshot and takes new files, and that all bricks and its mount agree."""
        self.wait_until_equal()
        self.wait_until_healthy()
        assert self.mounted_snapshots() == 1
        self.write_files()
        assert not self.differing_bricks()
        self.on_machine(f"mount -t glusterfs localhost:/{VOLUME} /mnt && mountpoint /mnt")
        seen_by_machine = brick_checksums(self.lab, MACHINE, "/mnt")
        self.on_machine("umount /mnt")
        assert seen_by_machine == brick_checksums(self.lab, 1, CLIENT_COPY)
        assert self.on_machine("systemctl --failed --no-legend") == ""


def wait_for(condition: Callable[[], bool], describe_failure: Callable[[], str]) -> None:
    """Poll rarely, since each poll takes processor time from the machine."""
    assert wait_until(condition, WAIT_SECONDS, pause=10), describe_failure()
