"""Faults of a machine with its own kernel, GRUB, udev and thin LVM, in a cluster that has snapshots.

Each scenario ends with a boot and equal checksums. They can run one after the other on one cluster.
"""

import re
from collections.abc import Callable

import pytest

from nasclustergui.subsystems.gluster.guard.model import MARK_DIRECTORY
from tests.lab import mixed_cluster
from tests.lab.cluster import Lab
from tests.lab.guests.server_image import KERNEL_UPDATE_SOURCE
from tests.lab.mixed_cluster import MACHINE, VOLUME, MixedCluster, wait_for
from tests.lab.rebuilding import trust

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
SUBPARTS = ("missing_disk", "disk_replacement", "power_cut", "kernel_update", "rebuild")
LAB = mixed_cluster.LAB
FAILED_DISK = ("gluster", "volume", "failed-disk", VOLUME)


@pytest.fixture(scope="module")
def nas(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> MixedCluster:
    nas = MixedCluster(cluster, tmp_path_factory.mktemp("workstation"))
    nas.set_up()
    return nas


def test_setup_survives_a_reboot(nas: MixedCluster) -> None:
    assert nas.on_machine("lvs --noheadings -o segtype").split().count("thin") == 2  # the brick and its snapshot

    nas.reboot()

    nas.assert_intact()


def missing_disk(nas: MixedCluster) -> None:
    disk = nas.data_disk()
    brick = nas.brick_path(MACHINE)
    nas.shut_down()
    nas.machine.pull_disk(disk)
    nas.lab.poweron(MACHINE)
    nas.wait_until_booted()

    nas.wait_for_output("Not mounted", *FAILED_DISK)
    nas.write_files()
    assert not nas.succeeds_on_machine(f"test -e {brick}")  # No brick has appeared on the system disk.

    nas.machine.plug_disk(disk)
    nas.wait_until_equal()
    wait_for(lambda: nas.mounted_snapshots() == 1, lambda: "The snapshot is not mounted")

    nas.reboot()


def disk_replacement(nas: MixedCluster) -> None:
    brick = nas.brick_path(MACHINE)
    mount_point = brick.rpartition("/")[0]
    repair_brick = (*FAILED_DISK, "--brick", f"{nas.lab.address(MACHINE)}:{brick}")
    nas.machine.pull_disk(nas.data_disk())
    nas.write_files()
    nas.wait_for_output("Disk errors", *FAILED_DISK)

    nas.change(*repair_brick, "--unmount", f"--confirm={VOLUME}")
    nas.machine.plug_disk("DATA2")
    wait_for(lambda: nas.succeeds_on_machine("ls /dev/disk/by-id/*DATA2"), lambda: "udev has not found the disk")
    nas.change("node", "disk", "prepare", "nas4", "DATA2", "--replace", "--mount-point", mount_point, "--confirm=nas4")
    nas.change(*repair_brick)
    assert not nas.differing_bricks()

    nas.reboot()
    nas.wait_until_equal()
    nas.wait_for_output("has incomplete snapshots", "status")
    nas.change("gluster", "snapshot", "delete", "volume", VOLUME, f"--confirm={VOLUME}")
    nas.take_snapshot()


def power_cut(nas: MixedCluster) -> None:
    """All nodes lose power, so none notes a pending heal. Only the machine loses its page cache.

    The lost files are new. With all bricks suspect, a lost overwrite would wait for the administrator's choice.
    """
    lab = nas.lab
    nas.on_machine("sync && sysctl vm.dirty_writeback_centisecs=0")  # The loss must not depend on the host's speed.
    nas.client.add_folder(server=1, name="before-the-cut")
    expected = nas.checksums(MACHINE)
    for n in reversed(lab.spec.all_numbers):
        lab.poweroff(n)

    lab.poweron(MACHINE)
    nas.wait_until_booted()
    assert nas.checksums(MACHINE) != expected
    assert nas.on_machine(f"ls {MARK_DIRECTORY}")

    for n in lab.spec.numbers:
        lab.poweron(n)


def kernel_update(nas: MixedCluster) -> None:
    old_kernel = nas.on_machine("uname -r")
    nas.on_machine(f"echo '{KERNEL_UPDATE_SOURCE}' >/etc/apt/sources.list.d/kernel.list")

    nas.change("node", "maintain", "nas4", "--upgrade", "--reboot")

    nas.machine.close_ssh()
    nas.wait_until_booted()
    new_kernel = nas.on_machine("uname -r")
    assert new_kernel != old_kernel
    assert f"vmlinuz-{new_kernel}" in nas.on_machine("cat /boot/grub/grub.cfg")


def rebuild(nas: MixedCluster) -> None:
    """The machine dies with writes in its cache, so its old brick must be refused and filled from the replicas."""
    nas.on_machine("sync && sysctl vm.dirty_writeback_centisecs=0")
    nas.write_files()
    nas.lab.reinstall(MACHINE)
    nas.write_files()

    refusal = nas.output_of("node", "rebuild", "nas4", trust(nas.lab, MACHINE), "--yes")
    assert "lacks changes that no heal would repair" in refusal
    deletion = nas.output_of("gluster", "snapshot", "delete", "volume", VOLUME, f"--confirm={VOLUME}", "--yes")
    (orphan,) = set(re.findall(r"could not remove nas4:(\S+_0)", deletion))
    nas.on_machine(f"lvremove --yes {orphan}")
    nas.change("node", "rebuild", "nas4", "--confirm=nas4")

    assert not nas.differing_bricks()
    nas.take_snapshot()
    nas.reboot()


@pytest.mark.parametrize("scenario", [missing_disk, disk_replacement, power_cut, kernel_update, rebuild])
def test_files_survive(nas: MixedCluster, scenario: Callable[[MixedCluster], None]) -> None:
    assert nas.mounted_snapshots()
    scenario(nas)
    nas.assert_intact()
