"""Whether a brick's mount is restored at boot. ZFS and dm-crypt cannot run in the lab, so their output is
synthetic.
"""

import os
import subprocess
import sys
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.impact import Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot.model import ObstacleCause, find_obstacles
from nasclustergui.subsystems.gluster.boot.plans import plan_mount_at_boot
from nasclustergui.subsystems.gluster.boot.read import parse_mounts
from nasclustergui.subsystems.gluster.boot.reboot import check_mounts
from nasclustergui.subsystems.gluster.boot.remedies import explain_obstacle, fstab_entry, has_remedy
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.pool import Pool
from tests.recorded.fake_gluster import FakeNodes, make_response
from tests.recorded.pools import state, volume

DISK = "path /srv/a/brick\nmount /srv/a xfs rw,noatime / 8:16 ab-12 DATA  \nsource /dev/sdb\n"
IN_FSTAB = DISK + "fstab UUID=AB-12 xfs defaults\n"
UNIT = DISK + "unit Id=srv-a.mount\nunit_file What=LABEL=DATA\n"
ZFS = "path /tank/b\nmount /tank zfs rw / 0:44    \nsource tank\nzfs mountpoint=/tank\n"
ON_ROOT = "path /srv/a/brick\nmount / ext4 rw / 8:1 cd-34   \nsource /dev/sda1\n"


def obstacles_in(section: str, common: str = ""):
    (mount,) = parse_mounts(make_response("sh", f"{common}@\n{section}end\n"), 1)
    return list(find_obstacles(mount))


@pytest.mark.parametrize(
    ("section", "common", "cause"),
    [
        (DISK, "", ObstacleCause.NOT_CONFIGURED),
        (IN_FSTAB, "entries /srv/a UUID=AB-12 xfs defaults\nentries none /dev/sda2 swap sw\n", None),
        (DISK + "fstab UUID=ef-56 xfs defaults\n", "", ObstacleCause.OTHER_SOURCE),
        (DISK + "fstab /dev/disk/by-id/x xfs nofail\nconfigured /dev/sdb\n", "", None),
        (DISK + "fstab /dev/sdc xfs defaults\nconfigured /dev/sdc\n", "", ObstacleCause.OTHER_SOURCE),
        (DISK + "fstab LABEL=DATA xfs noauto\n", "", ObstacleCause.NOAUTO),
        (DISK + "fstab LABEL=DATA xfs noauto,x-systemd.automount\n", "", None),
        (IN_FSTAB + "unit UnitFileState=masked\n", "", ObstacleCause.UNIT_MASKED),
        (UNIT + "unit UnitFileState=disabled\n", "", ObstacleCause.UNIT_DISABLED),
        (UNIT + "unit UnitFileState=enabled-runtime\n", "", ObstacleCause.UNIT_DISABLED),
        (UNIT + "unit UnitFileState=enabled\n", "", None),
        (UNIT + "unit UnitFileState=static\nunit RequiredBy=glusterd.service\n", "", None),
        (UNIT + "automount enabled\n", "", None),
        (ON_ROOT, "entries / UUID=cd-34 ext4 defaults\n", None),
        (ON_ROOT, "entries /srv/a UUID=ab-12 xfs nofail\n", ObstacleCause.COVERED),
        ("path /run/b\nmount /run tmpfs rw / 0:9    \nsource tmpfs\n", "", ObstacleCause.VOLATILE),
        ("path /run/gluster/snaps/1/brick1/b\nmount /run/gluster/snaps/1/brick1 xfs rw / 253:9    \n", "", None),
        (ZFS + "zfs canmount=on\nzfs service=enabled\n", "", None),
        (ZFS + "zfs canmount=noauto\nzfs service=enabled\n", "", ObstacleCause.ZFS_CANMOUNT),
        (ZFS + "zfs canmount=on\nzfs service=disabled\n", "", ObstacleCause.ZFS_SERVICE),
        (ZFS + "zfs canmount=on\nzfs service=enabled\nzfs keylocation=prompt\n", "", ObstacleCause.NEEDS_PASSPHRASE),
        (ZFS + "zfs mountpoint=legacy\n", "", ObstacleCause.NOT_CONFIGURED),
        (IN_FSTAB + "crypt vault\n", "", ObstacleCause.NOT_IN_CRYPTTAB),
        (IN_FSTAB + "crypt vault\n", "crypttab vault UUID=1 /etc/key luks,noauto\n", ObstacleCause.NOT_IN_CRYPTTAB),
        (IN_FSTAB + "crypt vault\n", "crypttab vault UUID=1 /etc/key luks\n", None),
        (IN_FSTAB + "crypt vault\n", "crypttab vault UUID=1 none tpm2-device=auto\n", None),
        (IN_FSTAB + "crypt vault\n", "crypttab vault UUID=1 none _netdev\nclevis enabled\n", None),
        (IN_FSTAB + "crypt system\n", "root_crypt system\n", None),
    ],
)
def test_boot_obstacles_with_synthetic_output(section, common, cause):
    result = obstacles_in(section, common)
    assert [item.cause for item in result] == ([cause] if cause else [])
    assert all(text for item in result for text in explain_obstacle(item))


