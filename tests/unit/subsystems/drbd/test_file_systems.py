"""The rules, endpoints and growth of mounted file systems."""

from dataclasses import replace
from unittest.mock import MagicMock, Mock

import pytest

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.job import Job
from nasclustergui.subsystems.drbd.disks.plans import plan_resize
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.roles.plans import plan_switch_over
from nasclustergui.subsystems.drbd.subsystem import DRBD
from tests.plans.drbd import inspected
from tests.recorded.drbd_states import MOUNTED, recorded

READ_ONLY = {"mount": [MOUNTED["mount"][0].replace("rw", "ro")]}


def test_ext4_errors_are_reported_and_explain_a_failed_probe() -> None:
    failed = {"ext4_errors": ["0 3"], "mount": [MOUNTED["mount"][0] + ",emergency_ro"]}
    state = recorded("mounted", node1=failed)
    (problem,) = DRBD.problems(state, ())
    (endpoint,) = DRBD.endpoints(state, Mock())
    assert problem.key.startswith(endpoint.probes[0].explained_by)
    plan = plan_switch_over(state, "r0", "node2", "lab")
    assert problem.title in [consequence.title for consequence in plan.consequences]
    assert "emergency_ro" not in str(plan.steps[-1].command)
    assert not DRBD.problems(recorded("mounted", node1={"ext4_errors": ["0 0"]}), ())


def test_read_only_mount_is_reported_unless_fstab_asks_for_it() -> None:
    assert main_finding(recorded("mounted", node1=READ_ONLY).resource("r0")).status == "read-only"
    intended = recorded("mounted", node1=READ_ONLY | {"read_only": ["/srv/data/"]})
    assert not DRBD.problems(intended, ())
    (endpoint,) = DRBD.endpoints(intended, Mock())
    assert [probe.arguments["write"] for probe in endpoint.probes] == [False]


def test_only_mounted_volumes_are_endpoints() -> None:
    assert not list(DRBD.endpoints(recorded("primary-secondary"), Mock()))
    (endpoint,) = DRBD.endpoints(recorded("mounted"), Mock())
    assert [(probe.node, probe.level) for probe in endpoint.probes] == [("node1", "access"), ("node1", "round-trip")]


@pytest.mark.parametrize("exists", [True, False])
@pytest.mark.parametrize("enable", [True, False])
def test_setup_changes_only_what_is_needed(exists: bool, enable: bool) -> None:
    manager = MagicMock()
    manager.nodes["node1"].run.return_value.status = int(not exists)
    steps = DRBD.probe_setup_steps(recorded("mounted"), manager, Mock(), Job("setup"), enable=enable).steps
    assert [step.command.argv[-1] for step in steps] == ([] if exists == enable else ["/srv/data/.nascluster-probe"])


def test_file_system_follows_a_device_that_has_already_grown() -> None:
    def with_extent(mebibytes: int):
        found = inspected(recorded("mounted"))
        return replace(found, disks=tuple(replace(disk, file_system_extent=mebibytes << 20) for disk in found.disks))

    assert [str(step.command) for step in plan_resize(with_extent(32), "lab").steps] == ["resize2fs /dev/drbd0"]
    with pytest.raises(AlreadyInEffect):
        plan_resize(with_extent(63), "lab")
