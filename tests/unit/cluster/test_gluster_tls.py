"""The plans that turn TLS for GlusterFS on and off, and what new nodes get."""

from dataclasses import replace
from itertools import groupby

import pytest

from nasclustergui.cluster.gluster_tls.plans import plan_disable_tls, plan_enable_tls
from nasclustergui.cluster.power.model import NodePower
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.tls.node_steps import new_node_steps
from nasclustergui.subsystems.gluster.tls.read import TlsSurvey
from tests.plans.gluster_tls import ENCRYPTED, PLAIN, SECURE, tls_facts
from tests.recorded.power_states import NAMES, RUNNING
from tests.support.cluster_scenes import PROFILE

REQUIRE = "Turn on TLS for connections to glusterd"


def titles(plan: Plan) -> list[str]:
    return [title for title, _steps in groupby(step.title.partition(" (")[0] for step in plan.steps)]


def test_clients_stop_first_and_etcd_keeps_running() -> None:
    assert titles(plan_enable_tls(tls_facts(PLAIN, {})))[2 * len(NAMES) :] == [
        *("Stop SMB/NFS", "Turn on TLS for data", "Stop GlusterFS", REQUIRE),
        *("Start GlusterFS", "Start SMB/NFS", "Wait until clients are served"),
    ]


@pytest.mark.parametrize("mounts", [{}, {"gluster-mounts": ("/srv/data",)}])
def test_containers_stop_only_beside_a_mount(mounts: dict[str, tuple[str, ...]]) -> None:
    power = NodePower(running={**RUNNING.running, "docker": ("docker.service",), **mounts})
    assert ("Stop Docker" in titles(plan_enable_tls(tls_facts(PLAIN, {}, power)))) == bool(mounts)


def test_alerts_are_silenced_while_alertmanager_still_runs() -> None:
    power = NodePower(running={**RUNNING.running, "monitoring": ("prometheus.service",)}, has_alertmanager=True)
    found = titles(plan_disable_tls(tls_facts(SECURE, ENCRYPTED, power)))
    assert found[:2] == ["Silence the alerts that the start causes", "Stop Prometheus"]
    assert found.count(found[0]) == 1
    assert found[-1].startswith("Let the silences")


def test_nodes_are_added_to_a_list_of_clients() -> None:
    plan = plan_enable_tls(tls_facts(PLAIN, {"auth.allow": "10.0.5.*"}))
    (argv,) = (step.command.argv for step in plan.steps if "auth.allow" in step.command.argv)
    assert {"10.0.5.*", "127.0.0.1", "node1", "node2"} <= set(argv[argv.index("auth.allow") + 1].split(","))


@pytest.mark.parametrize(
    "options", [{"geo-replication.indexing": "Yes"}, {"ssl.own-cert": "/x.pem"}, {"auth.allow": "/a(10.0.0.1)"}]
)
def test_what_would_break_is_refused(options: dict[str, str]) -> None:
    with pytest.raises(InvalidInput) as refusal:
        plan_enable_tls(tls_facts(PLAIN, options))
    assert "by hand" in refusal.value.hint


def test_only_what_is_missing_is_planned() -> None:
    complete = tls_facts(SECURE, ENCRYPTED)
    with pytest.raises(AlreadyInEffect):
        plan_enable_tls(complete)
    assert "Stop GlusterFS" in titles(plan_enable_tls(replace(complete, unrestarted_nodes=frozenset({"node1"}))))
    assert plan_enable_tls(tls_facts(replace(SECURE, expires_soon=True), ENCRYPTED)).risk is Risk.SAFE


def test_run_that_was_interrupted_without_glusterd_is_finished() -> None:
    facts = tls_facts(replace(SECURE, is_required=False), {}, NodePower(records=frozenset({"gluster"})))
    cluster = replace(facts.cluster, state=ClusterState(PROFILE))
    facts = replace(facts, cluster=cluster, volume_encryption=frozenset({True}))
    assert titles(plan_enable_tls(facts))[:2] == [REQUIRE, "Start GlusterFS"]
    with pytest.raises(InvalidInput, match="unavailable"):
        plan_disable_tls(facts)


def test_turning_it_off_opens_an_unrestricted_volume_to_everyone() -> None:
    assert plan_disable_tls(tls_facts(SECURE, ENCRYPTED)).opens_to_everyone
    assert not plan_disable_tls(tls_facts(SECURE, ENCRYPTED | {"auth.allow": "10.0.0.1"})).opens_to_everyone


def test_new_node_follows_the_pool() -> None:
    assert not list(new_node_steps(TlsSurvey({"old": PLAIN, "new": PLAIN}), "new"))
    survey = TlsSurvey({"old": SECURE, "new": PLAIN}, has_authority=True)
    assert [step.title for step in new_node_steps(survey, "new")][::2] == [
        "Issue and install a certificate for new",
        REQUIRE,
    ]
    with pytest.raises(InvalidInput, match="does not have the CA"):
        list(new_node_steps(replace(survey, foreign_nodes=frozenset({"old"})), "new"))
