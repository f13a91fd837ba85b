"""Add space to a failover volume: clients get what was promised, and a dead disk never fills the others.

Ceph, Samba and btrfs are real, and the kernel's RBD client is a stand-in. A layout writes up to 24 GiB to the host.
"""

import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from nasclustergui.core.failover_volumes import REBUILD_OPTION
from tests.lab.cluster import Lab, take_down
from tests.lab.failover_cluster import CEPH_LAB, RECOVERY_SECONDS
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.requirements import lab_name, require_lab
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
SUBPARTS = ("unequal", "four_nodes")
SHARE = "projects"
MIB = 1 << 20
GIB = 1 << 30
OUT_SECONDS = 2
SHORT_OUT_INTERVAL = (
    f"config set mon mon_osd_down_out_interval {OUT_SECONDS}",
    "config set mon mon_osd_adjust_down_out_interval false",
    "config set mon mon_tick_interval 1",
)


class Layout(NamedTuple):
    """Sizes are in GiB. The OSDs of the first `finished` new disks exist already, as after an interrupted plan."""

    first_disk: int
    new_disks: tuple[int, ...]  # By node; 0 for none
    finished: int
    size: int


LAYOUTS = {
    "second_disk": Layout(first_disk=5, new_disks=(5, 5, 5), finished=1, size=8),
    "unequal": Layout(first_disk=3, new_disks=(5, 6, 8), finished=0, size=6),
    "four_nodes": Layout(first_disk=3, new_disks=(5, 5, 0, 0), finished=2, size=4),
}


@pytest.fixture(scope="module", params=list(LAYOUTS))
def layout(request: pytest.FixtureRequest) -> Layout:
    return LAYOUTS[request.param]


@pytest.fixture(scope="module")
def office(layout: Layout) -> Iterator[Lab]:
    require_lab()
    name = lab_name("space" + "".join(map(str, layout.new_disks)))
    options = {"nodes": len(layout.new_disks), "osd_mb": layout.first_disk << 10, "failover_volume": True}
    try:
        lab = Lab.up(name=name, shell="/bin/sh", etcd=False, **CEPH_LAB | options)
        ceph.run_commands(lab.spec, "config set mgr mgr/balancer/sleep_interval 5")
        create_user(lab, SMB_USER)
        run_app(lab, "share", "create", SHARE, VOLUME, "--yes")
        yield lab
    finally:
        take_down(name)


@pytest.fixture(scope="module")
def samples(tmp_path_factory: pytest.TempPathFactory) -> list[Path]:
    """A large file and a small one."""
    paths = [tmp_path_factory.mktemp("samples") / name for name in ("large", "small")]
    for path, size in zip(paths, (64 * MIB, 4 * MIB), strict=True):
        path.write_bytes(os.urandom(size))
    return paths


def ask(lab: Lab, *words: str) -> Any:
    command = ("--cluster", str(lab.profile_path), "storage", "add-space", VOLUME, *words, "--json")
    return json.loads(lab.hub(*PROGRAM, *command, timeout=600).stdout)


def client(lab: Lab, commands: str) -> str:
    result = smbclient(lab, ADDRESS, f"timeout {RECOVERY_SECONDS}; {commands}", share=SHARE, seconds=RECOVERY_SECONDS)
    output = result.stdout + result.stderr
    assert result.returncode == 0 or "NT_STATUS" in output, output
    return output


def fill(lab: Lab, samples: list[Path], prefix: str) -> int:
    """Write files until the volume is full, and return the size of those that were completed."""
    written = 0
    for sample in samples:
        while "NT_STATUS" not in (output := client(lab, f"put {sample} {prefix}-{written}")):
            written += sample.stat().st_size
        assert "NT_STATUS_DISK_FULL" in output
    return written


def assert_readable(lab: Lab, name: str, sample: Path) -> None:
    copy = sample.with_name("copy")
    copy.unlink(missing_ok=True)
    assert "NT_STATUS" not in client(lab, f"get {name} {copy}")
    assert copy.read_bytes() == sample.read_bytes()


def set_memory(lab: Lab, n: int, mebibytes: int) -> None:
    """The nodes otherwise show the host's memory."""
    script = f"""meminfo=$(sed 's/^MemTotal:.*/MemTotal: {mebibytes << 10} kB/' /proc/meminfo)
        echo "$meminfo" >/run/meminfo; mountpoint -q /proc/meminfo || mount --bind /run/meminfo /proc/meminfo"""
    lab.sh(n, script)


