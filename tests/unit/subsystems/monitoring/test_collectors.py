"""The collectors for the network, downtimes, Ceph, certificates and failover volumes."""

import json
import os
import shutil
import subprocess
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.subsystems.ceph.gateways.record import CHAIN_KEY
from tests.support.node_scripts import node_script
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")
GATEWAY = {"dst": "default", "gateway": "192.0.2.1", "dev": "eth0", "flags": []}
LINK = {"dst": "192.0.2.0/24", "dev": "eth0", "flags": []}
NO_CARRIER = {"flags": ["linkdown"]}


@pytest.mark.parametrize(
    ("routes", "neighbor", "has_network"),
    [
        ([GATEWAY, LINK], "STALE", True),
        ([GATEWAY, LINK], "FAILED", False),
        ([GATEWAY | NO_CARRIER, LINK | {"dev": "eth1"}], "STALE", False),
        ([LINK], "FAILED", True),
        ([LINK | NO_CARRIER, {"type": "unreachable", "dst": "default"}], "STALE", False),
    ],
)
def test_network_is_judged_by_the_gateway_or_the_links(routes: list[Any], neighbor: str, has_network: bool) -> None:
    with node_script("monitoring", "network") as script:
        script.run_command = Mock()
        script.read_ip = lambda *words: routes if "route" in words else [{"state": [neighbor]}]
        assert script.has_network() is has_network


@pytest.mark.parametrize(("shutdown_at", "is_downtime"), [(None, True), (500, True), (1900, False)])
def test_downtime_lasts_from_the_last_sign_of_life_unless_a_shutdown_caused_it(
    shutdown_at: int | None, is_downtime: bool, tmp_path: Path
) -> None:
    with node_script("monitoring", "downtime") as script:
        script.BOOT_ID = tmp_path / "boot_id"
        script.BOOT_RECORD = tmp_path / "downtime.json"
        script.SHUTDOWN_RECORDS = tmp_path / "shutdown"
        script.time = Mock(time=Mock(side_effect=[1000, 3000]))
        script.BOOT_ID.write_text("first")
        assert script.current_boot() == {"boot_id": "first", "off_since": 1000, "started": 1000}
        os.utime(script.BOOT_RECORD, (2000, 2000))
        if shutdown_at:
            script.SHUTDOWN_RECORDS.mkdir()
            (script.SHUTDOWN_RECORDS / "ceph").touch()
            os.utime(script.SHUTDOWN_RECORDS / "ceph", (shutdown_at, shutdown_at))
        script.BOOT_ID.write_text("second")
        expected = {"boot_id": "second", "off_since": 2000 if is_downtime else 3000, "started": 3000}
        assert script.current_boot() == script.current_boot() == expected


def test_ceph_reports_its_checks_and_an_osd_that_is_out_or_its_silence() -> None:
    checks = {"PG_DEGRADED": {"severity": "HEALTH_WARN"}, "MON_DISK_LOW": {"severity": "HEALTH_WARN", "muted": True}}
    status = {"health": {"checks": checks}, "osdmap": {"num_osds": 2, "num_up_osds": 1}}
    tree = [
        {"id": -3, "name": "nas1", "type": "host", "children": [1, 0]},
        {"id": 0, "name": "osd.0", "type": "osd", "status": "up"},
        {"id": 1, "name": "osd.1", "type": "osd", "status": "down"},
    ]
    with node_script("monitoring", "ceph_health") as script:
        answers = (Mock(stdout=json.dumps(answer)) for answer in (status, {"nodes": tree}))
        script.run_command = Mock(side_effect=[*answers, script.CommandError()])
        assert script.health_samples() == [
            "nascluster_ceph_responds 1\n",
            'nascluster_ceph_osd_down{osd="osd.0",host="nas1"} 0\n',
            'nascluster_ceph_osd_down{osd="osd.1",host="nas1"} 1\n',
            'nascluster_ceph_check{code="PG_DEGRADED",level="HEALTH_WARN"} 1\n',
            'nascluster_ceph_muted{code="MON_DISK_LOW"} 1\n',
        ]
        assert script.health_samples() == ["nascluster_ceph_responds 0\n"]


@pytest.mark.skipif(not shutil.which("openssl"), reason="openssl is not installed")
def test_only_certificates_in_use_are_reported(tmp_path: Path) -> None:
    request = (
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "ed25519",
        "-nodes",
        "-subj",
        "/CN=a",
        "-days",
        "9",
        "-keyout",
        "-",
    )
    pem = subprocess.run(request, capture_output=True, text=True, check=True).stdout
    files = {
        "etc/default/etcd": 'ETCD_CERT_FILE="/pki/node.crt"\n#ETCD_TRUSTED_CA_FILE=/pki/old.crt\nA=/pki/gone.crt',
        "etc/haproxy/haproxy.cfg": "  bind :443 ssl crt /sites alpn h2",
        "sites/web.key": "no certificate",
        **dict.fromkeys(("pki/node.crt", "pki/old.crt", "sites/web.pem", "etc/ssl/glusterfs.pem"), pem),
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    with node_script("monitoring", "certificates") as script:
        assert script.S3_CERTIFICATE_ENTRY == CHAIN_KEY
        script.ROOT = tmp_path
        samples = dict(line.replace(str(tmp_path), "").rsplit(" ", 1) for line in script.expiry_samples())
    assert {name.partition("{")[2]: round((int(at) - time.time()) / 86400) for name, at in samples.items()} == {
        'service="etcd",file="/pki/node.crt"}': 9,
        'service="HAProxy",file="/sites/web.pem"}': 9,
    }


def test_holder_reports_the_faults_of_a_failover_volume(tmp_path: Path) -> None:
    (tmp_path / "fast.json").write_text(json.dumps({"schedule_errors": {"team": "full"}, "limit_error": ""}))
    with node_script("monitoring", "failover_faults") as script:
        script.MAINTENANCE_RESULTS = tmp_path
        scrub = b'{"is_damaged": true, "finished_at": 77}'
        script.os = SimpleNamespace(getxattr=Mock(side_effect=[scrub, OSError()]))
        assert [sample.removeprefix("nascluster_failover_volume_") for sample in script.volume_samples("fast")] == [
            'snapshot_failed{volume="fast",folder="team"} 1\n',
            'limits_lost{volume="fast"} 0\n',
            'damaged{volume="fast"} 1\n',
            'scrubbed_timestamp_seconds{volume="fast"} 77\n',
        ]
        assert list(script.volume_samples("new")) == []
