"""The members of etcd, which depend on their nodes."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
)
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