def test_volume_with_thin_snapshots_must_be_mounted_by_name():
    origin = "/dev/mapper/group-brick"
    snapshot = f"/dev/mapper/group-{'a0' * 16}_0"
    (mount,) = parse_mounts(make_response("sh", f"@\n{IN_FSTAB}end\n"), 1)
    assert not list(find_obstacles(replace(mount, logical_volume=origin)))
    (obstacle,) = find_obstacles(replace(mount, logical_volume=origin, twins=(snapshot,)))
    assert (obstacle.cause, fstab_entry(obstacle).source) == (ObstacleCause.SHARED_UUID, origin)
    (obstacle,) = find_obstacles(replace(mount, logical_volume=snapshot, twins=(origin,)))
    assert not has_remedy(obstacle)


def test_no_entry_is_proposed_for_a_disk_without_a_stable_name():
    (obstacle,) = obstacles_in(DISK.replace("ab-12", ""))
    assert not has_remedy(obstacle)


@pytest.mark.skipif(sys.platform != "linux", reason="the script is for Linux nodes")
def test_remedy_replaces_only_the_entry_of_this_mount(tmp_path):
    (obstacle,) = obstacles_in(DISK.replace("mount /srv/a", r"mount /srv/a\x20b") + "fstab UUID=old xfs defaults\n")
    before = "UUID=root / ext4 defaults 0 1\nUUID=old /srv/a\\040b/ xfs defaults 0 0\nUUID=x /srv/a xfs defaults"
    (tmp_path / "fstab").write_text(before)
    (tmp_path / "systemctl").symlink_to("/bin/true")
    (step,) = plan_mount_at_boot(obstacle, "node1", "lab").steps
    argv = [word.replace("/etc/", f"{tmp_path}/") for word in step.command.argv]
    subprocess.run(argv, check=True, env={"PATH": f"{tmp_path}:{os.environ['PATH']}"})
    assert (tmp_path / "fstab").read_text().splitlines() == [
        "UUID=root / ext4 defaults 0 1",
        "# UUID=old /srv/a\\040b/ xfs defaults 0 0",
        "UUID=x /srv/a xfs defaults",
        "UUID=ab-12 /srv/a\\040b xfs rw,noatime,nofail,x-systemd.before=glusterd.service 0 0",
    ]
    assert [path.read_text() for path in tmp_path.glob("fstab.before-*")] == [before]


def reboot_effects(script):
    nodes = FakeNodes(script)
    pool_state = state(volume())
    pool = Pool(GlusterClient(nodes), nodes, lambda _job: pool_state, lambda _job: pool_state)
    return list(check_mounts(pool, pool_state, frozenset({"node2"}), "lab", Job("test")))


def test_source_of_a_bind_mount_is_checked_too():
    bound = (
        "path /bricks/d1/data0\nmount /bricks/d1 xfs rw /brick 8:16    \n"
        "fstab /srv/a/brick none bind\nconfigured /srv/a/brick\nsame_directory yes\n"
    )
    (effect,) = reboot_effects(
        lambda _node, words: Result(0, f"@\n{DISK if words[-1] == '/srv/a/brick' else bound}end\n")
    )
    assert (effect.harm, effect.title) == (
        Harm.OUTAGE,
        "Brick node2:/bricks/d1/data0 would stay offline after the reboot",
    )
    assert effect.remedy_plan_factory().title == "Mount /srv/a at boot on node2"


@pytest.mark.parametrize("result", [Result(4, "", "findmnt is not installed"), Result(0, f"@\n{IN_FSTAB}")])
def test_unreadable_mounts_are_unknown(result):
    assert [effect.harm for effect in reboot_effects(lambda _node, _words: result)] == [Harm.UNKNOWN]


@pytest.mark.parametrize("previous", ["off", "noauto"])
def test_undo_restores_the_previous_canmount(previous: str) -> None:
    (obstacle,) = obstacles_in(f"{ZFS}zfs canmount={previous}\nzfs service=enabled\n")
    (step,) = plan_mount_at_boot(obstacle, "node1", "lab").steps
    assert step.undo_command is not None
    assert step.undo_command.argv == ("zfs", "set", f"canmount={previous}", "tank")


@pytest.mark.parametrize(
    ("image_mount", "remedies"), [(DISK, ["Mount /srv/a at boot on node2"]), (IN_FSTAB, []), (ON_ROOT, [])]
)
def test_backing_file_of_a_loop_device_is_checked_too(image_mount: str, remedies: list[str]) -> None:
    loop = (
        "path /bricks/d1/data0\nmount /bricks/d1 xfs rw / 7:0    \nsource /dev/loop0\n"
        "backing_file /srv/a/brick\nfstab /srv/a/brick xfs loop\nconfigured /srv/a/brick\n"
    )
    effects = reboot_effects(
        lambda _node, words: Result(0, f"@\n{image_mount if words[-1] == '/srv/a/brick' else loop}end\n")
    )
    assert [effect.remedy_plan_factory().title for effect in effects] == remedies


def test_backing_file_of_a_device_attached_elsewhere_is_not_followed() -> None:
    (mount,) = parse_mounts(make_response("sh", f"@\n{IN_FSTAB}backing_file /run/host/disk.img\nend\n"), 1)
    assert mount.required_path == ""


@pytest.mark.parametrize("prompts", [True, False])
def test_encrypted_device_without_a_key_file_may_have_a_token(prompts: bool) -> None:
    mounts = f"crypttab vault\tUUID=1\n@\n{IN_FSTAB}crypt vault\nend\n"
    keys = "@prompts\n@end\n" if prompts else "@end\n"
    effects = reboot_effects(lambda _node, words: Result(0, keys if words[-1] == "vault" else mounts))
    assert ["asks for a passphrase" in effect.text for effect in effects] == ([True] if prompts else [])
