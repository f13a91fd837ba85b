"""Shares move between GlusterFS and a failover volume, and files are imported into one, while its holder fails."""

import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import Writer, holder, mounting_nodes, unblock_mounts, wait_until_recovered
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import run_app, smbclient, wait_for_floating_address
from tests.lab.standalone_nas import COPY_PROGRAMS

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
SHARE = "moving"
OLD = f"/srv/gluster/files/{SHARE}"
NEW = f"{MOUNT_POINT}/{SHARE}"
DESCRIBE = (Path(__file__).parent / "scripts/describe_tree.py").read_text()
# What an import would rename or leave out, a move must keep.
ODD_FILES = f"""cd {OLD} && mkdir -p odd/empty && cd odd || exit
    for n in $(seq 10); do echo $n > file$n; done
    echo lower > case; echo upper > CASE; echo colon > 'a:b'; echo latin > "$(printf 'b\\374ro')"
    ln file1 hard; ln -s /etc/passwd outside; mkfifo pipe; truncate -s 5M sparse
    chown 2001:100 file2; chmod 4750 file2"""
# Freeze the pass only after systemd-run has returned, so that the power fails during the pass and not its start.
HOLD_LAST_PASS = """until pgrep -f '^/usr/bin/python3 .* move last-pass' > /run/last-pass; do sleep 0.1; done
    while pgrep -x systemd-run; do sleep 0.05; done
    kill -STOP $(cat /run/last-pass)"""


def describe(lab: Lab, directory: str) -> dict[str, dict]:
    return json.loads(lab.exec(holder(lab, VOLUME), "python3", "-c", DESCRIBE, directory, timeout=300).stdout)


def smbcacls(lab: Lab, path: str, *options: str) -> str:
    return lab.hub("smbcacls", f"//{ADDRESS}/{SHARE}", path, f"--user={SMB_USER}%{SMB_PASSWORD}", *options).stdout


def client_view(lab: Lab) -> tuple[str, ...]:
    """Return the ACLs, the times of creation and writing, the attributes and the streams."""
    details = smbclient(lab, ADDRESS, "allinfo plans/budget", share=SHARE).stdout.splitlines()
    kept = [line for line in details if line.startswith(("create_time", "write_time", "attributes", "stream"))]
    return (*(smbcacls(lab, path) for path in ("/", "plans", "plans/budget")), *kept)


def assert_arrived(lab: Lab, original: str, copy: str, writers: tuple[Writer, ...]) -> None:
    """The writers have added files to their folders since."""
    before = describe(lab, original)
    after = describe(lab, copy)
    for writer in writers:
        after[writer.folder]["mtime"] = before[writer.folder]["mtime"]
        writer.address = ADDRESS
        assert writer.lost_files() == []
    assert {path: after.get(path) for path in before} == before


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    settings = ("--purpose=windows", f"--admin={SMB_USER}", "--macos")
    run_app(cluster, "share", "create", SHARE, "files", *settings, "--yes")
    cluster.sh(1, ODD_FILES, timeout=300)
    commands = "mkdir plans; cd plans; put /etc/passwd budget; put /etc/group budget:notes; setmode budget +h"
    smbclient(cluster, ADDRESS, commands, share=SHARE)
    smbcacls(cluster, "plans", "--add", "ACL:S-1-5-32-545:ALLOWED/OI|CI/READ")
    smbcacls(cluster, "plans/budget", "--add", "ACL:S-1-5-32-546:DENIED/0/FULL")
    return cluster


def test_move_survives_a_power_cut(office: Lab) -> None:
    view = client_view(office)
    assert "DENIED" in view[2]
    assert any(":notes" in line for line in view)
    n = holder(office, VOLUME)
    elsewhere = wait_for_floating_address(office, n % 3 + 1)
    with (
        Writer(office, SHARE, flushes=True, interval=2) as first,
        Writer(office, SHARE, flushes=False, interval=2, address=elsewhere) as second,
        ThreadPoolExecutor() as pool,
    ):
        second.wait_for_writes()
        interrupted = pool.submit(run_app, office, "share", "move", SHARE, VOLUME, "--yes", status=1)
        office.sh(n, HOLD_LAST_PASS, timeout=400)
        assert "NT_STATUS_BAD_NETWORK_NAME" in smbclient(office, elsewhere, "ls", share=SHARE).stdout
        office.poweroff(n)
        try:
            assert "Run the same command again" in interrupted.result()
            second.wait_for_writes()  # The share has opened again.
        finally:
            office.poweron(n)
        wait_until_recovered(office)
        first.wait_for_writes()
        assert ADDRESS in run_app(office, "share", "move", SHARE, VOLUME, "--yes")
        first.wait_for_writes()
    assert_arrived(office, OLD, NEW, (first, second))
    assert client_view(office) == view
    assert office.exec(1, "stat", "--format=%U %a", OLD).stdout == "root 700\n"
    assert f"still has a copy in files/{SHARE}" in run_app(office, "share", "list")


