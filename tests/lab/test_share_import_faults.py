"""Imports from a standalone NAS that hangs, restarts, loses packets and changes its files."""

import json
import os
import random
import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager

import pytest

from nasclustergui.subsystems.share.file_import.model import ImportPermissions
from nasclustergui.subsystems.share.file_import.validation import parse_source
from tests.lab.changing_source import FOLDER, SMB_PORT, SSH_PORT, ChangingFiles, FaultyService, read_tree
from tests.lab.import_program import STATE, ImportProgram
from tests.lab.procs import wait_until
from tests.lab.requirements import require_lab
from tests.lab.standalone_nas import StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
Nas = StandaloneNas
SEEDS = [int(seed) for seed in os.environ.get("IMPORT_FAULT_SEEDS", "1").split()]
WAIT_SECONDS = 300
STALL_SECONDS = 4
SHORT_LIMITS = f"""
from nascluster_import import smb_pool, tools
from nascluster_node import run_monitor, watchdog
tools.STALL_SECONDS = {STALL_SECONDS}
smb_pool.RECONNECT_SECONDS = 10
watchdog.STOP_SECONDS = 1
run_monitor.STUCK_SECONDS = 10
run_monitor.CHECK_SECONDS = 0.5
"""


@pytest.fixture(scope="module")
def old(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    require_lab()
    with running_nas(tmp_path_factory.mktemp("old"), "10.77.0.50", first_id=2001, network=None) as nas:
        yield nas


@pytest.fixture(scope="module")
def new(old: Nas, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nas]:
    with running_nas(tmp_path_factory.mktemp("new"), "10.77.0.51", first_id=2002, network=old.network) as nas:
        yield nas


@pytest.fixture
def program(old: Nas, new: Nas) -> ImportProgram:
    for nas in (old, new):
        nas.sh("cd /srv/data; rm -rf office .nascluster-*; mkdir office")
    return ImportProgram(old, new)


@pytest.fixture(params=["smb", "ssh"])
def service(request: pytest.FixtureRequest, old: Nas, program: ImportProgram) -> FaultyService:
    if request.param == "ssh":
        return FaultyService(old, SSH_PORT)
    program.configure(source=parse_source(f"smb://alice@{old.address}/office"))
    return FaultyService(old, SMB_PORT)


@contextmanager
def changing(files: ChangingFiles) -> Iterator[None]:
    def keep_changing() -> None:
        while not is_over.wait(0.1):
            files.change()

    is_over = threading.Event()
    with ThreadPoolExecutor(1) as pool:
        changes = pool.submit(keep_changing)
        try:
            yield
        finally:
            is_over.set()
        changes.result()


def is_copying(new: Nas) -> bool:
    return any(new.files.parent.glob(".nascluster-import-*/*"))


@pytest.mark.parametrize("seed", SEEDS)
def test_passes_end_and_lose_nothing_whatever_the_source_does(
    old: Nas, new: Nas, program: ImportProgram, service: FaultyService, seed: int
) -> None:
    choices = random.Random(seed)
    files = ChangingFiles(old.files, seed)
    files.fill(folders=30, files=400, large_files=2)
    program.configure(limit_kib=16_000)
    for _pass in range(5):
        before = read_tree(new.files)
        with ThreadPoolExecutor(1) as pool, changing(files):
            running = pool.submit(program.run, "copy", "--delete", before=SHORT_LIMITS)
            for _fault in range(choices.randint(1, 3)):
                if wait([running], choices.uniform(0.1, 1.5)).not_done:
                    service.disturb(choices, longest_seconds=STALL_SECONDS + 2)
            run = running.result(WAIT_SECONDS)
        print(run)
        assert run.state == "ended" or run.cause in ("source-unreachable", "stalled"), run
        after = read_tree(new.files)
        deleted = {item["path"] for item in program.report("copy") if item["kind"] == "deleted"}
        assert not (deleted | before.keys() - after.keys()) & read_tree(old.files).keys()
        assert not {path for path, checksum in after.items() if checksum not in {FOLDER, *files.versions}}
        for _change in range(40):
            files.change()
    program.configure(limit_kib=0)
    assert set(program.findings("copy", "--delete").values()) <= {"deleted"}
    assert program.findings("verify") == {}
    assert read_tree(new.files) == read_tree(old.files)


@pytest.mark.parametrize("fault", ["frozen", "killed"])
def test_short_outage_at_the_first_batch_ends_no_smb_pass(
    old: Nas, new: Nas, program: ImportProgram, fault: str
) -> None:
    ChangingFiles(old.files, seed=0).fill(folders=0, files=200)
    program.configure(source=parse_source(f"smb://alice@{old.address}/office"), limit_kib=4000)
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(program.findings, "copy")
        assert wait_until(lambda: is_copying(new), WAIT_SECONDS)
        with getattr(FaultyService(old, SMB_PORT), fault)():
            time.sleep(3)
        assert running.result(WAIT_SECONDS) == {}
    assert read_tree(new.files) == read_tree(old.files)


def test_file_that_cannot_be_looked_up_stops_no_other(old: Nas, new: Nas, program: ImportProgram) -> None:
    ChangingFiles(old.files, seed=0).fill(folders=0, files=40)
    expected = read_tree(old.files)
    (old.files / "What?.doc").write_text("question")
    program.configure(source=parse_source(f"smb://alice@{old.address}/office"))
    with old.configured("mangled names = no"):
        assert program.findings("copy") == {"What?.doc": "unreadable"}
    assert read_tree(new.files) == expected


@pytest.mark.parametrize("also_listener", [False, True], ids=["connections", "whole server"])
def test_frozen_source_is_tried_again_and_then_given_up(
    old: Nas, new: Nas, program: ImportProgram, service: FaultyService, also_listener: bool
) -> None:
    (old.files / "large").write_bytes(os.urandom(3_000_000))
    program.configure(limit_kib=4000)
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(program.run, "copy", before=SHORT_LIMITS)
        assert wait_until(lambda: any(new.files.parent.glob(".nascluster-import-*/*/*")), WAIT_SECONDS)
        with service.frozen(also_listener=also_listener):
            run = running.result(WAIT_SECONDS)
    if also_listener:
        assert (run.state, run.cause) == ("failed", "stalled")
        assert program.findings("copy") == {}
    assert read_tree(new.files) == read_tree(old.files)


def test_run_that_waits_for_a_hung_mount_lets_its_deadline_pass(old: Nas, new: Nas, program: ImportProgram) -> None:
    def stuck_since() -> float | None:
        return json.loads(new.run("cat", f"{STATE}/copy.json")).get("stuck_since")

    old.sh("mkdir folder; echo 1 >folder/file")
    assert program.findings("copy") == {}
    old.sh("echo 22 >folder/file")
    mount = "exec 9<>/dev/fuse; mount -i -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0 hung folder"
    argv = new.command("sh", "-ec", f"{mount}; echo; cat; umount -cl /srv/data/office/folder")
    with ThreadPoolExecutor(1) as pool:
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
            assert server.stdout.readline()
            running = pool.submit(program.run, "copy", before=SHORT_LIMITS)
            assert wait_until(stuck_since, WAIT_SECONDS, pause=1)
            metrics = new.sh("cat /var/lib/prometheus/node-exporter/nascluster-import-*.prom")
            assert (
                metrics == f'nascluster_import_deadline_seconds{{share="office",cause="stuck"}} {int(stuck_since())}\n'
            )
        running.result(WAIT_SECONDS)
    assert stuck_since() is None
    assert program.findings("copy") == {}
    assert read_tree(new.files) == read_tree(old.files)


def test_names_with_backslashes_arrive(old: Nas, new: Nas, program: ImportProgram) -> None:
    names = ("scans\\[old].tif", "a\\b", "dir\\[1]/x\\*", "plain")
    for name in names:
        (old.files / name).parent.mkdir(exist_ok=True)
        (old.files / name).write_text(name)
    assert set(program.findings("copy").values()) == {"renamed"}
    assert {file.read_text() for file in new.files.rglob("*") if file.is_file()} == set(names)


@pytest.mark.usefixtures("service")
def test_slow_transfer_is_not_ended(old: Nas, new: Nas, program: ImportProgram) -> None:
    (old.files / "slow").write_bytes(os.urandom(300_000))
    program.configure(limit_kib=8 * 25)
    assert program.findings("copy", before=SHORT_LIMITS + "tools.ATTEMPTS = 1") == {}
    assert (new.files / "slow").read_bytes() == (old.files / "slow").read_bytes()


def test_appliance_with_rsync_elsewhere_and_no_access_to_acls(old: Nas, new: Nas, program: ImportProgram) -> None:
    python = '#!/bin/sh\nexec /usr/bin/python3 -ISBXutf8 -c "import os; del os.listxattr; exec(os.sys.argv[1])" "$4"'
    old.sh("mount -t tmpfs -o mode=755 tmpfs /usr/local; mkdir -p /usr/local/bin /usr/local/samba/bin")
    old.sh("cp /usr/bin/rsync /usr/local/samba/bin; mount --bind /dev/null /usr/bin/rsync; echo 1 >file")
    try:
        old.run("sh", "-c", 'printf %s "$1" >"$0"; chmod +x "$0"', "/usr/local/bin/python3", python)
        assert program.run("copy").cause == "source-hides-acls"
        assert read_tree(new.files) == {}
        program.configure(permissions=ImportPermissions.SHARE)
        assert program.findings("copy") == {}
    finally:
        old.run("umount", "/usr/local", "/usr/bin/rsync")
    assert read_tree(new.files) == read_tree(old.files)
