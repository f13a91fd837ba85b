"""The storage benchmark with real fio on a real volume."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.job import Job, JobState
from nasclustergui.subsystems.gluster.benchmark.view import BenchmarkSection
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.etcd_login import cli

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 400, "etcd": False}
ONE_WINDOW = True

GLUSTER = "gluster --mode=script volume"
LEFTOVERS = """find /bricks /run -maxdepth 4 -name '*nascluster-benchmark*' -not -path '/run/systemd/*'
pgrep -a 'python3|fio|glusterfs' | grep -e benchmark -e fio; true"""


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    cluster.sh(
        1, f"{GLUSTER} create data replica 2 node1:/bricks/d1/data node2:/bricks/d1 force && {GLUSTER} start data"
    )
    return cluster


@pytest.fixture
def section(app: App, cluster: Lab) -> Iterator[BenchmarkSection]:
    app.page("gluster")
    app.wait_volume("data", lambda volume: all(brick.online and brick.free for brick in volume.bricks), "the bricks")
    app.workspace.services["gluster"].run_action("gluster.benchmark:data")
    yield app.workspace.services["gluster"].volume_page.current_section()
    assert [cluster.sh(number, LEFTOVERS).stdout for number in (1, 2)] == ["", ""]


def start(app: App, section: BenchmarkSection, seconds: int = 1) -> Job:
    app.wait(lambda: section.stack.current_view_name() in ("empty", "content"), "the saved runs")
    app.click(section.run_button if section.stack.current_view_name() == "content" else section.first_run_button)
    section.dialog.mebibytes.setValue(16)
    section.dialog.seconds.setValue(seconds)
    app.click(section.dialog.review_button)
    return app.agree(app.plan())


def test_every_workload_is_measured_and_shown(app: App, section: BenchmarkSection) -> None:
    result = app.finish(start(app, section), 300).result_data
    assert len(result["findings"]) == 5
    assert all(finding["rate"] > 0 and finding["disk_limit"] > 0 for finding in result["findings"])
    assert [(link["node"], link["host"], link["error"]) for link in result["links"]] == [("node1", "node2", "")]
    app.wait(lambda: "Disk of node2:/bricks/d1" in section.notes.toPlainText(), "the results")


@pytest.mark.long
def test_a_slow_link_is_named_and_a_changed_option_is_listed(
    app: App, section: BenchmarkSection, cluster: Lab, output: Path
) -> None:
    app.finish(start(app, section), 300)
    cluster.sh(1, f"{GLUSTER} set data client.event-threads 3")
    cluster.sh(1, "tc qdisc add dev eth0 root tbf rate 16mbit burst 64kb latency 50ms")
    try:
        result = app.finish(start(app, section), 300).result_data
    finally:
        cluster.sh(1, "tc qdisc del dev eth0 root")
    assert result["findings"][0]["bottleneck"] == "network-throughput", json.dumps(result)
    app.wait(lambda: "client.event-threads: default → 3" in section.notes.toPlainText(), "the comparison")
    app.shot(output, "benchmark")


@pytest.mark.long
def test_command_line_runs_once_with_ensure_and_shows_saved_runs(cluster: Lab) -> None:
    def volume_command(arguments: str) -> str:
        result = cli(cluster, cluster.profile_path, "gluster", "volume", *arguments.split(), timeout=300)
        return result.stdout + result.stderr

    assert "must remain free" in volume_command("benchmark data --yes")
    benchmark = "benchmark data --node node2 --size 8 --seconds 1 --yes --ensure"
    assert "Network from node2 to node1" in volume_command(benchmark)
    assert "already been benchmarked" in volume_command(benchmark)
    latest = json.loads(volume_command("benchmark-results data --json"))[-1]
    assert latest["settings"]["nodes"] == ["node2"]
    assert "Small files" in volume_command(f"benchmark-results data {latest['number']}")


@pytest.mark.long
def test_cancelling_removes_the_files(app: App, section: BenchmarkSection, cluster: Lab) -> None:
    job = start(app, section, seconds=2)
    test_file = "/bricks/d1/data/.nascluster-benchmark-node1/large"
    app.wait(lambda: cluster.exec(1, "test", "-e", test_file, check=False).returncode == 0, "the test file", 300)
    job.cancel()
    app.wait(lambda: is_finished(job), "the end", 240)
    assert job.state is JobState.CANCELLED
    assert not job.result_data


@pytest.mark.long
def test_an_exceeded_quota_fails_with_its_cause(app: App, section: BenchmarkSection, cluster: Lab) -> None:
    cluster.sh(1, f"{GLUSTER} set data performance.write-behind off")
    for setting in ("enable", "soft-timeout 0", "hard-timeout 0", "limit-usage / 1MB"):
        cluster.sh(1, f"{GLUSTER} quota data {setting}")
    job = start(app, section)
    app.wait(lambda: is_finished(job), "the end", 300)
    assert job.state is JobState.FAILED
    assert "quota exceeded" in f"{job.error} {job.error.details}"
    for dialog in app.dialogs():
        dialog.close()
