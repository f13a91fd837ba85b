"""The wait for a starting OSD, with stand-ins for Ceph, lsblk and systemctl.

The unit and directory names follow ceph-osd@.service and ceph-osd-prestart.sh of Debian's ceph-osd 16.2.15.
"""

import os
import subprocess
from dataclasses import replace
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.execution.verification import wait_for_postconditions
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.osds import checks
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_add_osds
from nasclustergui.subsystems.ceph.osds.plans import plan_restart_osd
from tests.plans.ceph_operations import CLUSTER, SURVEY
from tests.recorded.ceph_states import healthy
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")

STATE = healthy()
[CREATE] = plan_add_osds(STATE, (SURVEY,), {"node1": ["sdd"]}, CLUSTER).steps
PROGRAMS = {"lsblk": 'for last; do :; done; cat "$last"', "systemctl": 'shift; cat "$@"'}


class CephStandIn(BaseDriver):
    """A cluster whose new OSD is up from the second reading on."""

    check_table = CephManager.check_table

    def __init__(self, root):
        self.root = root
        self.nodes = {"node1": SimpleNamespace(name="node1", run=self._run)}
        self.readings = 0

    def add_osd(self, osd_id, disk, unit_state):
        directory = self.root / f"ceph-{osd_id}"
        directory.mkdir()
        (directory / "block").write_text(f"/dev/mapper/ceph-block\n{disk}\n")
        (self.root / f"ceph-osd@{osd_id}").write_text(f"{unit_state}\n")

    def _run(self, command, job):
        return Result(0, stdout=subprocess.check_output(command.argv, cwd=self.root, text=True))

    def read(self, job):
        self.readings += 1
        return replace(STATE, osds=(replace(STATE.osds[0], devices=("/dev/sdd",), is_up=self.readings > 1),))


@pytest.fixture
def ceph(tmp_path, monkeypatch):
    for name, script in PROGRAMS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setattr(checks, "_OSD_ROOT", str(tmp_path))
    return CephStandIn(tmp_path)


def test_failed_unit_of_a_new_osd_ends_the_wait(ceph):
    ceph.add_osd(0, "/dev/sdb", "active")
    ceph.add_osd(6, "/dev/sdd", "failed")
    with pytest.raises(PostconditionFailed, match=r"ceph-osd@6 has failed on node1.*journalctl -u ceph-osd@6"):
        wait_for_postconditions(CREATE.postconditions, CREATE, {CREATE.driver: ceph}, Job("add"))


@pytest.mark.parametrize("old_disk", ["/dev/sdb", "/dev/sdd"])
def test_failed_unit_of_the_replaced_osd_does_not_end_the_wait(ceph, old_disk):
    ceph.add_osd(0, old_disk, "failed")
    ceph.add_osd(6, "/dev/sdd", "activating")
    wait_for_postconditions(CREATE.postconditions, CREATE, {CREATE.driver: ceph}, Job("add"))
    assert ceph.readings == 2


def test_failed_unit_of_a_restarted_osd_ends_the_wait(ceph):
    ceph.add_osd(0, "/dev/sdb", "failed")
    [step] = plan_restart_osd(STATE, "0", CLUSTER).steps
    _unit_is_active, *waits = step.postconditions
    with pytest.raises(PostconditionFailed, match="ceph-osd@0 has failed on node1"):
        wait_for_postconditions(waits, step, {step.driver: ceph}, Job("restart"))
