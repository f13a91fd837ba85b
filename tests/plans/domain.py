"""Example plans for a domain, and the facts that they start from."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.plan import Plan
from nasclustergui.machines.packages import PackageFacts, PackageManager
from nasclustergui.subsystems.share.domain.plans import plan_join_domain, plan_leave_domain, plan_update_dns
from nasclustergui.subsystems.share.model.domain import (
    DomainController,
    DomainFacts,
    DomainJoinSpec,
    DomainLogin,
    DomainLookup,
)
from nasclustergui.subsystems.share.setup.model import SambaFacts
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from tests.plans.smb_setup import FRESH, SPEC, changed
from tests.support.shares import NODE, NODES, OFFICE, PROFILE, with_nodes

REALM = "AD.EXAMPLE.COM"
CONTROLLER = DomainController("dc1.ad.example.com", "10.0.0.53", workgroup="AD", clock_offset=1)
LOOKUP = DomainLookup(REALM, ("10.0.0.53",), "10.0.0.53", (CONTROLLER,))
FACTS = DomainFacts(REALM, dict.fromkeys(NODES, LOOKUP), dict.fromkeys(NODES, PackageFacts(PackageManager.APT, {})))
MEMBERSHIP = {
    "security": "ADS",
    "realm": REALM,
    "workgroup": "AD",
    "idmap config * : backend": "tdb",
    "idmap config * : range": "3000-7999",
    "idmap config ad : backend": "rid",
    "idmap config ad:range": "10000 - 999999",
}
_CLUSTERED = {**NODE.global_parameters, "netbios name": "NAS"}
UNJOINED = with_nodes(OFFICE, *NODES, global_parameters=_CLUSTERED, is_winbind_stopped=True)
JOINED = with_nodes(OFFICE, *NODES, global_parameters={**_CLUSTERED, **MEMBERSHIP})
HALF_JOINED = replace(JOINED, nodes=(JOINED.nodes[0], *UNJOINED.nodes[1:]))
MEMBER_SAMBA = SambaFacts(is_configured=True, global_parameters=MEMBERSHIP)
ONE_MEMBER = changed(FRESH, "node2", samba=MEMBER_SAMBA, active_units=("smbd", "winbind"))


def join_spec() -> DomainJoinSpec:
    return DomainJoinSpec(DomainLogin("Administrator", Secret("example-domain-secret")))


def examples() -> Iterator[Plan]:
    yield plan_join_domain(UNJOINED, FACTS, join_spec(), PROFILE.name)
    yield plan_leave_domain(JOINED, FACTS, join_spec().login, PROFILE.name)
    yield plan_leave_domain(JOINED, FACTS, None, PROFILE.name)
    yield plan_update_dns(JOINED, PROFILE.name)
    yield plan_set_up_smb(ONE_MEMBER, SPEC, join_spec())
