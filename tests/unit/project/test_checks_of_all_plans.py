"""The drivers find and load every check that a plan names, also as earlier releases stored it."""

import json
import pkgutil
from importlib import import_module
from pathlib import Path

import pytest

import tests.plans
import tests.recorded
from nasclustergui.core.command import Command
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import COMMAND_VERIFIER, TASK_WAITER_VERIFIER
from tests.support.source import PACKAGE, trees

STORED_CHECKS = Path(tests.recorded.__file__).with_name("stored_checks.jsonl")
DRIVERS = {
    name: pkgutil.resolve_name(f"nasclustergui.{location}")
    for name, location in {
        "addresses": "cluster.addresses.driver:AddressDriver",
        "backup": "subsystems.backup.manager:BackupManager",
        "balancer": "subsystems.balancer.manager:BalancerManager",
        "ceph": "subsystems.ceph.manager:CephManager",
        "certificates": "session.certificate_driver:CertificateDriver",
        "consul": "subsystems.consul.manager:ConsulManager",
        "credentials": "cluster.credentials.driver:CredentialsDriver",
        "docker": "subsystems.docker.manager:DockerManager",
        "drbd": "subsystems.drbd.manager:DrbdManager",
        "etcd": "subsystems.etcd.service:EtcdService",
        "file-restore": "cluster.file_server.restore.driver:FileRestoreDriver",
        "files": "session.shared_settings:FilesDriver",
        "gluster": "subsystems.gluster.manager:GlusterManager",
        "k3s": "subsystems.k3s.manager:K3sManager",
        "login": "cluster.setup.login_keys:LoginKeyDriver",
        "maintenance": "cluster.maintenance.driver:MaintenanceDriver",
        "monitoring": "subsystems.monitoring.manager:MonitoringManager",
        "node-list": "session.node_list.driver:NodeListDriver",
        "power": "cluster.power.driver:PowerDriver",
        "profile": "session.profile_driver:ProfileDriver",
        "profile-merge": "cluster.setup.session:ProfileMergeDriver",
        "cluster-backup": "cluster.backup.driver:BackupDriver",
        "rebuild": "cluster.rebuild.driver:RebuildDriver",
        "scaling": "subsystems.scaling.manager:ScalingManager",
        "share": "subsystems.share.manager:ShareManager",
    }.items()
}


@pytest.mark.parametrize("area", [module.name for module in pkgutil.iter_modules(tests.plans.__path__)])
def test_checks_of_the_example_plans_load(area):
    for plan in import_module(f"tests.plans.{area}").examples():
        for step in plan.steps:
            for name in [*step.precondition.split(), *step.driver_args.get("undo_check", "").split()]:
                assert DRIVERS[step.driver].check_table.preconditions[name].load(step.driver_args, step)
            for condition in (*step.postconditions, *step.undo_postconditions):
                if condition.verifier not in (COMMAND_VERIFIER, TASK_WAITER_VERIFIER):
                    table = DRIVERS[condition.driver or step.driver].check_table
                    assert table.postconditions[condition.verifier].load(condition.args, step)


def test_checks_of_earlier_releases_load():
    for entry in map(json.loads, STORED_CHECKS.read_text().splitlines()):
        table = DRIVERS[entry["driver"]].check_table
        step = Step("", "node1", Command(("true",)), entry["driver"], driver_args=entry["step_args"])
        if "precondition" in entry:
            assert table.preconditions[entry["precondition"]].load(step.driver_args, step)
        else:
            assert table.postconditions[entry["postcondition"]].load(entry["args"], step)


@pytest.mark.parametrize("role", ["precondition", "postcondition"])
def test_every_check_is_in_a_table_under_a_name_of_its_own(role):
    declared = {
        (".".join(path.relative_to(PACKAGE.parent).with_suffix("").parts), node.name)
        for path, tree in trees().items()
        for node in tree.body
        if any(keyword.arg == role for keyword in getattr(node, "keywords", ()))
    }
    tables = (getattr(driver.check_table, f"{role}s") for driver in DRIVERS.values())
    assert declared == {(kind.__module__, kind.__name__) for table in tables for kind in table.values()}
