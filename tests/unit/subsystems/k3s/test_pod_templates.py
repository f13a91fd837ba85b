"""What the settings of a pod template mean for a reboot and for a drain."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Risk
from nasclustergui.subsystems.k3s.deletion.plans import plan_delete
from nasclustergui.subsystems.k3s.drain.fates import WITHOUT_LOSS, DrainOptions, DrainOutcome, forecast_drain
from nasclustergui.subsystems.k3s.drain.plans import plan_drain
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeObject
from nasclustergui.subsystems.k3s.parse import parse_object
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.workloads.plans import plan_restart
from tests.support.k3s import NAMESPACE, cluster, deployment, local_claim, node

GPU = {"containers": [{"name": "app", "resources": {"requests": {"nvidia.com/gpu": "1"}}}]}
CLAIM = {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}
HOST_PATH_VOLUME = parse_object(Kind.VOLUME, {"metadata": {"name": "data"}, "spec": {"hostPath": {"path": "/srv/db"}}})
UNREACHABLE = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}


def host_path(path: str, *, read_only: bool = False) -> dict[str, Any]:
    return {
        "containers": [{"name": "app", "volumeMounts": [{"name": "data", "readOnly": read_only}]}],
        "volumes": [{"name": "data", "hostPath": {"path": path}}],
    }


def spread(**changes: Any) -> dict[str, Any]:
    constraint = {"topologyKey": "host", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **changes}
    return {"topologySpreadConstraints": [{**constraint, "labelSelector": {"matchLabels": {"app": "web"}}}]}


def deployed(settings: dict[str, Any], *others: KubeObject, nodes: tuple[int, ...] = (2,)) -> K3sState:
    """Return a cluster with the deployment "web", which has these settings and a ready pod on each of the nodes."""
    spec = {"containers": [{"name": "app"}], **settings}
    metadata = {"name": "web-1", "namespace": NAMESPACE, "labels": {"app": "web"}}
    top, _replica_set, *pods = deployment("web", *nodes)
    replica_set = parse_object(Kind.REPLICA_SET, {"metadata": metadata, "spec": {"template": {"spec": spec}}})
    parsed = parse_object(Kind.POD, {"metadata": metadata, "spec": spec, "status": {"phase": "Running"}})
    pods = [replace(parsed, ref=pod.ref, owner=pod.owner, node_name=pod.node_name, ready=True) for pod in pods]
    return cluster(top, replace(replica_set, owner=top.ref), *pods, *others)


def fates(state: K3sState, options: DrainOptions) -> list[DrainOutcome]:
    return [entry.outcome for entry in forecast_drain(state, node(2), options)]


@pytest.mark.parametrize(
    ("state", "harm", "in_drain", "in_maintenance"),
    [
        (deployed({"nodeName": "node2"}), Harm.OUTAGE, DrainOutcome.BLOCKS_DRAIN, DrainOutcome.STAYS_ON_NODE),
        (deployed(host_path("/srv/db")), Harm.UNKNOWN, DrainOutcome.MOVES, DrainOutcome.STAYS_ON_NODE),
        (deployed(host_path("/srv/db", read_only=True)), Harm.DEGRADED, DrainOutcome.MOVES, DrainOutcome.MOVES),
        (deployed(host_path("/etc/localtime")), Harm.DEGRADED, DrainOutcome.MOVES, DrainOutcome.MOVES),
        (
            deployed(CLAIM, *local_claim("data", 2), HOST_PATH_VOLUME),
            Harm.UNKNOWN,
            DrainOutcome.MOVES,
            DrainOutcome.STAYS_ON_NODE,
        ),
        (deployed(GPU), Harm.OUTAGE, DrainOutcome.PENDING, DrainOutcome.STAYS_ON_NODE),
        (
            deployed({"tolerations": [{"operator": "Exists"}]}),
            Harm.OUTAGE,
            DrainOutcome.MOVES,
            DrainOutcome.STAYS_ON_NODE,
        ),
        (deployed({"tolerations": [UNREACHABLE]}), Harm.OUTAGE, DrainOutcome.MOVES, DrainOutcome.MOVES),
        (
            deployed({"tolerations": [{**UNREACHABLE, "tolerationSeconds": 300}]}),
            Harm.DEGRADED,
            DrainOutcome.MOVES,
            DrainOutcome.MOVES,
        ),
        (deployed(spread()), Harm.DEGRADED, DrainOutcome.MOVES, DrainOutcome.MOVES),
        (deployed(spread(), nodes=(1, 2, 3)), Harm.DEGRADED, DrainOutcome.PENDING, DrainOutcome.STAYS_ON_NODE),
        (deployed(spread(maxSkew=2), nodes=(1, 2, 3)), Harm.REDUCED_REDUNDANCY, DrainOutcome.MOVES, DrainOutcome.MOVES),
        (
            deployed(spread(nodeTaintsPolicy="Honor"), nodes=(1, 2, 3)),
            Harm.REDUCED_REDUNDANCY,
            DrainOutcome.MOVES,
            DrainOutcome.MOVES,
        ),
    ],
)
def test_forecast(state: K3sState, harm: Harm, in_drain: DrainOutcome, in_maintenance: DrainOutcome) -> None:
    assert [effect.harm for effect in K3S.impact(state, FailureScenario(frozenset({"node2"})))] == [harm]
    assert fates(state, DrainOptions()) == [in_drain]
    assert fates(state, WITHOUT_LOSS) == [in_maintenance]


@pytest.mark.parametrize(
    "state",
    [
        deployed(GPU, node(3, extended_resources={"nvidia.com/gpu": 1}), nodes=(2, 2)),
        deployed(spread(), nodes=(1, 2, 2)),
    ],
)
def test_only_one_pod_gets_the_last_place(state: K3sState) -> None:
    assert fates(state, DrainOptions()) == [DrainOutcome.PENDING, DrainOutcome.MOVES]


@pytest.mark.parametrize(("node_selector", "warns"), [({}, True), ({"host": "node2"}, False)])
def test_plans_name_the_data_that_a_pod_may_leave_behind(node_selector: dict[str, str], warns: bool) -> None:
    state = deployed({**host_path("/srv/db"), "nodeSelector": node_selector})
    drain = plan_drain(state, "Node//node2", DrainOptions(), "office")
    assert any(step.risk is Risk.DESTRUCTIVE for step in drain.steps) == warns
    restart = plan_restart(state, "Deployment/shop/web", "office")
    for plan in (drain, restart, plan_delete(state, "Pod/shop/web-0", "office")):
        assert any("/srv/db" in consequence.text for consequence in plan.consequences) == warns
