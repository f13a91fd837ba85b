"""Plans that renew certificates, import a CA and add an administrator."""

from __future__ import annotations

from collections.abc import Iterable

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.store import etcd_plan

CERTIFICATES_RESOURCE = "etcd/certificates"


def plan_step(profile: Profile, step: Step, consequences: Iterable[Consequence] = ()) -> Plan:
    """Plan a single certificate step. It takes no cluster lock, since it has to work without etcd."""
    return etcd_plan(
        profile.name, step, consequences, icon="key-round", touches=(CERTIFICATES_RESOURCE,), takes_cluster_lock=False
    )


def require_nodes(profile: Profile, nodes: Iterable[str]) -> None:
    for node in nodes:
        if profile.node(node) is None:
            text = _("The profile {cluster} has no node “{node}”.")
            raise InvalidInput(text.format(cluster=profile.name, node=node), field="node")
