"""Plans, problems and probes of NFS exports on failover volumes."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.reboot.boot_readiness import units_not_enabled
from nasclustergui.cluster.reboot.probe import parse_probe
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.failover.plans import plan_delete_failover_volume
from nasclustergui.subsystems.share.model.nfs import NfsConfig
from nasclustergui.subsystems.share.nfs.columns import export_rows, mount_command
from nasclustergui.subsystems.share.nfs.config import edited_exports, parse_config, render_config
from nasclustergui.subsystems.share.nfs.endpoints import nfs_endpoints
from nasclustergui.subsystems.share.nfs.health import nfs_problems
from nasclustergui.subsystems.share.nfs.impact import nfs_impact, nfs_takeover_effects, pending_exports
from nasclustergui.subsystems.share.nfs.plans import plan_change_export, plan_create_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from tests.support import failover_states
from tests.support.failover_nfs import (
    CONFIG,
    EXPORT,
    LOCK_IN_CEPH,
    PREPARED,
    SERVING,
    TROUBLES,
    UNPREPARED,
    with_config,
)
from tests.support.nfs import BUILDS, setup_facts, with_servers
from tests.support.shares import PROFILE

NEW = replace(EXPORT, id=0, volume_port=0)
HOLDER_FAILS = FailureScenario(frozenset({"node2"}))


def written_config(plan: Plan) -> NfsConfig:
    return parse_config("node1", next(step.file_change for step in plan.steps if step.file_change).new.decode())


def test_export_gets_a_port_and_is_hidden_from_the_nodes_own_servers() -> None:
    plan = plan_create_export(PREPARED, NEW, "lab")
    assert written_config(plan) == CONFIG
    assert plan.steps[0].node == "node2"
    assert not [line for line in render_config(CONFIG).splitlines() if "projects" in line and line[0] != "#"]
    assert mount_command(SERVING, EXPORT).endswith("vers=4,port=2050,lookupcache=none 10.20.0.210:/projects /mnt")


def test_export_that_is_created_again_on_glusterfs_loses_its_port() -> None:
    plan = plan_create_export(PREPARED, replace(EXPORT, volume="files"), "lab", accepted=tuple(NfsRisk))
    assert not written_config(plan).require_export("projects").share_volume.has_holder


@pytest.mark.parametrize(("field", "value"), [("versions", (3, 4)), ("directory", ""), ("directory", ".ctdb/nfs")])
def test_what_a_volumes_server_cannot_offer_is_refused(field: str, value: object) -> None:
    with pytest.raises(InvalidInput) as refusal:
        plan_create_export(PREPARED, replace(NEW, **{field: value}), "lab")
    assert refusal.value.field == field


def test_export_cannot_be_changed_to_nfs_3_and_keeps_its_volume() -> None:
    with pytest.raises(InvalidInput, match="NFS 4 only"):
        plan_change_export(SERVING, "projects", {"versions": (3,)}, "lab")
    with pytest.raises(InvalidInput, match="/projects"):
        plan_delete_failover_volume(failover_states.facts(replace(SERVING, shares=())), "fast")


def test_setup_is_completed_without_restarting_the_nodes_servers() -> None:
    with pytest.raises(InvalidInput, match="not set up for failover volumes"):
        plan_create_export(UNPREPARED, NEW, "lab")
    facts = setup_facts(release="15.13")
    installed = {**facts.nodes[0].packages.installed, "nfs-ganesha-vfs": "15.13"}
    packages = replace(facts.nodes[0].packages, installed=installed)
    nodes = tuple(replace(node, packages=packages, has_current_files=True) for node in facts.nodes)
    plan = plan_setup_nfs(UNPREPARED, replace(facts, nodes=nodes), "lab")
    assert written_config(plan) == PREPARED.nfs.config
    assert not any(step.daemon_stop for step in plan.steps)


def test_without_glusterfs_the_volume_has_the_standard_port_and_the_nodes_run_no_server() -> None:
    setup = plan_setup_nfs(LOCK_IN_CEPH, setup_facts(), "lab")
    assert "Stop and mask nfs-ganesha" in [step.title for step in setup.steps]
    assert not any("nfs-ganesha-gluster" in step.command.argv for step in setup.steps)
    state = with_config(LOCK_IN_CEPH, written_config(setup), starts_at_boot=True)
    assert list(nfs_problems(state)) == []
    (export,) = written_config(plan_create_export(state, NEW, "lab")).exports
    assert "port=" not in mount_command(state, export)
    with pytest.raises(InvalidInput, match="only failover volumes"):
        plan_create_export(state, BUILDS, "lab")


def test_only_the_holder_has_to_serve_the_export() -> None:
    assert list(nfs_problems(SERVING)) == []
    assert export_rows(SERVING)[1].status.label == "Available"
    assert list(pending_exports(SERVING.nfs, "node1")) == []
    endpoint = next(endpoint for endpoint in nfs_endpoints(SERVING, PROFILE) if endpoint.name == "/projects")
    contacts = {(probe.arguments["host"], probe.arguments["port"]) for probe in endpoint.probes if "nfs." in probe.kind}
    assert contacts == {(failover_states.ADDRESS, 2050)}


@pytest.mark.parametrize("title", TROUBLES)
def test_problem(title: str) -> None:
    assert [problem.title for problem in nfs_problems(TROUBLES[title])] == [title]


def test_loss_of_the_holder_is_an_outage_only_if_a_successor_cannot_export() -> None:
    assert Harm.OUTAGE not in [effect.harm for effect in nfs_impact(SERVING.nfs, HOLDER_FAILS)]
    assert list(nfs_takeover_effects(SERVING, HOLDER_FAILS)) == []
    state = with_servers(SERVING, "node3", can_serve_volumes=False)
    assert [effect.harm for effect in nfs_takeover_effects(state, HOLDER_FAILS)] == [Harm.OUTAGE]


def test_edit_of_a_volumes_export_is_noticed() -> None:
    text = render_config(CONFIG)
    line = "#volume fast:     Squash = root_squash;"
    assert edited_exports(CONFIG, text) == []
    assert edited_exports(CONFIG, text.replace(line, line.replace("root", "no_root"))) == [EXPORT]


def test_a_volumes_server_need_not_be_enabled_for_a_reboot() -> None:
    units = ("@unit nascluster-nfs@fast.service static", "@unit nfs-ganesha.service disabled")
    output = "\n".join(("@boot b1", "@uptime 1000.5", "@now 1798286400", "@systemd running", *units, "@end"))
    assert units_not_enabled(parse_probe("node2", Result(0, output))) == ["nfs-ganesha.service"]
