"""How benchmark results are judged, compared and kept."""

from dataclasses import replace

import pytest

from nasclustergui.local.paths import data_dir
from nasclustergui.subsystems.gluster.benchmark.analysis import changed_options, previous_run, workload_results
from nasclustergui.subsystems.gluster.benchmark.history import load_history, save_run
from nasclustergui.subsystems.gluster.benchmark.model import (
    BenchmarkRun,
    BenchmarkSettings,
    LinkMeasurement,
    Measurement,
    Workload,
)


def replica_3_run(rate, disks=(1000, 1000, 1000), links=(1e9, 1e9), round_trip=1e-6, error=""):
    return BenchmarkRun(
        finished_at=100.0,
        settings=BenchmarkSettings(),
        options={},
        client_measurements=(Measurement("node1", dict.fromkeys(Workload, rate)),),
        disk_measurements=tuple(
            Measurement(f"node{n}", dict.fromkeys(Workload, disk), "/b") for n, disk in enumerate(disks, 1)
        ),
        link_measurements=tuple(
            LinkMeasurement("node1", f"node{n}", link, round_trip, error) for n, link in enumerate(links, 2)
        ),
    )


@pytest.mark.parametrize(
    ("run", "workload", "expected"),
    [
        (replica_3_run(90, disks=(1000, 100, 1000)), "sequential-write", ("disk", "node2")),
        (replica_3_run(45, links=(100, 100)), "sequential-write", ("network-throughput", "node1")),
        (replica_3_run(9, links=(100, 10)), "sequential-write", ("network-throughput", "node1 → node3")),
        (replica_3_run(350, links=(2e6, 1e9)), "random-write", ("network-throughput", "node1 → node2")),
        (replica_3_run(8, round_trip=0.01), "small-files", ("network-latency", "node1 → node2")),
        (replica_3_run(900, disks=(1000, 10, 10), links=(1, 1)), "sequential-read", ("disk", "node1")),
        (replace(replica_3_run(1800), data_fragment_count=2), "sequential-write", ("disk", "node1")),
        (replica_3_run(100), "random-write", ("glusterfs", "")),
        (replica_3_run(5000), "random-read", ("cached", "")),
        (replica_3_run(100, links=(0, 0), error="timed out"), "sequential-write", ("unknown", "")),
    ],
)
def test_bottleneck(run, workload, expected):
    (finding,) = (finding for finding in workload_results(run) if finding.workload == workload)
    assert (finding.bottleneck, finding.bottleneck_location) == expected


def test_a_run_is_compared_with_the_latest_one_that_had_the_same_settings():
    first = replica_3_run(100)
    longer = replace(first, finished_at=200.0, settings=BenchmarkSettings(workload_seconds=60))
    tuned = replace(replica_3_run(150), finished_at=300.0, options={"client.event-threads": "4"})
    assert previous_run(tuned, [first, longer, tuned]) == first
    assert changed_options(first, tuned) == {"client.event-threads": (None, "4")}
    assert workload_results(tuned, first)[0].earlier_rate == 100


def test_a_damaged_file_is_named_and_hides_no_other_run():
    run = replica_3_run(100)
    save_run("1234", run)
    damaged = data_dir() / "benchmarks" / "volume-1234" / "1.json"
    damaged.write_text("{")
    history = load_history("1234")
    assert (history.runs, history.unreadable_files) == ((run,), (str(damaged),))
