"""The workaround with which the manager's modules load on Debian 13."""

import subprocess
import sys
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.ceph.health import problems
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.manager_modules.steps import MODULE_FOLDER, PYTHON_PACKAGES, module_workaround_step
from nasclustergui.subsystems.ceph.parse import parse_state
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.manager_modules import PYO3_ERROR, with_failed_modules
from tests.support.platforms import needs_linux
from tests.unit.subsystems.ceph.test_parse import HOSTS, recorded

OWN_WARNING = "ceph/manager-modules"
CEPH_WARNING = "ceph/check/MGR_MODULE_DEPENDENCY"


def warnings(state):
    return {problem.key for problem in problems(state) if problem.severity >= Severity.WARN}


@pytest.mark.parametrize(
    ("module", "error", "expected"),
    [("balancer", PYO3_ERROR, True), ("balancer", "No module named 'yaml'", False), ("dashboard", PYO3_ERROR, False)],
)
def test_fault_is_recognized_on_a_standby(module, error, expected):
    answers = recorded()
    answers["mgr dump"]["standbys"] = [{"name": "b", "available_modules": [{"name": module, "error_string": error}]}]
    daemons = parse_state(answers, HOSTS).daemons
    assert [daemon.name for daemon in daemons if daemon.fails_on_bcrypt] == ["b"] * expected


def test_only_failures_that_the_repair_explains_are_folded():
    state = with_failed_modules()
    assert warnings(state) == {OWN_WARNING}
    [check] = state.checks
    other_cause = replace(check, details=(*check.details, "Module 'influx' has failed dependency: not found"))
    assert warnings(replace(state, checks=(other_cause,))) == {OWN_WARNING, CEPH_WARNING}
    assert warnings(replace(state, daemons=healthy().daemons)) == {CEPH_WARNING}
    assert warnings(replace(state, uses_cephadm=True)) == {CEPH_WARNING}


def test_standby_is_reported_although_ceph_is_healthy():
    daemons = (healthy().daemons[0], with_failed_modules().daemons[1])
    state = replace(healthy(), daemons=daemons)
    assert warnings(state) == {OWN_WARNING}
    assert plan_repair_manager_modules(state, "office").nodes == ("node2",)


def test_standby_restarts_first_and_data_movement_is_announced():
    plan = plan_repair_manager_modules(with_failed_modules(), "office")
    assert [step.daemon_stop.unit for step in plan.steps if step.daemon_stop] == ["ceph-mgr@node2", "ceph-mgr@node1"]
    assert "placement groups of vms" in plan.consequences[0].title
    with pytest.raises(AlreadyInEffect):
        plan_repair_manager_modules(healthy(), "office")


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("imports", "library", "is_needed"),
    [("import bcrypt\n", PYO3_ERROR, True), ("import os\n", PYO3_ERROR, False), ("import bcrypt\n", "cffi", False)],
)
def test_file_is_written_only_where_it_is_needed(tmp_path, imports, library, is_needed):
    (tmp_path / "mgr_util.py").write_text(imports)
    (tmp_path / "bcrypt").mkdir()
    (tmp_path / "bcrypt/_bcrypt.so").write_text(f"\0{library}\0")
    command = module_workaround_step("node1").command
    argv = [tmp_path if word in (MODULE_FOLDER, PYTHON_PACKAGES) else word for word in command.argv]
    subprocess.run(argv, input=command.stdin, check=True)
    assert (tmp_path / "bcrypt.py").exists() is is_needed


def test_real_module_is_loaded_at_its_first_use(tmp_path):
    (tmp_path / "mgr").mkdir()
    (tmp_path / "mgr/bcrypt.py").write_text(resource_text("ceph", "lazy_bcrypt.py"))
    (tmp_path / "site/bcrypt").mkdir(parents=True)
    (tmp_path / "site/bcrypt/__init__.py").write_text("from ._bcrypt import gensalt")
    (tmp_path / "site/bcrypt/_bcrypt.py").write_text("import sys\nassert sys.may_load\ngensalt = lambda: 'salt'")
    script = (
        "import contextlib, sys; sys.path[:0] = sys.argv[1:]; sys.may_load = False; import bcrypt\n"
        "with contextlib.suppress(AssertionError): print(bcrypt.gensalt())\n"
        "sys.may_load = True; print(bcrypt.gensalt(), bcrypt.gensalt())"
    )
    argv = (sys.executable, "-ISc", script, tmp_path / "mgr", tmp_path / "site")
    assert subprocess.check_output(argv, text=True) == "salt salt\n"
