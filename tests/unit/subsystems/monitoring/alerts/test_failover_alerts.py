"""In promtool: one cause is one alert on failover volumes and Ceph, and it ends only with an observed recovery."""

import json
import shutil
import subprocess
from collections.abc import Collection
from pathlib import Path

import pytest

from nasclustergui.subsystems.monitoring.alerts.routines import reported_endings_query
from tests.support.alert_timeline import (
    ALWAYS,
    COMPLETE,
    DEGRADED,
    FAILED,
    FULL,
    NEVER,
    OUTAGE,
    OVER,
    REPORTED,
    STEPS,
    WORK,
    Timeline,
)

pytestmark = pytest.mark.skipif(not shutil.which("promtool"), reason="promtool is not installed")
GIB = 1 << 30
VOLUME = 'volume="fast"'
BEFORE = range(OUTAGE.start)
AFTER_FAILOVER = range(OUTAGE.start + 3, STEPS)


class Office(Timeline):
    """A cluster whose shares plans and scans are on the failover volume fast."""

    def __init__(self, **unreachable: Collection[int]) -> None:
        super().__init__(**unreachable)
        for node in self.nodes:
            self.add(node, "nascluster_ceph_responds")
            self.add(node, "nascluster_failover_volume_reported_timestamp_seconds", VOLUME)
            self.hold(node, NEVER)
            for share in ("plans", "scans"):
                self.add_probe(node, "contact", share=share)
                use = f'share="{share}",probe="{share} {node}",kind="shares.holder_access",site="node",{VOLUME}'
                self.add(node, "nascluster_probe_share", use)
                self.add(node, "nascluster_probe_unchecked", f'check="{share}",probe="{share} {node}"')

    def hold(
        self,
        node: str,
        steps: Collection[int],
        *,
        hung: Collection[int] = NEVER,
        full: Collection[int] = NEVER,
        free_percent: int = 50,
    ) -> None:
        unmounted = {*hung, *(step for step in ALWAYS if step not in steps)}
        self.add(node, "nascluster_failover_volume_mounted", VOLUME, zero=unmounted)
        self.add(node, "nascluster_failover_volume_size_bytes", VOLUME, value=100 * GIB, during=steps)
        available = free_percent * GIB
        self.add(node, "nascluster_failover_volume_available_bytes", VOLUME, value=available, zero=full, during=steps)
        for share in ("plans", "scans"):
            probe = f'check="{share}",probe="{share} {node}"'
            self.add(node, "nascluster_probe_success", probe, zero={*hung, *full}, during=steps)
            self.add(node, "nascluster_share_volume_full", f'share="{share}"', during=full)

    def ceph_reports(self, code: str, steps: Collection[int], level: str = "WARN") -> None:
        self.add("nas1", "nascluster_ceph_check", f'code="{code}",level="HEALTH_{level}"', during=steps)


def test_nearly_full_volume_stays_so_through_a_failover(tmp_path: Path) -> None:
    office = Office(nas3=OUTAGE)
    office.hold("nas3", BEFORE, free_percent=10)
    office.hold("nas2", AFTER_FAILOVER, free_percent=10)
    office.check(tmp_path, {"failover-volume-space": range(4, STEPS), "node-silent nas3": range(REPORTED, OVER + 1)})


