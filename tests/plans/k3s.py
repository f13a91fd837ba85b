"""Example plans for K3s, and the small cluster that they are built from."""

import time
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.add_service.model import ServiceFacts
from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.core.command import LocalFile, Secret
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.k3s.deletion.plans import plan_delete
from nasclustergui.subsystems.k3s.drain.fates import DrainOptions
from nasclustergui.subsystems.k3s.drain.plans import plan_cordon, plan_drain, plan_uncordon
from nasclustergui.subsystems.k3s.hosts.model import HostSurvey, K3sHost
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates, plan_snapshot
from nasclustergui.subsystems.k3s.install.model import InstallFacts, InstallTarget
from nasclustergui.subsystems.k3s.manifests.model import (
    ApplyPreview,
    ApplyRequest,
    ChangeKind,
    ManifestFile,
    ObjectChange,
)
from nasclustergui.subsystems.k3s.manifests.parse import parse_manifests
from nasclustergui.subsystems.k3s.manifests.plans import plan_apply
from nasclustergui.subsystems.k3s.model import Container, K3sState, Kind, KubeNode, ObjectRef, Pod, PodPhase, Workload
from nasclustergui.subsystems.k3s.workloads.model import Revision, RolloutHistory
from nasclustergui.subsystems.k3s.workloads.plans import plan_restart, plan_rollback, plan_scale, plan_set_image
from tests.plans.add_service import FRESH_NODES, PROFILE
from tests.support.manifest_forms import config_map

SERVER = KubeNode(ObjectRef(Kind.NODE, "", "node1"), profile_node="node1", is_server=True, allocatable_cpu=2)
AGENT = KubeNode(ObjectRef(Kind.NODE, "", "node2"), profile_node="node2", allocatable_cpu=4)
WEB = Workload(ObjectRef(Kind.STATEFUL_SET, "shop", "web"), desired_count=2, containers=(Container("web", "web:2"),))
PODS = tuple(
    Pod(
        ObjectRef(Kind.POD, "shop", name),
        uid=name,
        owner=WEB.ref,
        node_name="node2",
        phase=PodPhase.RUNNING,
        ready=True,
    )
    for name in ("web-0", "web-1")
)
STATE = K3sState(queried_server="node1", nodes=(SERVER, AGENT), workloads=(WEB,), pods=PODS)
HISTORY = RolloutHistory(WEB.ref, (Revision(3, "a", ("web:2",), earlier_numbers=(1,)), Revision(2, "b", ("web:1",))))
BINARY = LocalFile("/home/admin/k3s", "0" * 64)


def server_host(name: str, days_left: int = 30) -> K3sHost:
    return K3sHost(name, unit="k3s", is_server=True, is_running=True, cert_expires_at=time.time() + days_left * 86400)


def new_installation() -> InstallFacts:
    server, agent = (InstallTarget(K3sHost(node.name, kube_node_name=node.name), node.host) for node in PROFILE.nodes)
    return InstallFacts(server, (agent,), Secret("example-agent-token"))


def creation_plan(text: str) -> Plan:
    manifests = parse_manifests([ManifestFile("app.yaml", text.encode())])
    changes = tuple(ObjectChange(manifest, ChangeKind.CREATE) for manifest in manifests)
    return plan_apply(ApplyPreview(ApplyRequest(manifests), "node1", changes), "office")


def examples() -> Iterator[Plan]:
    yield plan_scale(STATE, WEB.ref.key, 3, "office")
    yield plan_restart(STATE, WEB.ref.key, "office")
    yield plan_set_image(STATE, WEB.ref.key, "web", "web:3", "office")
    yield plan_rollback(STATE, HISTORY, 2, "office")
    yield plan_delete(STATE, WEB.ref.key, "office")
    yield plan_cordon(STATE, AGENT.ref.key, "office")
    yield plan_uncordon(replace(STATE, nodes=(replace(AGENT, cordoned=True),)), AGENT.ref.key, "office")
    yield plan_drain(STATE, AGENT.ref.key, DrainOptions(), "office")
    yield creation_plan(config_map("settings"))
    survey = HostSurvey((server_host("node1"),))
    yield plan_renew_certificates(survey, "office")
    yield plan_snapshot(survey, "node1", "/var/backups/k3s", "office")
    yield plan_add_service(ServiceFacts(PROFILE, "k3s", ("node1", "node2"), FRESH_NODES, new_installation(), BINARY))
