"""Checks of the ACL policy and token of a node's login."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.membership.read import find_policy_id


@dataclass(frozen=True)
class AclPolicyIs(Check[ConsulManager], postcondition="acl-policy-listed"):
    """The policy has the given rules or, if none are given, does not exist."""

    name: str
    rules: str | None = None

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        policy_id = find_policy_id(manager.client, self.name, job)
        if not policy_id or self.rules is None:
            return _listing_difference(is_listed=bool(policy_id), is_expected=self.rules is not None)
        rules = manager.client.get(f"/v1/acl/policy/{policy_id}", job)["Rules"]
        return "" if rules == self.rules else _("The ACL policy has different rules.")


@dataclass(frozen=True)
class AclTokenListed(Check[ConsulManager], postcondition="acl-token-listed"):
    accessor: str
    exists: bool = False

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        accessors = {token["AccessorID"] for token in manager.client.get("/v1/acl/tokens", job)}
        return _listing_difference(is_listed=self.accessor in accessors, is_expected=self.exists)


def _listing_difference(*, is_listed: bool, is_expected: bool) -> str:
    if is_listed == is_expected:
        return ""
    return (
        _("Consul still lists the ACL policy or token.")
        if is_listed
        else _("Consul does not list the ACL policy or token.")
    )