def test_moving_back_keeps_newer_files(office: Lab) -> None:
    view = client_view(office)
    # Neither the size nor the modification time shows this change.
    edit = f"cd {NEW}/odd && cp -p file3 /run && echo 9 > file3 && touch -r /run/file3 file3 && rm -r empty hard"
    office.sh(holder(office, VOLUME), edit)
    with Writer(office, SHARE, flushes=False, interval=1) as writer:
        writer.wait_for_writes()
        run_app(office, "share", "move", SHARE, "files", "--yes")
        writer.wait_for_writes()
    print(f"Clients waited for {writer.longest_outage():.0f} s")
    assert_arrived(office, NEW, OLD, (writer,))
    assert office.exec(1, "test", "-e", f"{OLD}/odd/hard", check=False).returncode == 1
    assert client_view(office) == view

    run_app(office, "share", "move-delete-copy", SHARE, "--yes", f"--confirm={SHARE}")
    assert office.exec(holder(office, VOLUME), "test", "-e", NEW, check=False).returncode == 1
    assert "still has a copy" not in run_app(office, "share", "list")


def test_import_continues_after_its_node_was_cut_off(cluster: Lab) -> None:
    share = "imported"
    path = f"{MOUNT_POINT}/{share}"
    run_app(cluster, "share", "create", share, VOLUME, "--yes")
    n = holder(cluster, VOLUME)
    COPY_PROGRAMS.add_to(cluster, n)
    create_files = "for n in $(seq 1000); do mkdir -p $((n % 20)); head -c 4000 /dev/urandom > $((n % 20))/$n; done"
    cluster.sh(n, f"mkdir -p /var/old && cd /var/old && {create_files}; head -c 20M /dev/urandom > large", timeout=300)
    run_app(cluster, "share", "import", "create", share, "/var/old", f"--node=node{n}", "--bwlimit=400", "--yes")
    with Writer(cluster, share, flushes=True) as writer:
        run_app(cluster, "share", "import", "copy", share, "--no-wait", "--yes")
        cluster.sh(n, f'until [ -n "$(find {path}/[0-9]* -type f -print -quit)" ]; do sleep 0.1; done', timeout=300)
        cluster.unplug(n)
        try:
            writer.wait_for_writes(10)
            assert set(mounting_nodes(cluster, VOLUME)) - {n}  # The old holder's mount may hang until it is back.
        finally:
            cluster.plug(n)
        unblock_mounts(cluster)
        wait_until_recovered(cluster)
    print(f"Clients waited for {writer.longest_outage():.0f} s")
    assert wait_until(lambda: f"The import into {share} failed" in run_app(cluster, "share", "list"), 120, pause=2)
    if holder(cluster, VOLUME) != n:
        move_back = ("failover-volume", "move", VOLUME, f"node{n}")
        assert " ".join(move_back) in run_app(cluster, "share", "import", "copy", share, "--yes", status=2)
        run_app(cluster, *move_back, "--yes")
    run_app(cluster, "share", "import", "set", share, "--bwlimit=0", "--yes")
    run_app(cluster, "share", "import", "copy", share, "--yes")
    assert cluster.sh(n, f"diff -r /var/old {path}", check=False).stdout == f"Only in {path}: {writer.folder}\n"
    run_app(cluster, "share", "import", "verify", share, "--yes")
    run_app(cluster, "share", "import", "finish", share, "--yes")


def test_import_knows_the_size_limit(cluster: Lab) -> None:
    share = "small"
    run_app(
        cluster, "share", "create", share, VOLUME, "--purpose=windows", "--admin=alice", "--size-limit=50MiB", "--yes"
    )
    n = holder(cluster, VOLUME)
    COPY_PROGRAMS.add_to(cluster, n)
    cluster.sh(n, "mkdir -p /var/large && head -c 80M /dev/urandom > /var/large/file")
    check = run_app(cluster, "share", "import", "create", share, "/var/large", f"--node=node{n}", "--yes")
    assert "The files may not fit into the share" in check
    run_app(cluster, "share", "import", "finish", share, "--yes")
    run_app(cluster, "share", "import", "repair", share, "--yes")


def test_size_limit_follows_there_and_back_after_the_old_copy_is_deleted(cluster: Lab) -> None:
    share = "limited"
    run_app(cluster, "share", "create", share, "files", "--size-limit=50MiB", "--yes")
    run_app(cluster, "share", "move", share, VOLUME, "--yes")
    assert "51200 blocks" in smbclient(cluster, ADDRESS, "put /etc/os-release kept; ls", share=share).stdout
    run_app(cluster, "share", "move-delete-copy", share, "--yes", f"--confirm={share}")
    run_app(cluster, "share", "move", share, "files", "--yes")
    assert "51200 blocks" in smbclient(cluster, wait_for_floating_address(cluster, 1), "ls kept", share=share).stdout
