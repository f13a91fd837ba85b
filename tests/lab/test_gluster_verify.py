"""`gluster volume verify` on real GlusterFS. The bricks are damaged by hand, since lab nodes never lose a write."""

import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import PROGRAM, run_app
from tests.lab.test_window_bitrot import RESTART_SIGNER_SCRIPT
from tests.support import replica_damage

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 2, "etcd": False}
NODES = (1, 2, 3)
MARKS = "/var/lib/nascluster/suspect-bricks"
DEFAULT_ACL = "0x0200000001000700ffffffff02000700e110000004000500ffffffff10000700ffffffff20000500ffffffff"
WRITER = """
mkdir /mnt/busy-$1 && cd /mnt/busy-$1 && exec 3>>log
for i in $(seq 5000); do
    echo "$i" >&3
    dd if=/dev/urandom of=image bs=64k count=1 seek=$((i % 50)) conv=notrunc status=none
    echo "$i" >new && mv new saved && chmod "6$((i % 8))0" saved && setfattr -n user.n -v "$i" saved
    mkdir "a$i" && echo x >"a$i/f" && mv "a$i" "b$i" && rm -rf "b$((i - 5))"
done
"""


class LabVolume:
    def __init__(self, lab: Lab, name: str) -> None:
        self.lab = lab
        self.name = name
        self.brick = f"/bricks/d1/{name}"

    def create(self, layout: str = "replica 3", *, sets: int = 1, options: str = "") -> None:
        bricks = " ".join(f"node{n}:/bricks/d{disk + 1}/{self.name}" for disk in range(sets) for n in NODES)
        self.lab.sh(1, f"gluster --mode=script volume create {self.name} {layout} {bricks} force")
        if options:
            self.lab.sh(1, f"gluster volume set {self.name} {options}")
        self.lab.sh(1, f"gluster volume start {self.name} && mount -t glusterfs node1:/{self.name} /mnt")
        self.script(1, "fill", "/mnt")
        self.wait_until_healed()

    def script(self, node: int, *arguments: str) -> None:
        self.lab.exec(node, "python3", "-", *arguments, text=Path(replica_damage.__file__).read_text(), timeout=300)

    def damage(self, node: int, kinds: dict[str, str]) -> None:
        self.script(node, "damage", self.brick, json.dumps(kinds))

    def run(self, *words: str, status: int = 0) -> str:
        return run_app(
            self.lab, "gluster", "volume", "verify", self.name, *words, "--yes", "--confirm", self.name, status=status
        )

    def status(self, *flags: str) -> dict[str, Any]:
        words = ("gluster", "volume", "verify", self.name, "status", "--json", *flags)
        result = self.lab.hub(*PROGRAM, "--cluster", str(self.lab.profile_path), *words, check=False, timeout=300)
        status: dict[str, Any] = json.loads(result.stdout)
        assert (result.returncode == 0) == (status["status"] == "equal"), status
        return status

    def verify(self, *flags: str) -> dict[str, Any]:
        """Return the verdict for each path that differs."""
        self.run(*flags)
        status = self.status("--watch")
        assert status["status"] in ("equal", "different", "incomplete"), status
        return {item["path"]: item["verdict"] for item in status["differences"]}

    def wait_for(self, node: int, condition: str) -> None:
        self.lab.sh(node, f"until {condition}; do sleep 1; done", timeout=180)

    def wait_until_healed(self) -> None:
        self.wait_for(1, f"! gluster volume heal {self.name} info | grep 'entries: [^0]'")

    def wait_until_signed(self, node: int, path: str) -> None:
        """A brick sometimes never connects to its signer, which then has to be restarted."""
        read_signature = f"getfattr -n trusted.bit-rot.signature {self.brick}{path}"
        for _attempt in range(5):
            if wait_until(lambda: self.lab.sh(node, read_signature, check=False).returncode == 0, 15, pause=1):
                return
            self.lab.sh(node, RESTART_SIGNER_SCRIPT)
        raise AssertionError(f"{path} was not signed on node {node}")

    def check_bricks(self) -> None:
        for node in NODES:
            self.script(node, "check", self.brick)


@pytest.fixture
def volume(cluster: Lab, request: pytest.FixtureRequest) -> Iterator[LabVolume]:
    volume = LabVolume(cluster, request.node.name.split("_")[1])
    yield volume
    for node in NODES:
        cluster.sh(node, "umount -l /mnt", check=False)
        print(cluster.sh(node, "journalctl -n 40 -o cat -t python3", check=False).stdout)
    cluster.sh(1, f"gluster --mode=script volume stop {volume.name}")


