"""S3 users, keys and buckets against a gateway of Ceph 18, in a realm and a zone that are not the default."""

from collections.abc import Callable

import pytest

from nasclustergui.core.job import Job
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.session.session import Session
from tests.lab.ceph_reading import CEPH_LAB, read_json
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.s3_admin import TIMEOUT, S3Admin, start_gateway
from tests.lab.s3_scenarios import SCENARIOS
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "os": "debian13"}


@pytest.fixture(scope="module", autouse=True)
def gateway(cluster: Lab) -> None:
    start_gateway(cluster, in_realm=True)


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_gateway_enforces_the_plans(cluster: Lab, session: Session, scenario: Callable[[S3Admin], None]) -> None:
    scenario(S3Admin(cluster, session))
    assert [pool for pool in ceph.query(cluster.spec, "osd", "pool", "ls") if pool.startswith("default.")] == []


def test_gateway_is_found_although_it_renames_its_process(session: Session) -> None:
    daemons = read_daemons(session.nodes["node2"], Job("scan")).daemons
    assert [daemon.unit for daemon in daemons if daemon.process_name == "radosgw"] == ["ceph-radosgw@rgw.node2.service"]


def test_reboot_check_knows_the_default_zone_of_the_gateway_s_realm(cluster: Lab) -> None:
    """`radosgw-admin zone get` of this release looks only in the default realm."""

    def zone_reasons() -> list[str]:
        titles = (reason["title"] for reason in read_json(cluster, "node may-reboot node2")["reasons"])
        return [title for title in titles if "after the reboot" in title]

    other_realm = ("--rgw-realm=other", "--rgw-zonegroup=asia", "--rgw-zone=attic")
    for arguments in ("realm create", "zonegroup create --master", "zone create --master"):
        cluster.exec(1, "radosgw-admin", *arguments.split(), "--default", *other_realm, timeout=TIMEOUT)
    ceph.run_commands(cluster.spec, *(f"config rm client.rgw.node2 {name}" for name in ("rgw_zone", "rgw_zonegroup")))
    assert wait_until(lambda: not zone_reasons(), TIMEOUT, pause=2), zone_reasons()
    ceph.run_commands(cluster.spec, "config rm client.rgw.node2 rgw_realm")
    expected = ["rgw.node2 would serve zone attic instead of basement after the reboot"]
    assert wait_until(lambda: zone_reasons() == expected, TIMEOUT, pause=2), zone_reasons()
