"""The members of etcd, which depend on their nodes."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
)
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.etcd.members.status import member_status
from nasclustergui.subsystems.etcd.model import EtcdState, Member


def member_path(member: Member) -> str:
    return resource_path("etcd", "member", f"{member.id:x}")


def cluster_objects(state: EtcdState) -> Iterator[ClusterObject]:
    for member in state.members:
        yield ClusterObject(
            path=member_path(member),
            name=member.label,
            category=_("etcd member"),
            icon="crown",
            open_action_id=open_row_action_id("config.members", f"{member.id:x}"),
            status=member_status(member, state),
            depends_on=node_paths([member.node]),
        )


def problem_objects(state: EtcdState, problem: Problem) -> Iterator[str]:
    if problem.key.startswith(("etcd/alarm/", "etcd/certificate/", "etcd/link/")):
        yield from _members_named(state, problem.key.split("/")[2:])


def endpoint_objects(state: EtcdState, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterator[str]:
    yield "etcd"
    yield from _members_named(state, failed_nodes)


def _members_named(state: EtcdState, names: Sequence[str]) -> Iterator[str]:
    for member in state.members:
        if member.label in names or member.node in names:
            yield member_path(member)
            yield from members_and_nodes("etcd", filter(None, [member.node]))
