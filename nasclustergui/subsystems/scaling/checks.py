"""Checks the etcd role's access to the scaling engine's keys."""

from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import flag
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.heartbeat.model import HEARTBEAT_ETCD_ROLE
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.scaling.model import (
    KEY_PREFIX,
)


@stored_as(granted="verb")
@dataclass(frozen=True)
class EngineKeyAccess(Check[Cluster], postcondition="role-permission"):
    granted: Annotated[bool, flag("grant", "revoke")]

    def find_difference(self, cluster: Cluster, step: Step, job: Job) -> str:
        from nasclustergui.remote.etcd.users import role_permissions

        permissions = role_permissions(cluster.etcd_client(), HEARTBEAT_ETCD_ROLE, job)
        is_granted = any(
            permission.key == KEY_PREFIX.encode() and permission.kind == "readwrite" for permission in permissions
        )
        if is_granted == self.granted:
            return ""
        return _("etcd still lists that permission.") if is_granted else _("etcd does not list that permission.")
