"""Which probes the frontends and virtual IPs get."""

from dataclasses import replace

import pytest

from nasclustergui.core.probes import Endpoint, ProbeSite
from nasclustergui.subsystems.balancer.model import BalancerState, Frontend, VrrpRouter
from nasclustergui.subsystems.balancer.reboot import _missing_frontends
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from tests.recorded.balancer_troubles import with_host
from tests.support.balancer_scenes import PROFILE, address, busy

VIP = "10.20.0.100"
SERVER = "server one 10.20.0.11:8080"


def configured(*lines: str, **host_changes: object) -> BalancerState:
    raw = "\n".join(("defaults", "mode http", "listen web", *lines, "")).encode()
    return replace(busy(), hosts=tuple(replace(host, raw_config=raw, **host_changes) for host in busy().hosts))


def endpoints(state: BalancerState) -> dict[str, Endpoint]:
    return {endpoint.name: endpoint for endpoint in BALANCER.endpoints(state, PROFILE)}


def test_virtual_ip_is_probed_at_its_holder_and_the_standby_is_compared() -> None:
    found = endpoints(configured(f"bind {VIP}:80", SERVER))
    assert [(probe.node, probe.kind, probe.is_standby) for probe in found["web"].probes] == [
        ("node1", "balancer.firewall", True),
        ("node2", "balancer.http", False),
    ]
    assert found[VIP].probes == found["web"].probes[1:]


def test_node_addresses_matter_most_without_a_virtual_ip() -> None:
    state = configured("bind :80", SERVER)
    fallbacks = {probe.arguments["host"]: probe.has_fallback for probe in endpoints(state)["web"].probes}
    assert fallbacks == {VIP: False, "10.20.0.11": True, "10.20.0.12": True, "10.20.0.13": True}
    stopped = with_host(replace(state, virtual_ips=()), "node3", running=False)
    assert [(probe.node, probe.has_fallback) for probe in endpoints(stopped)["web"].probes] == [
        ("node1", False),
        ("node2", False),
    ]


def test_virtual_ip_without_a_holder_or_a_frontend_is_still_probed() -> None:
    nobody = (replace(address(), routers=(VrrpRouter("node1"), VrrpRouter("node2"))),)
    (probe,) = endpoints(replace(configured(f"bind {VIP}:80", SERVER), virtual_ips=nobody))[VIP].probes
    assert probe.node == ""
    assert "balancer/address/VI_51" in probe.explained_by
    assert [probe.kind for probe in endpoints(configured())[VIP].probes] == ["balancer.address"]


@pytest.mark.parametrize(
    ("lines", "kind", "arguments"),
    [
        ((SERVER,), "balancer.http", {"expects_server": True, "may_drop": False}),
        (("stats enable",), "balancer.http", {"expects_server": False}),
        ((SERVER, "http-request deny deny_status 503 if { nbsrv lt 2 }"), "balancer.http", {"expects_server": False}),
        ((SERVER, "tcp-request connection reject if { src 10.0.0.0/8 }"), "balancer.http", {"may_drop": True}),
        (("mode tcp", "server one 10.20.0.11:445"), "smb.negotiate", {}),
        (("mode tcp", "server one 10.20.0.11:2049"), "nfs.null_call", {"program": 100003}),
        (("mode tcp", SERVER), "ports.responds", {}),
        (("mode tcp", SERVER, "tcp-request content reject if { src 10.0.0.0/8 }"), "balancer.accepts", {}),
    ],
)
def test_probe_suits_the_frontend(lines: tuple[str, ...], kind: str, arguments: dict[str, object]) -> None:
    (probe,) = endpoints(configured(f"bind {VIP}:81", *lines))[VIP].probes
    assert probe.kind == kind
    assert arguments.items() <= probe.arguments.items()


def test_clients_addresses_stay_out_of_stick_tables() -> None:
    (probe,) = endpoints(configured(f"bind {VIP}:80", SERVER, "http-request track-sc0 src"))[VIP].probes
    assert (probe.site, probe.node) == (ProbeSite.NODE, "node2")


def test_what_must_not_be_probed() -> None:
    assert "web" not in endpoints(configured("bind :80", SERVER, "disabled"))
    assert "web" not in endpoints(configured("bind :80", SERVER, needs_reload=True))
    assert "web" in endpoints(configured("bind :80", SERVER, needs_reload=True, listening_addresses=("0.0.0.0:80",)))
    assert endpoints(configured("bind 192.0.2.1:80", SERVER))["web"].probes == ()
    ssh = endpoints(configured("bind :2222", "mode tcp", "server one 10.20.0.11:22"))["web"]
    assert ssh.probes == ()
    assert ssh.unchecked_reason.startswith("SSH is not probed")


def test_standby_with_a_paused_frontend_forbids_the_reboot() -> None:
    state = replace(configured(open_frontends=("web",)), frontends=(Frontend("web", (f"{VIP}:80",)),))
    assert list(_missing_frontends(state, frozenset({"node2"}))) == []
    (effect,) = _missing_frontends(with_host(state, "node1", open_frontends=()), frozenset({"node2"}))
    assert effect.title == f"node1 would take over virtual IP {VIP}, but does not serve web"


def test_advice_does_not_start_a_keepalived_that_runs() -> None:
    routers = (VrrpRouter("node1", "fault"), VrrpRouter("node2", "master", holds_address=True))
    state = replace(busy(), virtual_ips=(replace(busy().virtual_ips[0], routers=routers),))
    (problem,) = (problem for problem in BALANCER.problems(state, ()) if "no standby" in problem.title)
    assert problem.advice[0].startswith("keepalived runs on node1, but a tracked script or interface fails")
