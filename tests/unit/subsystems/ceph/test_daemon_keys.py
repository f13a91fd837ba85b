"""Daemons that run, but whose key or frontends would keep them from serving after a restart."""

import json
from dataclasses import replace
from unittest.mock import Mock, patch

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.impact import Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.boot_readiness import start_effects
from nasclustergui.subsystems.ceph.daemon_keys import capability_faults
from nasclustergui.subsystems.ceph.gateways.next_listeners import listener_effects
from nasclustergui.subsystems.ceph.model import CephHost, DaemonKind, Listener, Pool, ServiceDaemon
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.gateways import SETTINGS, with_gateways

GATEWAY_POOLS = (".rgw.root", "z.rgw.control", "z.rgw.meta", "z.rgw.buckets.index")
STATE = replace(
    healthy(),
    hosts=(CephHost("node1", addresses=("10.0.0.11",)),),
    pools=tuple(Pool(number, name, applications=("rgw",)) for number, name in enumerate(GATEWAY_POOLS)),
)


@pytest.mark.parametrize(
    ("daemon", "capability", "joins"),
    [
        ("mds.a", "profile mds", True),
        ("mds.a", "allow profile=mds", True),
        ("mds.a", "allow rwx", True),
        ("mds.a", "allow r; allow service mds x", True),
        ("mds.a", "allow profile mds network 10.0.0.0/24", True),
        ("mds.a", "allow profile mds network 192.0.2.0/24", False),
        ("mds.a", "allow r", False),
        ("mds.a", "allow rw", False),
        ("mds.a", "profile osd", False),
        ("mgr.a", "allow profile mgr", True),
        ("mgr.a", "allow *", True),
        ("mgr.a", "profile read-write", False),
        ("osd.1", "allow profile osd", True),
        ("osd.1", "allow profile bootstrap-osd", False),
        ("osd.1", "profile mgr", False),
        ("osd.1", "", False),
        ("rgw.a", 'allow rw, allow command "config-key get" with key=rgw/cert/a', True),
        ("rgw.a", 'allow command "config-key get" with key=r', False),
    ],
)
def test_monitor_capability(daemon: str, capability: str, joins: bool) -> None:
    faults = capability_faults(STATE, "node1", daemon, {"mon": capability, "osd": "allow *"}, ())
    assert [kind for kind, _evidence in faults] == ([] if joins else ["monitor-capability"])


@pytest.mark.parametrize(
    ("capability", "denied"),
    [
        ("allow rwx tag rgw *=*", ()),
        ("allow rw class-read class-write", ()),
        ("allow rw", GATEWAY_POOLS[2:]),
        ('allow rwx namespace=""', ("z.rgw.meta",)),
        ("allow rwx tag cephfs *=*", GATEWAY_POOLS),
        ("allow rwx object_prefix a", GATEWAY_POOLS),
        (", ".join(f"allow rwx pool={pool}" for pool in GATEWAY_POOLS[1:]), (".rgw.root",)),
    ],
)
def test_osd_capability_of_a_gateway(capability: str, denied: tuple[str, ...]) -> None:
    faults = capability_faults(STATE, "node1", "rgw.a", {"mon": "allow rw", "osd": capability}, GATEWAY_POOLS[1:])
    assert tuple(pool for _kind, pool in faults) == denied


@pytest.mark.parametrize(
    ("listing", "harms"),
    [
        (Result(0, "osd.0\n\tcaps: [mon] allow profile osd\n\tcaps: [osd] allow *\n", ""), []),
        (Result(0, "osd.0\n\tcaps: [mon] allow r\n\tcaps: [osd] allow *\n", ""), [Harm.OUTAGE]),
        (Result(1, "", "Error EACCES: access denied"), []),
        (Result(1, "", "[errno 110] RADOS timed out"), [Harm.UNKNOWN]),
    ],
)
def test_a_successful_login_does_not_prove_the_capabilities(listing: Result, harms: list[Harm]) -> None:
    report = json.dumps([{"daemon": "osd.0", "logged_in": True, "faults": []}])
    node = Mock(**{"run.side_effect": [Result(0, report, ""), listing]})
    state = replace(with_gateways(), admin_node="node1")
    with patch("nasclustergui.subsystems.ceph.boot_readiness.read_boot_units", return_value=()):
        effects = start_effects(state, Mock(), {"node1": node}, "node1", Job("check"))
    assert [effect.harm for effect in effects] == harms


@pytest.mark.parametrize(
    ("name", "frontends", "is_lost"),
    [
        ("nascluster.node1", "beast ssl_port=7443 ssl_certificate=config://a", False),
        ("nascluster.node1", "beast port=80, beast ssl_endpoint=0.0.0.0:7443", False),
        ("nascluster.node1", "beast ssl_endpoint=10.0.0.11:7443", False),
        ("nascluster.node1", "beast ssl_port=8443", True),
        ("nascluster.node1", "beast port=7443", True),
        ("nascluster.node1", "beast ssl_endpoint=127.0.0.1:7443", True),
        ("nascluster.node1", "beast ssl_endpoint=10.1.0.11:7443", True),
        ("nascluster.node1", "beast ssl_endpoint=[::]:7443", True),
        ("other", "beast port=80 ssl_endpoint=[::]:8443", False),
        ("other", "beast ssl_endpoint=10.1.0.11:8443", False),
        ("other", "beast ssl_port=7443", True),
    ],
)
def test_gateway_must_return_where_it_is_expected(name: str, frontends: str, is_lost: bool) -> None:
    gateway = ServiceDaemon(DaemonKind.GATEWAY, name, "node1", listeners=(Listener("10.1.0.11", 8443, uses_tls=True),))
    node = Mock(**{"run.return_value": Result(0, "10.0.0.1 40000 10.0.0.11 22\n", "")})
    effects = listener_effects(gateway, frontends, SETTINGS, node, Job("check"))
    assert [effect.harm for effect in effects] == ([Harm.OUTAGE] if is_lost else [])
