"""The plan that installs missing packages, and how errors offer it."""

from unittest.mock import Mock

import pytest

from nasclustergui.cluster.packages.model import InstallationFacts, NodePackages
from nasclustergui.cluster.packages.plans import plan_install_packages
from nasclustergui.cluster.packages.read import read_installation_facts
from nasclustergui.console.terminal import print_error
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.machines.packages import PackageFacts, PackageManager
from tests.support.cluster_scenes import PROFILE

LVM = MissingPackages.named("lvm2")
WITH_LVM = NodePackages(("lvm2",), PackageFacts(PackageManager.APT, {"lvm2": "2.03"}))
WITHOUT_LVM = NodePackages(("lvm2",), PackageFacts(PackageManager.APT, {}))


def test_only_nodes_that_lack_the_package_are_changed_and_silent_ones_are_named() -> None:
    facts = InstallationFacts("lab", LVM, {"node1": WITH_LVM, "node2": WITHOUT_LVM}, unread_nodes=("node3",))
    plan = plan_install_packages(facts)
    assert (plan.title, plan.nodes) == ("Install lvm2 on node2", ("node2",))
    assert (plan.consequences[0].severity, plan.consequences[0].title) == (Severity.WARN, "Could not be queried: node3")


def test_installation_is_only_in_effect_if_every_node_was_read() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_install_packages(InstallationFacts("lab", LVM, {"node1": WITH_LVM}))
    with pytest.raises(InvalidInput) as refusal:
        plan_install_packages(InstallationFacts("lab", LVM, {"node1": WITH_LVM}, unread_nodes=("node2",)))
    assert not isinstance(refusal.value, AlreadyInEffect)


@pytest.mark.parametrize(
    ("manager", "argument"),
    [(PackageManager.APT, "glusterfs-common=10.3-5"), (PackageManager.DNF, "glusterfs-geo-replication")],
)
def test_geo_replication_is_part_of_another_package_in_debian(manager: PackageManager, argument: str) -> None:
    request = MissingPackages.named("glusterfs-geo-replication")
    node = NodePackages(request.packages, PackageFacts(manager, {"glusterfs-common": "10.3-5"}))
    (step,) = plan_install_packages(InstallationFacts("lab", request, {"node1": node})).steps
    assert step.command.argv[-1] == argument


@pytest.mark.parametrize("name", ["--purge", "lvm2-", "lvm*", "a b", "./local.deb", ""])
def test_anything_but_a_package_name_is_refused(name: str) -> None:
    with pytest.raises(InvalidInput, match="not a package name"):
        read_installation_facts(Mock(profile=PROFILE), MissingPackages.named(name), Job("read"))


def test_error_names_the_command_and_the_action_that_install(capsys: pytest.CaptureFixture[str]) -> None:
    error = InvalidInput("No LVM.").with_missing_packages("lvm2", "attr", nodes=["rack 1/a"])
    print_error(error)
    assert "nasclustergui node install-packages lvm2 attr --node 'rack 1/a'" in capsys.readouterr().err
    assert error.missing_packages is not None
    assert MissingPackages.from_subject(error.missing_packages.action.subject) == error.missing_packages
