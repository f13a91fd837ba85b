"""Gateways that change their zone, and placement targets whose pools cannot work."""

import json
import struct
import subprocess
import sys
from dataclasses import replace
from typing import Any
from unittest.mock import Mock, patch

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import Harm
from nasclustergui.core.job import Job
from nasclustergui.core.probes import ProbeLevel
from nasclustergui.subsystems.ceph.boot_readiness import start_effects, zone_change_effects
from nasclustergui.subsystems.ceph.commands import script_text
from nasclustergui.subsystems.ceph.gateways.endpoints import endpoints
from nasclustergui.subsystems.ceph.s3.health import problems
from nasclustergui.subsystems.ceph.s3.model import PlacementTarget
from nasclustergui.subsystems.ceph.s3.parse import parse_listing
from tests.recorded.ceph_troubles.s3 import with_placement, with_second_zone, with_setup_gateways_in, with_store


def load_script(name: str) -> dict[str, Any]:
    script: dict[str, Any] = {"__name__": name}
    with patch.dict(sys.modules, rados=Mock()), patch.object(sys, "path", list(sys.path)):
        exec(script_text(name), script)
    return script


def encode_text(value: bytes) -> bytes:
    return struct.pack("<I", len(value)) + value


def encode_record(*texts: bytes) -> bytes:
    return b"\1\1" + encode_text(b"".join(map(encode_text, texts)))


def test_all_placement_targets_are_listed() -> None:
    script = load_script("list_object_store.py")
    data = encode_record() + encode_record() + struct.pack("<I", 2)
    data += encode_text(b"cold") + encode_record(b"index", b"coded", b"")
    data += encode_text(b"default-placement") + encode_record(b"meta:index", b"data", b"meta:extra")
    listing = {"zone": "a", "zonegroup": "", "realm": "", "other_zones": [], "users": [], "buckets": []}
    store = parse_listing(json.dumps({**listing, "placements": script["decode_placements"](script["Decoder"](data))}))
    assert store.placements[0] == PlacementTarget("cold", index_pool="index", data_pool="coded")
    assert store.bucket_pools == ("meta", "data")


@pytest.mark.parametrize(
    ("placement", "expected"),
    [
        ({"data_pool": "coded", "extra_pool": "rbd", "index_pool": "rbd"}, []),
        ({"extra_pool": "coded"}, [(Severity.CRITICAL, "ceph/s3/omap/data-extra-pool/default-placement")]),
        ({"index_pool": "coded"}, [(Severity.CRITICAL, "ceph/s3/omap/index-pool/default-placement")]),
        ({"name": "cold", "data_pool": "coded"}, [(Severity.WARN, "ceph/s3/omap/data-extra-pool/cold")]),
    ],
)
def test_only_object_data_may_be_erasure_coded(placement: dict[str, str], expected: list[object]) -> None:
    assert [(each.severity, each.key) for each in problems(with_placement(**placement))] == expected


@pytest.mark.parametrize(
    ("report", "expected"),
    [
        ({"zone": "new"}, [(Harm.OUTAGE, False)]),
        ({"zone": "default"}, []),
        ({"zone": "", "zone_error": "timeout"}, [(Harm.UNKNOWN, True)]),
        ({"zone": "", "zone_error": "failed to load zone"}, [(Harm.UNKNOWN, False)]),
    ],
)
def test_reboot_is_refused_unless_a_gateway_keeps_its_zone(report: dict[str, str], expected: list[object]) -> None:
    effects = zone_change_effects(with_store(), "node1", [{"daemon": "rgw.node1", **report}])
    assert [(effect.harm, effect.temporary) for effect in effects] == expected


