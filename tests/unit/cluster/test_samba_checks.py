"""Samba's names in the central configuration, and load balancers in front of Samba."""

from nasclustergui.cluster.drift.samba_names import SambaIdentity, samba_drift
from nasclustergui.cluster.smb_balancers import smb_balancer_problems
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.central_config import NETBIOS_NAME_KEY, CentralConfig
from nasclustergui.machines.daemons.model import Daemon
from nasclustergui.remote.keyvalue.types import KeyValue
from tests.recorded.discovery_problems import balanced_smb


def test_only_ctdb_nodes_outside_a_domain_are_renamed() -> None:
    config = CentralConfig({NETBIOS_NAME_KEY: KeyValue(NETBIOS_NAME_KEY.encode(), b"NAS")}, StoreKind.CONSUL)
    member = SambaIdentity("OFFICE", "OLD", is_clustered=True)
    servers = {"a": member, "b": member, "c": member._replace(is_in_domain=True), "d": SambaIdentity("OFFICE", "D")}
    first, _second, in_domain = samba_drift(servers, config)
    assert first.enforce_plan_factory("lab").nodes == ("a", "b")
    assert first.adopt_plan_factory("lab").steps[0].driver == "consul"
    assert in_domain.enforce_plan_factory is None


def test_load_balancer_is_reported_only_without_ctdb() -> None:
    [problem] = smb_balancer_problems(balanced_smb())
    assert "node1, node2" in problem.text
    assert not list(smb_balancer_problems(balanced_smb(Daemon("ctdb", "ctdbd"))))