def osds_on(lab: Lab, n: int) -> list[int]:
    return list(ceph.query(lab.spec, "osd", "ls-tree", f"node{n}"))


def memory_targets(lab: Lab, n: int) -> set[int]:
    answers = (
        lab.exec(n, "ceph", "daemon", f"osd.{osd}", "config", "get", "osd_memory_target") for osd in osds_on(lab, n)
    )
    return {int(json.loads(answer.stdout)["osd_memory_target"]) for answer in answers}


def count_out(lab: Lab) -> int:
    counts = ceph.query(lab.spec, "osd", "stat")
    return int(counts["num_osds"] - counts["num_in_osds"])


def test_clients_can_write_what_was_promised(office: Lab, layout: Layout, samples: list[Path]) -> None:
    fill(office, samples, "old")
    disks = [f"node{n}:{office.add_disk(n, size << 10)}" for n, size in enumerate(layout.new_disks, 1) if size]
    set_memory(office, 1, 5000)
    assert "needs 7.5" in run_app(office, "storage", "add-space", VOLUME, *disks, "--yes", status=2)
    set_memory(office, 1, 7800)
    promise = ask(office, *disks, "--estimate")
    assert promise["size"] == layout.size * GIB
    if layout.finished:
        run_app(office, "ceph", "osd", "add", *disks[: layout.finished], "--yes")
    is_room_unused = layout.finished == len(disks)
    assert ask(office, *(() if is_room_unused else disks), "--yes")["state"] == "done"
    assert memory_targets(office, 1) == {1920 * MIB}

    written = fill(office, samples, "new")
    fullest = max(osd["utilization"] for osd in ceph.query(office.spec, "osd", "df")["nodes"])
    print(f"promised {promise['gain'] // MIB} MiB, written {written // MIB} MiB, fullest disk {fullest:.0f} %")
    assert promise["gain"] == pytest.approx(written, rel=0.05)
    assert promise["free"] == pytest.approx(written, rel=0.05)
    assert_readable(office, "old-0", samples[0])
    assert ask(office, *disks, "--yes", "--ensure")["changed"] is False


def test_full_volume_works_with_a_dead_disk(office: Lab, samples: list[Path]) -> None:
    """Both disks of a node die in turn, and then all those of the last node."""
    ceph.run_commands(office.spec, *SHORT_OUT_INTERVAL)
    last = office.spec.nodes
    failures = [*((1, [osd]) for osd in osds_on(office, 1)), (last, osds_on(office, last))]
    for number, (n, osds) in enumerate(failures, 1):
        units = [f"ceph-osd@{osd}" for osd in osds]
        office.exec(n, "systemctl", "stop", *units)
        assert not wait_until(lambda: count_out(office), 5 * OUT_SECONDS, pause=2)
        name = f"new-{number * samples[0].stat().st_size}"
        assert "NT_STATUS" not in client(office, f"del {name}")
        assert "NT_STATUS_NO_SUCH_FILE" in client(office, f"ls {name}")
        assert wait_until(lambda name=name: fill(office, samples[1:], f"again-{name}"), RECOVERY_SECONDS, pause=2)
        assert_readable(office, "old-0", samples[0])
        assert_readable(office, "new-0", samples[0])
        office.exec(n, "systemctl", "start", *units)
        ceph.wait_until_clean(office.spec)


def test_limit_decides_how_many_disks_ceph_gives_up(office: Lab) -> None:
    """This also shows that it is the limit, and not a long interval, that has kept the dead disks in."""
    ceph.run_commands(office.spec, "osd set nobackfill", f"config set mon {REBUILD_OPTION} 1")
    units = [f"ceph-osd@{osd}" for osd in osds_on(office, 1)]
    office.exec(1, "systemctl", "stop", *units)
    assert wait_until(lambda: count_out(office), RECOVERY_SECONDS, pause=2)
    assert not wait_until(lambda: count_out(office) > 1, 5 * OUT_SECONDS, pause=2)
    office.exec(1, "systemctl", "start", *units)
    ceph.run_commands(office.spec, "osd unset nobackfill")
    ceph.wait_until_clean(office.spec)


def test_upgrade_brings_the_settings_to_an_existing_cluster(office: Lab) -> None:
    ceph.run_commands(office.spec, "config rm osd/host:node1 osd_memory_target")
    run_app(office, "cluster", "upgrade", "--yes")
    assert float(office.exec(1, "ceph", "config", "get", "mon", REBUILD_OPTION).stdout) == 2
    assert memory_targets(office, 1) == {1920 * MIB}
    assert ask(office, "--what-to-buy=10GiB")["purchases"]
