"""A change that breaks something else does not end as Done. The faults come from glusterd's hook scripts."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.power import run_app
from tests.lab.program import PROGRAM
from tests.lab.test_quota_heals import create_mounted

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False}
HOOK = "/var/lib/glusterd/hooks/1/set/post/S00fault.sh"
WRITE = "timeout -s KILL 20 dd if=/dev/zero of=/mnt/files/team/new bs=1M count=1 conv=fsync"


@pytest.fixture(scope="module", autouse=True)
def _volumes(cluster: Lab) -> None:
    create_mounted(cluster, "files")
    create_mounted(cluster, "data")
    cluster.sh(1, "gluster volume quota files enable && gluster volume quota files limit-usage /team 30MB")


def change(lab: Lab, *words: str, status: Exit = Exit.OK) -> dict[str, Any]:
    arguments = ("--cluster", str(lab.profile_path), "gluster", "volume", *words, "--yes", "--json")
    result = lab.hub(*PROGRAM, *arguments, check=False, timeout=500)
    assert result.returncode == status, result.stdout + result.stderr
    return json.loads(result.stdout)


@contextmanager
def after_setting_an_option(lab: Lab, script: str) -> Iterator[None]:
    for n in lab.spec.numbers:
        lab.exec(n, "sh", "-c", f"cat >{HOOK} && chmod +x {HOOK}", text=f"#!/bin/sh\n{script}\n")
    try:
        yield
    finally:
        for n in lab.spec.numbers:
            lab.exec(n, "rm", HOOK)


def test_intended_outage_is_done(cluster: Lab) -> None:
    for words in (("stop", "data", "--confirm=data"), ("start", "data")):
        result = change(cluster, *words)
        assert result["state"] == "done"
        assert result["side_effects"]["problems"] == []


def test_stopped_writes_to_another_volume_are_part_of_the_result(cluster: Lab) -> None:
    with after_setting_an_option(cluster, "kill -9 $(cat /var/run/gluster/quotad/quotad.pid)"):
        result = change(cluster, "set", "data", "performance.io-thread-count", "17", status=Exit.NEW_OUTAGE)
    assert (result["state"], result["changed"]) == ("new outage", True)
    assert [outage["key"] for outage in result["side_effects"]["outages"]] == ["gluster/files/writes/quotad"]
    assert "end  new outage" in run_app(cluster, "audit", "list")
    assert change(cluster, "set", "data", "performance.io-thread-count", "18")["state"] == "done"
    assert change(cluster, "start", "files", "force")["state"] == "done"
    cluster.sh(1, WRITE)
