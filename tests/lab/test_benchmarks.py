"""Every benchmark that starts a lab still runs, at a tiny size. The figures are not checked."""

import pytest

from tests.bench.__main__ import names, needs_lab
from tests.bench.smoke import assert_runs_at_tiny_size
from tests.lab.requirements import require_lab, require_programs
from tests.lab.services.consul import CONSUL_PROGRAMS
from tests.lab.services.k3s import KUBERNETES

pytestmark = [pytest.mark.lab, pytest.mark.long]
SUBPARTS = (  # the benchmarks that are slow to start
    "gluster_tls",
    "after_heal",
    "backup",
    "ceph",
    "drbd",
    "failover_backup",
    "change_log",
    "failover_snapshots",
    "failover_volume",
    "journal",
    "k3s_lab",
    "kernel_clients",
    "office",
    "probe_alarms",
    "probes",
    "restore",
    "s3",
    "setup",
    "share",
    "share_import",
    "share_import_smb",
    "smb_failover",
    "usage",
    "watch_setup",
)
GUEST_SUBPARTS = ("drbd", "kernel_clients")
BENCHMARKS = [name for name in names() if needs_lab(name)]


@pytest.mark.parametrize("name", BENCHMARKS)
def test_benchmark_runs(name: str) -> None:
    require_lab()
    if name == "k3s_lab":
        require_programs(KUBERNETES)
    if name == "consul":
        require_programs(CONSUL_PROGRAMS)
    assert_runs_at_tiny_size(name)


@pytest.mark.parametrize("scene", [pytest.param("setup", id="watch_setup")])
def test_scene_of_watch_runs(scene: str, monkeypatch: pytest.MonkeyPatch) -> None:
    require_lab()
    monkeypatch.setenv("NAS_BENCH_SCENES", scene)
    assert_runs_at_tiny_size("watch")