def test_hundred_differences_are_found_and_repaired(cluster: Lab, volume: LabVolume) -> None:
    volume.create()
    damages = replica_damage.choose_damages(seed=1)
    for node in NODES:
        volume.damage(node, {path: kind for path, (position, kind) in damages.items() if position == node - 1})

    assert volume.verify().keys() == damages.keys()
    assert "100 entries differ between the bricks" in run_app(cluster, "status")
    volume.run("repair")

    volume.check_bricks()
    volume.script(1, "check", "/mnt")
    volume.wait_until_healed()
    assert volume.status()["status"] == "equal"
    path, node = next((path, position + 1) for path, (position, kind) in damages.items() if kind == "zeros")
    kept = cluster.sh(node, f"cat {volume.brick}/.glusterfs/nascluster-replaced/*/files{path}").stdout
    assert kept == "\0" * len(replica_damage.content_of(path))


def test_sole_good_copy_is_not_outvoted(cluster: Lab, volume: LabVolume) -> None:
    volume.create()
    cluster.sh(1, "mkdir /mnt/deleted && echo old >/mnt/deleted/file && ln /mnt/d1/f1 /mnt/hardlink")
    for node in (1, 2):
        volume.damage(node, {"/d1/f1": "zeros", "/d2/f2": "lost", "/d3": "tree", "/deleted": "tree"})

    assert volume.verify()["/d1/f1"] == {"content": []}
    assert "no majority" in volume.run("repair", status=2)
    volume.run("repair", "/deleted", "--source", f"node1:{volume.brick}")
    volume.run("repair", "--source", f"node3:{volume.brick}")

    volume.check_bricks()
    assert (
        cluster.sh(3, f"cd {volume.brick}; [ ! -e deleted ] && cat .glusterfs/*/*/files/deleted/file").stdout == "old\n"
    )


def test_suspect_bricks_heal_by_themselves_after_a_boot(cluster: Lab, volume: LabVolume) -> None:
    volume.create()
    cluster.sh(1, f"touch -h -d '8 days ago' {volume.brick}/.glusterfs/00/00/*-000000000001")  # It has missed a run.
    volume.run("schedule", "weekly")
    volume.wait_for(1, f"grep -qs '\"last_scan\": {{' /var/lib/nascluster/verify/*{volume.name}.report")
    volume.damage(1, {"/d1/f1": "zeros", "/d2/f2": "lost", "/d3": "tree", "/d4/f4": "empty"})
    volume.damage(2, {"/d1/f1": "zeros", "/d2/f2": "lost"})
    mark = {"version": 1, "brick": volume.brick, "reason": "unclean-boot", "since": time.time(), "marked": time.time()}
    file = f"{MARKS}/{quote(volume.brick, safe='')}.json"
    for node in NODES:
        cluster.exec(node, "sh", "-c", f"mkdir -p {MARKS}; cat >{file}", text=json.dumps(mark))
        cluster.poweroff(node)
    for node in NODES:
        cluster.poweron(node, wait=False)
    cluster.wait_healthy(180)

    for node in NODES:
        volume.wait_for(node, f"[ ! -e {file} ]")
    volume.check_bricks()


def test_removed_copies_are_listed_and_restored(cluster: Lab, volume: LabVolume) -> None:
    volume.create()
    cluster.sh(1, f"gluster volume quota {volume.name} enable")
    cluster.sh(1, f"gluster volume quota {volume.name} limit-usage /d1 1GB")
    volume.wait_for(1, "! pgrep -f 'quota_craw[l]'")
    cluster.sh(1, f"setfattr -n trusted.glusterfs.quota.limit-set -v 0x01 {volume.brick}/d1")
    volume.damage(1, {"/d1": "acl"})
    volume.damage(2, {"/d5/f5": "bit"})
    assert volume.verify().keys() == {"/d1", "/d5/f5"}
    shown = volume.run("status", status=1)
    assert "system.posix_acl_access: user::rw-,user:1234:r--" in shown
    assert "limit-set" not in shown
    volume.run("repair")

    for node in (1, 2):
        volume.damage(node, {"/d2": "tree", "/d3/f3": "lost"})
    for kind in ("owner", "acl", "ntacl"):
        volume.damage(3, {"/d2": kind, "/d2/f2": kind})
    cluster.sh(3, f"setfattr -n system.posix_acl_default -v {DEFAULT_ACL} {volume.brick}/d2")  # Not for its old files
    attributes = "stat -c '%u %g %a' d2 d2/*; stat -c %Y d2/f2; sha256sum d2/*; getfattr -d -m '^(sy|se.*NT|u)' d2 d2/*"
    before = cluster.sh(3, f"cd {volume.brick}; touch -d 2019-01-01 d3/f3; {attributes}").stdout
    mark = json.dumps({"version": 1, "brick": volume.brick, "reason": "unclean-boot", "since": time.time() - 600})
    cluster.exec(3, "sh", "-c", f"mkdir -p {MARKS}; cat >{MARKS}/{quote(volume.brick, safe='')}.json", text=mark)
    # If another node still compares what the repair has changed, the unit leaves the mark to its timer.
    volume.wait_for(3, f"systemctl reset-failed; systemctl start nascluster-verify; [ ! -e {volume.brick}/d2 ]")
    status = volume.status("--watch")
    assert [(item["path"], item["verdict"]) for item in status["differences"]] == [("/d3/f3", {"name": []})]
    assert "a repair has removed 6 entries" in run_app(cluster, "status")

    volume.run("restore", "/d2", "/d5/f5")
    assert "Restored as /d5/f5.restored-" in volume.run("replaced")
    for node in NODES:
        assert cluster.sh(node, f"cd {volume.brick}; {attributes}").stdout == before
    cluster.sh(1, "cmp /mnt/d5/f5 /mnt/d5/f5.restored-*; [ $? = 1 ]")
    assert [item["path"] for item in volume.status()["replaced"]] == ["/d1"]
    volume.run("acknowledge")
    assert volume.status()["replaced"] == []


