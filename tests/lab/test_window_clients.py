"""The client list, its use in stop and delete plans, and profiling with real traffic, against real mounts."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.clients.model import ClientKind
from nasclustergui.subsystems.gluster.clients.view.section import ClientsSection
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.page.section import GlusterSection
from nasclustergui.subsystems.gluster.performance.model import TopMetric
from nasclustergui.subsystems.gluster.performance.view.section import PerformanceSection
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=2, disk_mb=300, etcd=False, peer=False)

CLI = "gluster --mode=script"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """Three pool members with a volume. node4 is outside the pool and only mounts it."""
    cluster.sh(1, f"{CLI} peer probe node2 && {CLI} peer probe node3")
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    create = f"{CLI} volume create data replica 3 {bricks}"
    cluster.sh(1, f"for i in $(seq 40); do {create} && break; sleep 0.5; done; {CLI} volume start data")
    return cluster


class ExternalMount(Mount):
    """A mount on a machine that is not a member of the pool."""

    def __init__(self, lab: Lab, volume: str) -> None:
        super().__init__(lab, volume, 4)
        self._source = f"node1:/{volume}"

    def __enter__(self) -> ExternalMount:
        self._lab.sh(4, f"mkdir -p {POINT} && mount -t glusterfs {self._source} {POINT}")
        return self


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A profile without node4."""
    text = cluster.profile_path.read_text()
    blocks = text.split("[[nodes]]")
    kept = [block for block in blocks if 'name = "node4"' not in block]
    assert len(kept) == len(blocks) - 1
    path = tmp_path_factory.mktemp("profile") / "three.toml"
    path.write_text("[[nodes]]".join(kept))
    path.chmod(0o600)
    return path


@pytest.fixture
def app(cluster: Lab, profile: Path, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, profile)) as window:
        yield window


