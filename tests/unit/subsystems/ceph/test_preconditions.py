"""The checks that run just before a deletion or a mapping, against canned answers of `rbd`."""

import subprocess
from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import Pool
from tests.recorded.ceph_states import healthy
from tests.support.platforms import needs_linux

STATE = replace(healthy(), fsid="aa-11", pools=(Pool(1, "old"), Pool(2, "vms", applications=("custom",))))


def manager_with(answers):
    manager = MagicMock(check_table=CephManager.check_table)
    manager.check_source.return_value = manager
    manager.read.return_value = STATE
    manager.query_rbd = lambda *arguments, job: answers.get(" ".join(arguments), [])
    return manager


def run_check(name, manager, **args):
    step = Step("check", node="node1", command=Command(("true",)), driver="ceph", precondition=name, driver_args=args)
    CephManager.check_precondition(manager, step, Job("check"))


def test_open_image_protects_a_pool_without_an_application():
    answers = {"ls --pool=old": ["disk"], "status old/disk": {"watchers": [{"address": "10.0.0.3:0/1"}]}}
    with pytest.raises(PlanOutdated, match="old/disk is in use on node3"):
        run_check("pool.unused", manager_with(answers), pool="old")


@pytest.mark.parametrize("image", [{"data_pool": "old"}, {"parent": {"pool": "old"}}])
@pytest.mark.parametrize(
    ("listings", "selector"),
    [
        ({"ls --pool=vms": ["disk"]}, "--image=disk"),
        ({"trash ls --all --pool=vms": [{"id": "1f", "name": "disk"}]}, "--image-id=1f"),
        (
            {"namespace ls --pool=vms": [{"name": "team"}], "ls --pool=vms --namespace=team": ["disk"]},
            "--namespace=team --image=disk",
        ),
    ],
)
def test_dependent_image_protects_a_pool_wherever_it_is(listings, selector, image):
    query = f"info --pool=vms {selector}"
    run_check("pool.unused", manager_with({**listings, query: {"data_pool": "other"}}), pool="old")
    with pytest.raises(PlanOutdated, match="/disk"):
        run_check("pool.unused", manager_with({**listings, query: image}), pool="old")


def test_image_in_a_group_keeps_its_snapshots():
    with pytest.raises(PlanOutdated, match="group vms/database"):
        run_check("image.deletable", manager_with({"info vms/disk": {"group": "vms/database"}}), spec="vms/disk")


@needs_linux("the tools of a node")
def test_image_is_not_mapped_from_another_cluster():
    def check_with(configuration):
        manager = manager_with({})
        manager.nodes["node1"].run.return_value = Result(0, "")
        manager.run = lambda _node, command, _job: Result(
            0, subprocess.check_output(command.argv[:-1], input=configuration, text=True)
        )
        run_check("mapping.possible", manager, spec="vms/disk", node="node1")

    check_with("[global]\r\n#fsid = bb-22\r\n\tfsid = AA-11 ; ours\r\n")
    check_with("[global]\n")
    with pytest.raises(PlanOutdated, match="another cluster"):
        check_with("[global]\nfsid=bb-22\n")