@pytest.mark.parametrize(
    ("other_zones", "options", "harms"),
    [
        ((), {}, []),
        (("attic",), {}, [Harm.UNKNOWN]),
        (("attic",), {"rgw_zone": {"value": "default"}}, []),
        (("attic",), {"rgw_zone": {"value": "attic"}}, [Harm.OUTAGE]),
    ],
)
def test_gateway_in_a_container_is_judged_by_its_rgw_zone(
    other_zones: tuple[str, ...], options: dict[str, object], harms: list[Harm]
) -> None:
    report = json.dumps([{"daemon": "rgw.node1", "logged_in": False, "faults": []}])
    keys = "client.rgw.node1\n\tcaps: [mon] allow rw\n\tcaps: [osd] allow rwx\n"
    node = Mock(**{"run.side_effect": [Result(0, report, ""), Result(0, keys, "")]})
    client = Mock(**{"query.return_value": {"config get client.rgw.node1": options}})
    state = replace(with_store(other_zones=other_zones), admin_node="node1")
    with patch("nasclustergui.subsystems.ceph.boot_readiness.read_boot_units", return_value=()):
        effects = start_effects(state, client, {"node1": node}, "node1", Job("check"))
    assert [effect.harm for effect in effects] == harms


def test_zone_is_asked_for_with_the_gateway_s_own_options() -> None:
    script = load_script("check_start.py")
    script["read_text"] = Mock(return_value="radosgw\0-f\0--rgw-zone=attic\0--rgw_realm\0home\0--setuser\0ceph\0")
    outputs = ("{}", "", '{"name": "attic", "system_key": {}}')
    with patch("subprocess.run", side_effect=[Mock(stdout=output) for output in outputs]) as run:
        assert script["zone_report"](["--name", "client.rgw.a"], "1") == {"zone": "attic"}
    expected = "radosgw-admin --name client.rgw.a --rgw-zone=attic --rgw_realm=home zone get"
    assert run.call_args.args[0] == expected.split()


def test_gateway_with_only_a_realm_gets_that_realm_s_default_zone() -> None:
    script = load_script("check_start.py")
    ids = (encode_record(name).decode() for name in (b"realm-1", b"zone-2"))
    outputs = ('{"rgw_realm": {"value": "home"}}', "", *ids, '{"name": "attic"}')
    with patch("subprocess.run", side_effect=[Mock(stdout=output) for output in outputs]) as run:
        assert script["zone_report"](["--name", "client.rgw.a"], "0") == {"zone": "attic"}
    assert [" ".join(call.args[0][3:]) for call in run.call_args_list[2:]] == [
        "--pool=.rgw.root get realms_names.home -",
        "--pool=.rgw.root get default.zone.realm-1 -",
        "--zone-id=zone-2 zone get",
    ]


@pytest.mark.parametrize(
    ("error", "expected"),
    [
        (subprocess.TimeoutExpired("ceph", 1), "timeout"),
        (subprocess.CalledProcessError(2, "ceph", stderr="first\nlast\n"), "last"),
        (FileNotFoundError("no program"), "no program"),
    ],
)
def test_failed_zone_query_is_reported(error: Exception, expected: str) -> None:
    script = load_script("check_start.py")
    with patch("subprocess.run", side_effect=error):
        assert script["zone_report"](["--name", "client.rgw.a"], "1") == {"zone": "", "zone_error": expected}


def test_gateways_of_one_endpoint_must_serve_one_zone() -> None:
    assert not list(problems(with_setup_gateways_in("default", "default")))
    [problem] = problems(with_setup_gateways_in("default", "new"))
    assert (problem.severity, problem.key) == (Severity.CRITICAL, "ceph/s3/different-zones")
    assert [problem.severity for problem in problems(with_second_zone())] == [Severity.INFO]


def test_round_trip_does_not_count_for_a_gateway_of_another_zone() -> None:
    found = endpoints(replace(with_second_zone(), admin_node="node1"))
    has_round_trip = {each.key: any(probe.level is ProbeLevel.ROUND_TRIP for probe in each.probes) for each in found}
    assert has_round_trip == {
        "ceph/gateway/node1/node1": True,
        "ceph/gateway/node2/node2": True,
        "ceph/gateway/node2/attic": False,
    }