def cli(cluster: Lab, profile: Path, *words: str) -> tuple[int, str, str]:
    line = (sys.executable, "-m", "nasclustergui", "gluster", *words, "--cluster", str(profile))
    done = cluster.hub(*line, check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def open_section[S: GlusterSection](app: App, kind: type[S], section: str) -> S:
    app.page("gluster")
    app.wait(lambda: app.volume("data") is not None, "volume name")
    assert app.workspace.services["gluster"].run_action(f"gluster.{section}:data")
    found = app.workspace.services["gluster"].findChild(kind)
    assert found is not None
    app.wait(found.isVisible, f"the section {section}", 10)
    return found


def test_mounts_are_separated_from_daemons_and_named_in_plans(
    app: App, cluster: Lab, profile: Path, output: Path
) -> None:
    section = open_section(app, ClientsSection, "clients")
    app.wait(lambda: section.stack.current_view_name() == "empty", "the empty place: only daemons are connected")
    with Mount(cluster, "data", 2) as near, ExternalMount(cluster, "data"):
        near.write_many(20, 262_144)
        section.read()
        app.wait(lambda: section.listing is not None and len(section.listing.without_daemons) == 2, "both mounts")
        assert section.listing is not None
        internal, external = sorted(section.listing.without_daemons, key=lambda client: client.host)
        assert (internal.host, internal.kind, internal.mount_point) == ("node2", ClientKind.MOUNT, POINT)
        assert (external.host, external.kind, external.min_process_count) == ("node4", ClientKind.EXTERNAL_HOST, 1)
        assert len(internal.bricks) == len(external.bricks) == 3
        assert internal.bytes_sent > 3 * 20 * 262_144 > 20 * internal.bytes_received  # three replicas
        daemons = [client for client in section.listing.clients if client.kind is ClientKind.DAEMON]
        assert {(client.host, client.name) for client in daemons} == {
            (f"node{n}", "Self-heal daemon") for n in (1, 2, 3)
        }
        app.shot(output, "lab-clients")
        section.daemons_box.setChecked(True)
        app.shot(output, "lab-clients-daemons")
        app.workspace.services["gluster"].show_table()
        dialog = app.ask(VolumeAction.STOP, "data")
        titles = [meaning.title for meaning in dialog.plan.consequences]
        assert "2 clients are connected: node2, node4" in titles
        app.shot(output, "lab-clients-stop", dialog)
        dialog.reject()
        dialog = app.ask(VolumeAction.DELETE, "data")
        assert any("2 clients are connected: node2, node4" in meaning.title for meaning in dialog.plan.consequences)
        dialog.reject()
        code, out, _err = cli(cluster, profile, "volume", "clients", "data", "--json")
        document = json.loads(out)
        assert code == 0
        assert {(entry["host"], entry["kind"]) for entry in document["clients"]} == {
            ("node2", "mount"),
            ("node4", "outside"),
        }
        code, out, _err = cli(cluster, profile, "volume", "stop", "data", "--dry-run")
        assert code == 0
        assert "2 clients are connected: node2, node4" in out


def test_offline_brick_is_reported(app: App, cluster: Lab) -> None:
    section = open_section(app, ClientsSection, "clients")
    with ExternalMount(cluster, "data"):
        volume = app.wait_volume("data", lambda v: all(b.port for b in v.bricks), "ports")
        cluster.exec(3, "kill", "-9", str(volume.bricks[2].pid))
        app.wait_volume("data", lambda v: v.bricks[2].online is False, "a dead brick")
        section.read()
        app.wait(lambda: section.listing is not None and bool(section.listing.unreported_bricks), "the silent brick")
        app.wait(section.banner.isVisible, "the note about it", 10)
        assert "/bricks/d1/data" in section.banner.title()
    app.workspace.services["gluster"].show_table()
    app.do(VolumeAction.RESTART_BRICKS, "data")


def test_plan_says_clients_are_unknown_after_the_timeout(app: App, cluster: Lab, output: Path) -> None:
    app.choose_volume("data")
    cluster.sh(3, "kill -STOP $(pidof glusterd)")  # every command that needs the lock now blocks
    try:
        app.trigger(VolumeAction.STOP)
        app.wait(lambda: app.workspace.plan_dialog is not None, "the plan", 30)
        dialog = app.plan()
        titles = [meaning.title for meaning in dialog.plan.consequences]
        assert "The clients of data are unknown" in titles, titles
        app.shot(output, "lab-clients-unknown", dialog)
        dialog.reject()
    finally:
        cluster.sh(3, "kill -CONT $(pidof glusterd)")
    app.wait(
        lambda: not (app.controller.state.state_of(GLUSTER) and app.controller.state.state_of(GLUSTER).status_error),
        "calm",
        90,
    )


def test_profiling_starts_on_request_and_reports_traffic(app: App, cluster: Lab, profile: Path, output: Path) -> None:
    section = open_section(app, PerformanceSection, "performance")
    app.wait(lambda: section.stack.current_view_name() == "empty", "the offer to start")
    app.shot(output, "lab-performance-off")
    app.click(section.start)
    app.finish(app.agree(app.plan()))
    app.wait(section.banner.isVisible, "the word that it is on")
    with ExternalMount(cluster, "data") as mount:
        mount.write_many(30, 8192, prefix="p")
        cluster.sh(4, f"cat {POINT}/p* > /dev/null")
        app.wait(lambda: _calls(section, "WRITE") >= 90, "30 writes on each of three bricks", 60)
        app.wait(lambda: section.stack.current_view_name() == "content", "the table")
        shown = section.profile_panel.selected_profile()
        assert shown is not None
        assert shown.written >= 3 * 30 * 8192
        assert any(block.writes for block in shown.blocks if block.size == 8192)
        app.shot(output, "lab-performance")
        code, _out, err = cli(cluster, profile, "volume", "profile", "data", "info", "--brick", "node9:/typo")
        assert code != 0
        assert "no statistics for a brick “node9:/typo”" in err
        code, out, _err = cli(cluster, profile, "volume", "profile", "data", "info", "--json")
        assert code == 0
        assert sum(f["calls"] for brick in json.loads(out) for f in brick["fops"] if f["name"] == "WRITE") >= 90
        section.view_selector.setCurrentIndex(1)
        section.top_panel.metric_combo.setCurrentIndex(section.top_panel.metric_combo.findData(TopMetric.WRITE.value))
        app.click(section.top_panel.read_button)
        app.wait(lambda: section.top_panel.stack.current_view_name() in ("content", "empty"), "the first list")
        mount.write_many(10, 4096, prefix="q")
        app.click(section.top_panel.read_button)
        app.wait(lambda: section.top_panel.stack.current_view_name() == "content", "the files")
        app.shot(output, "lab-performance-top")
        code, out, _err = cli(cluster, profile, "volume", "top", "data", "write", "--json")
        assert code == 0
        assert any(file["path"].startswith("/q") for brick in json.loads(out) for file in brick["files"])
        code, out, _err = cli(
            cluster, profile, "volume", "top", "data", "write-perf", "--bs", "4096", "--count", "64", "--json"
        )
        assert code == 0
        assert all(brick["throughput"] > 0 for brick in json.loads(out))
        app.click(section.top_panel.reset_button)
        app.finish(app.agree(app.plan()))
    section.view_selector.setCurrentIndex(0)
    app.click(section.stop)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: section.stack.current_view_name() == "empty", "profiling to be off")
    assert "diagnostics.latency-measurement: on" not in cluster.sh(1, f"{CLI} volume info data").stdout
    code, _out, err = cli(cluster, profile, "volume", "profile", "data", "info")
    assert (code, "profiling is not enabled for volume data" in err) == (1, True)


def _calls(section: PerformanceSection, name: str) -> int:
    shown = section.profile_panel.selected_profile()
    return next((fop.calls for fop in shown.fops if fop.name == name), 0) if shown is not None else 0


def test_stopped_volume_has_no_clients(app: App, cluster: Lab, profile: Path) -> None:
    app.do(VolumeAction.STOP, "data")
    app.wait_volume("data", lambda v: v.status is VolumeStatus.STOPPED, "stopped")
    section = open_section(app, ClientsSection, "clients")
    app.wait(lambda: section.stack.current_view_name() == "empty", "the empty place")
    code, _out, err = cli(cluster, profile, "volume", "clients", "data")
    assert (code, "not started" in err) == (2, True)
    app.workspace.services["gluster"].show_table()
    app.do(VolumeAction.DELETE, "data")