def test_busy_volume_has_no_differences(cluster: Lab, volume: LabVolume) -> None:
    volume.create(sets=2)
    cluster.sh(2, f"gluster volume quota {volume.name} enable && mount -t glusterfs node2:/{volume.name} /mnt")
    for node in (1, 2):
        cluster.exec(node, "tee", "/run/writer.sh", text=WRITER)
        cluster.sh(node, f"systemd-run --unit=writer sh -e /run/writer.sh {node}")

    for rate in ("1", "0", "5"):
        assert volume.verify("--rate", rate) == {}

    for node in (1, 2):
        cluster.sh(node, "systemctl is-active writer && systemctl stop writer")


def test_arbiter_and_shards(cluster: Lab, volume: LabVolume) -> None:
    volume.create("replica 3 arbiter 1", options="features.shard on features.shard-block-size 4MB")
    cluster.sh(1, "head -c 10M /dev/urandom | tee /run/image >/mnt/image")
    volume.wait_until_healed()
    lost, flipped = (f"/{name}" for name in cluster.sh(1, f"cd {volume.brick} && echo .shard/*").stdout.split())
    volume.damage(1, {lost: "lost", flipped: "bit"})
    volume.damage(3, {"/d1/f1": "lost", "/d2/f2": "owner"})

    assert volume.verify() == {
        lost: {"name": [1, 2]},
        flipped: {"content": []},
        "/d1/f1": {"name": [0, 1]},
        "/d2/f2": {"metadata": [0, 1]},
    }
    volume.run("repair")
    assert "no usable copy" in volume.run("repair", "--source", f"node3:{volume.brick}", status=1)
    volume.run("repair", "--source", f"node2:{volume.brick}")

    cluster.sh(1, f"cd {volume.brick} && cat image .shard/* | cmp - /run/image")


def test_signatures_break_a_tie(cluster: Lab, volume: LabVolume) -> None:
    volume.create("replica 3 arbiter 1")
    cluster.sh(1, f"gluster volume bitrot {volume.name} enable && gluster volume bitrot {volume.name} signing-time 1")
    for node in (1, 2):
        volume.wait_until_signed(node, "/d1/f1")
    volume.damage(1, {"/d1/f1": "bit"})

    assert volume.verify() == {"/d1/f1": {"content": [1]}}
    volume.run("repair")

    volume.script(1, "check", volume.brick)


def test_dispersed_volume_is_compared_without_content(cluster: Lab, volume: LabVolume) -> None:
    volume.create("disperse 3 redundancy 1")
    volume.damage(2, {"/d1/f1": "lost", "/d2/f2": "empty", "/d3/f3": "ntacl"})

    assert volume.verify().keys() == {"/d1/f1", "/d2/f2", "/d3/f3"}
    assert volume.status()["fully_verified"] is None
    assert "no copies to repair from" in volume.run("repair", status=2)


def test_encrypted_volume_resumes_after_a_pause_and_a_power_cut(cluster: Lab, volume: LabVolume) -> None:
    pair = cluster.sh(1, "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pool -keyout -").stdout
    files = [f"{folder}/ssl/glusterfs.{kind}" for folder in ("/etc", "/usr/lib") for kind in ("pem", "key", "ca")]
    for node in NODES:
        cluster.exec(node, "tee", *files, text=pair)
    volume.create(options="server.ssl on client.ssl on")
    cluster.sh(1, "for i in $(seq 60); do truncate -s 1M /mnt/d5/sparse$i; done")
    volume.damage(3, {"/d0/f0": "bit", "/d9/f9": "bit"})
    volume.run("--rate", "1")
    report = f"/var/lib/nascluster/verify/*{volume.name}.report"
    volume.wait_for(1, f'grep -q \'"cursor": "/\' {report}')

    for node in (2, 3):  # A timer that fires in the middle of the pause must not take over.
        cluster.sh(node, "systemd-run --unit=timer sh -c 'while sleep 3; do systemctl start nascluster-verify; done'")
    volume.run("pause")
    for node in (2, 3):
        cluster.sh(node, "systemctl stop timer")
    assert volume.status()["last_verified"] is None
    volume.run("resume")
    cluster.poweroff(1)
    cluster.poweron(1)

    volume.wait_for(1, f"grep -q '\"last_scan\": {{' {report}")
    assert [item["path"] for item in volume.status()["differences"]] == ["/d0/f0", "/d9/f9"]