def test_alert_of_a_deleted_volume_ends_without_good_news(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas3", BEFORE, free_percent=10)
    for node in office.nodes:
        for metric in ("reported_timestamp_seconds", "mounted"):
            office.add(node, f"nascluster_failover_volume_{metric}", VOLUME, during=BEFORE)
    office.check(tmp_path, {"failover-volume-space": range(4, OUTAGE.start)}, unrecovered=["failover-volume-space"])


def test_full_pool_is_one_alert_that_fails_all_shares_of_the_volume(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS, hung=OUTAGE)
    office.ceph_reports("OSD_FULL", range(OUTAGE.start - 2, OUTAGE.stop + 2), "ERR")
    office.ceph_reports("POOL_FULL", range(OUTAGE.start - 2, OUTAGE.stop + 2))
    firing = range(OUTAGE.start + 6, OUTAGE.stop + 4)
    office.check(
        tmp_path, {"failover-volume-down": firing}, {firing[0]: (FAILED, COMPLETE), firing[-1]: (WORK, COMPLETE)}
    )


def test_full_volume_is_one_alert(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS, full=OUTAGE)
    firing = range(OUTAGE.start + 4, OUTAGE.stop + 4)
    office.check(
        tmp_path, {"failover-volume-full": firing}, {firing[0]: (FULL, COMPLETE), firing[-1]: (WORK, COMPLETE)}
    )


def test_full_share_is_one_alert_that_outlasts_a_move(tmp_path: Path) -> None:
    office = Office()
    for node, steps in (("nas3", BEFORE), ("nas2", range(OUTAGE.start + 5, STEPS))):
        office.hold(node, steps)
        office.add(
            node, "nascluster_share_limit_used_percent", 'share="scans"', value=100, zero=range(70, STEPS), during=steps
        )
    office.check(tmp_path, {"share-full scans": range(4, 74)}, {10: (FULL, COMPLETE), 73: (WORK, COMPLETE)})


def test_failed_probe_does_not_end_while_no_node_runs_it(tmp_path: Path) -> None:
    office = Office()
    for node, steps in (("nas3", BEFORE), ("nas2", range(OUTAGE.start + 5, STEPS))):
        office.hold(node, steps)
        office.add(
            node, "nascluster_probe_success", f'check="scans",probe="scans {node}"', zero=range(70), during=steps
        )
    office.check(tmp_path, {"probe-failed": range(4, 74)})


def test_dead_disk_is_its_own_alert_beside_a_standing_warning_also_once_it_is_out(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS)
    office.ceph_reports("BLUESTORE_SLOW_OP_ALERT", ALWAYS)
    dead = range(10, 90)
    office.ceph_reports("OSD_DOWN", range(10, 60))
    office.ceph_reports("PG_DEGRADED", range(10, 95))
    for node in office.nodes:
        office.add(node, "nascluster_ceph_osd_down", 'osd="osd.2",host="nas3"', during=dead)
    alerts = {"ceph-warning BLUESTORE_SLOW_OP_ALERT": range(40, STEPS), "ceph-osd-down nas3": range(18, 91)}
    office.check(tmp_path, alerts, {18: (WORK, DEGRADED)})


@pytest.mark.parametrize("successor_starts", [26, 32], ids=("Ceph knows first", "the node knows first"))
def test_dead_disk_is_one_alert_until_its_successor_has_all_copies(successor_starts: int, tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS)
    old = 'osd="osd.2",disk="S/N:OLD"'
    office.add("nas3", "nascluster_data_disk_failed", old, zero=range(10), during=range(30))
    office.add("nas3", "nascluster_data_disk_failed", 'osd="osd.2",disk="S/N:NEW"', value=0, during=range(30, STEPS))
    office.add("nas3", "nascluster_disk_replacement", old, during=range(28, 85))
    is_up = {*range(10), *range(successor_starts, STEPS)}
    office.add("nas1", "nascluster_ceph_osd_down", 'osd="osd.2",host="nas3"', zero=is_up)
    office.ceph_reports("PG_DEGRADED", range(10, 84))
    office.check(tmp_path, {"disk-dead nas3": range(12, 85)})


def test_unfinished_record_neither_prolongs_nor_renews_the_alert(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS)
    old = 'mountpoint="/bricks/sdb",disk="S/N:OLD"'
    office.add("nas3", "nascluster_data_disk_failed", old, during=range(20))
    office.add("nas3", "nascluster_data_disk_failed", 'disk="S/N:NEW"', value=0, during=range(20, STEPS))
    office.add("nas3", "nascluster_disk_replacement", old, during=range(18, STEPS))
    office.add("nas1", "gluster_volume_heal_count", 'volume="data"', during={*range(40), *range(70, 90)})
    office.check(tmp_path, {"disk-dead nas3": range(2, 48)})


@pytest.mark.parametrize("host", ["nas3", "another-name"])
def test_disks_of_a_node_that_is_down_are_no_alert(host: str, tmp_path: Path) -> None:
    office = Office(nas3=OUTAGE)
    office.hold("nas2", ALWAYS)
    office.add("nas1", "nascluster_ceph_osd_down", f'osd="osd.2",host="{host}"', during=range(21, OUTAGE.stop + 8))
    office.check(tmp_path, {"node-silent nas3": range(REPORTED, OVER + 1)})


def test_warning_outlasts_the_silence_of_ceph_and_a_disk_that_fills_further(tmp_path: Path) -> None:
    office = Office()
    office.hold("nas2", ALWAYS)
    silent = range(50, 60)
    for node in office.nodes:
        office.add(node, "nascluster_ceph_responds", zero=silent)
    office.ceph_reports("OSD_NEARFULL", range(silent.start))
    office.ceph_reports("OSD_BACKFILLFULL", range(silent.stop, 80))
    alerts = {"ceph-warning OSD_NEARFULL": range(40, 81), "ceph-error NO_RESPONSE": range(54, 64)}
    office.check(tmp_path, alerts, {55: (WORK, "It is not known how many copies are left.")})


def test_certificate_is_not_renewed_by_the_outage_of_its_node(tmp_path: Path) -> None:
    timeline = Timeline(nas3=range(40, STEPS))
    timeline.add("nas3", "nascluster_certificate_expiry_seconds", 'service="etcd"')
    timeline.add("nas2", "nascluster_certificate_expiry_seconds", 'service="etcd"', value=10**9)
    timeline.check(tmp_path, {"certificate-expiring": range(20, STEPS), "node-silent nas3": range(48, STEPS)})


def test_end_counts_as_reported_after_two_minutes_unless_the_alert_returns(tmp_path: Path) -> None:
    alert = 'ALERTS{{alertname="node-silent",alertstate="{}",node="nas2",instance="{}"}}'
    series = {alert.format("firing", "a"): "1x10 stale", alert.format("pending", "b"): "_x40 1x5"}
    marked = [{"labels": '{alertname="node-silent",node="nas2",ended="node-silent"}', "value": 1}]
    checks = [
        {"expr": reported_endings_query(), "eval_time": f"{15 * step}s", "exp_samples": samples}
        for step, samples in {5: [], 17: [], 19: marked, 39: marked, 41: []}.items()
    ]
    inputs = [{"series": name, "values": values} for name, values in series.items()]
    test = {"interval": "15s", "input_series": inputs, "promql_expr_test": checks}
    (tmp_path / "test.yml").write_text(json.dumps({"tests": [test]}))
    result = subprocess.run(
        ("promtool", "test", "rules", tmp_path / "test.yml"), capture_output=True, text=True, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
