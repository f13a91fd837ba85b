"""Geo-replication through the real window and the command line, between two real pools; tar instead of rsync."""

import json
import sys
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from PySide6.QtCore import QTimer

from nasclustergui.remote.audit_reader import verify
from nasclustergui.remote.paths import audit_file
from nasclustergui.subsystems.gluster.dialogs.geo_replication import NewSessionDialog, SessionSettingDialog
from nasclustergui.subsystems.gluster.features.geo_replication.model import Status
from nasclustergui.subsystems.gluster.page.sections.geo_replication import GeoReplicationSection
from nasclustergui.ui import theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd=False, peer=False, georep=True)
ONE_WINDOW = True
GLUSTER = "gluster --mode=script"
RARELY = 20  # seconds; for each answer gluster starts a dozen Pythons, which keep the nodes from working
SESSION = f"{GLUSTER} volume geo-replication data node3::copy"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """Node 1 and 2 are the pool with "data"; node 3 is a pool of its own with the empty volume "copy"."""
    cluster.sh(1, f"{GLUSTER} peer probe node2")
    assert wait_until(lambda: cluster.sh(1, "gluster pool list").stdout.count("Connected") == 2, 30)
    bricks = "node1:/bricks/d1/data node2:/bricks/d1/data"
    cluster.sh(1, f"{GLUSTER} volume create data replica 2 {bricks} && {GLUSTER} volume start data")
    cluster.sh(3, f"{GLUSTER} volume create copy node3:/bricks/d1/copy && {GLUSTER} volume start copy")
    text = cluster.profile_path.read_text()
    cluster.profile_path.write_text(without_node3(text))
    return cluster


def without_node3(text: str) -> str:
    """The profile of the first pool alone."""
    head, *nodes = text.split("[[nodes]]")
    assert len(nodes) == 3, text
    return "[[nodes]]".join([head, *nodes[:2]])


class Impatient(QTimer):
    """The section is read when asked only: this one clicks once gsyncd's own files tell something new."""

    def __init__(self, cluster: Lab, section: GeoReplicationSection) -> None:
        super().__init__(section, interval=1000)
        self._cluster, self._section = cluster, section
        self._seen, self._asked = list[str](), 0.0
        self.timeout.connect(self._look)
        self.start()

    def _look(self) -> None:
        told = [self._told(file) for n in (1, 2) for file in sorted(self._sessions(n).glob("*/*.status"))]
        if told != self._seen or time.monotonic() - self._asked > RARELY:
            self._seen, self._asked = told, time.monotonic()
            self._section.reading.now()

    def _sessions(self, n: int) -> Path:
        """The node's folder as the host sees it: to look into it starts nothing."""
        return self._cluster.paths.node(n).upper / "var/lib/glusterd/geo-replication"

    def _told(self, file: Path) -> str:
        try:
            text = file.read_text()
        except OSError:  # gsyncd replaces it
            return ""
        return json.loads(text)["worker_status"] if text.startswith("{") else text


@pytest.fixture
def section(app: App, cluster: Lab) -> GeoReplicationSection:
    app.page("gluster")
    storage = app.space.services["gluster"]
    storage.run_action("gluster.geo-replication:data")
    out = storage.findChild(GeoReplicationSection)
    assert isinstance(out, GeoReplicationSection)
    app.wait(lambda: out.reading.value is not None, "the sessions")
    Impatient(cluster, out)
    return out


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """The command line, on the lab's workstation."""
    main = (sys.executable, "-m", "nasclustergui", "gluster", "volume", "geo-replication", "data")
    done = cluster.hub(*main, *words, "--cluster", str(cluster.profile_path), check=False, timeout=200)
    return done.returncode, done.stdout, done.stderr


def press(app: App, section: GeoReplicationSection, what: str) -> None:
    """A button of the card, from the click to the end of its job."""
    one = section.card.buttons[what]
    app.wait(lambda: one in section.card.offered() and one.isEnabled(), f"{what} to be offered", 60)
    one.click()
    app.finish(app.agree(app.plan()), 180)


def wait_status(app: App, section: GeoReplicationSection, *wanted: Status, seconds: float = 60) -> None:
    """Until all workers are one of these and each of these is there."""

    def there() -> bool:
        return bool(section.sessions) and section.sessions[0].statuses == frozenset(wanted)  # type: ignore[index]

    app.wait(there, f"the workers to be {wanted}", seconds)


def wait_faulty(cluster: Lab, section: GeoReplicationSection) -> None:
    """Until a worker gave up. One that hears nothing of its brick (see `arrive`) has to be started anew to notice."""
    for _attempt in range(3):
        end = time.monotonic() + 75
        while time.monotonic() < end:
            if section.sessions and Status.FAULTY in section.sessions[0].statuses:
                return
            pause(300)
        cluster.sh(1, f"{SESSION} stop && {SESSION} start", check=False, timeout=120)
    raise AssertionError(f"no faulty worker: {section.sessions}")


def arrive(app: App, section: GeoReplicationSection, there: Callable[[], bool], what: str) -> None:
    """Wait until that is on the other side.

    Now and then the brick never connects back to a worker that was just started (seen with GlusterFS 10.3): it is
    Active and copies nothing of what is written from then on. As an admin would, it is stopped and started: what was
    written meanwhile is copied first then.
    """
    for _attempt in range(5):
        end = time.monotonic() + 45
        while time.monotonic() < end:
            if there():
                return
            pause(500)
        press(app, section, "stop")
        wait_status(app, section, Status.STOPPED)
        press(app, section, "start")
        wait_status(app, section, Status.ACTIVE, Status.PASSIVE)
    raise AssertionError(f"{what} did not arrive: {section.sessions}")


def test_a_session_is_made_copies_pauses_stops_and_is_deleted(
    app: App, cluster: Lab, section: GeoReplicationSection, output: Path
) -> None:
    assert section.place.showing() == "empty"
    app.shot(output, "lab-geo-replication-none")
    section.first_button.click()
    dialog = section.dialog
    assert isinstance(dialog, NewSessionDialog)
    # typical failures first: no such host, no login
    app.type(dialog.host, "nobody::there")
    app.click(dialog.go_button)
    assert "no host name" in dialog.fields["host"].reason
    app.type(dialog.host, "node3")
    app.type(dialog.user, "nobody")
    app.click(dialog.go_button)
    app.wait(lambda: dialog.fields["host"].reason, "the login to be refused")
    assert "ssh-copy-id nobody@node3" in dialog.fields["host"].reason
    app.shot(output, "lab-geo-replication-no-login", dialog)
    app.type(dialog.user, "root")
    app.type(dialog.volume, "copy")
    app.click(dialog.go_button)
    plan = app.plan()
    app.shot(output, "lab-geo-replication-plan", plan)
    app.finish(app.agree(plan), 240)
    wait_status(app, section, Status.ACTIVE, Status.PASSIVE)
    app.shot(output, "lab-geo-replication")
    with Mount(cluster, "data") as mount:
        mount.write_many(5, 2000)
        there = lambda: cluster.sh(3, "ls /bricks/d1/copy | grep -c ^f", check=False).stdout.strip() == "5"  # noqa: E731
        arrive(app, section, there, "the files")
        sums = "cd {} && sha256sum f1 f2 f3 f4 f5"
        same = lambda: cluster.sh(1, sums.format(POINT)).stdout == cluster.sh(3, sums.format("/bricks/d1/copy")).stdout  # noqa: E731
        arrive(app, section, same, "the contents")
    code, out, err = cli(cluster, "status", "--json")
    assert code == 0, err
    assert json.loads(out)[0]["secondary"] == "node3::copy"
    # gluster would stop neither the volume nor delete the session now, and says so
    assert cluster.sh(1, f"{GLUSTER} volume stop data", check=False).returncode != 0
    press(app, section, "pause")
    wait_status(app, section, Status.PAUSED)
    press(app, section, "resume")
    wait_status(app, section, Status.ACTIVE, Status.PASSIVE)
    section.card.buttons["settings"].click()
    app.wait(lambda: isinstance(section.dialog, SessionSettingDialog), "the settings")
    setting = section.dialog
    assert isinstance(setting, SessionSettingDialog)
    setting.option.setCurrentIndex(setting.option.findData("log_level"))
    app.type(setting.value, "DEBUG")
    app.click(setting.go_button)
    app.finish(app.agree(app.plan()))
    code, out, err = cli(cluster, "node3::copy", "config", "log_level")
    assert (code, out.strip()) == (0, "log_level: DEBUG"), err
    press(app, section, "stop")
    wait_status(app, section, Status.STOPPED)
    # a pause of a stopped session is a success for gluster; here it is refused
    code, _out, err = cli(cluster, "node3::copy", "pause", "--yes")
    assert code == 2, err
    assert "does not run" in err
    press(app, section, "delete")
    app.wait(lambda: section.sessions == (), "no session")
    titles = {json.loads(line).get("title") for line in audit_file().read_text().splitlines()}
    assert verify(audit_file()).intact
    assert {"Geo-replication of data to node3::copy", "Pause copying data to node3::copy"} <= titles


def test_a_secondary_that_cannot_be_used_is_refused_and_nothing_stays(
    app: App, cluster: Lab, section: GeoReplicationSection
) -> None:
    code, _out, err = cli(cluster, "node3::nosuch", "create", "push-pem", "--yes")
    assert code not in (0, 2), err
    assert "secondary volume cannot be mounted" in err
    code, _out, err = cli(cluster, "nowhere::copy", "create", "--yes")
    assert code == 2, err
    assert "ssh-copy-id" in err
    assert section.view is not None
    volume = app.volume("data")
    assert volume is not None
    code, out, err = cli(cluster, "status", "--json")
    assert (code, json.loads(out)) == (0, []), err


def test_a_session_whose_secondary_is_gone_is_faulty_and_without_gsyncd_it_is_told(
    app: App, cluster: Lab, section: GeoReplicationSection, output: Path
) -> None:
    with Mount(cluster, "copy", 3):
        cluster.sh(3, f"touch {POINT}/there", check=False)  # read-only where it was a secondary before; then it is full
    code, _out, err = cli(cluster, "node3::copy", "create", "push-pem", "--yes", "--no-start")
    assert code != 0
    assert "not empty" in err
    cluster.sh(3, f"{GLUSTER} volume stop copy && {GLUSTER} volume delete copy && rm -rf /bricks/d1/copy")
    cluster.sh(3, f"{GLUSTER} volume create copy node3:/bricks/d1/copy && {GLUSTER} volume start copy")
    code, _out, err = cli(cluster, "node3::copy", "create", "push-pem", "--yes")
    assert code == 0, err
    wait_status(app, section, Status.ACTIVE, Status.PASSIVE)
    cluster.sh(3, f"{GLUSTER} volume stop copy")
    with Mount(cluster, "data") as mount:
        mount.write_many(2, 1000, prefix="late")
    wait_faulty(cluster, section)
    assert "fail again and again" in section.card.note.text()
    theme.use("dark")
    app.frame.resize(1280, 800)
    pause(300)
    app.shot(output, "lab-geo-replication-faulty-dark")
    theme.use("light")
    cluster.sh(3, f"{GLUSTER} volume start copy")
    wait_status(app, section, Status.ACTIVE, Status.PASSIVE, seconds=150)
    late = lambda: "late2" in cluster.sh(3, "ls /bricks/d1/copy").stdout  # noqa: E731
    arrive(app, section, late, "what was written meanwhile")
    pause(300)
    app.shot(output, "lab-geo-replication-light")
    press(app, section, "delete")
    for n in (1, 2):
        cluster.sh(n, "mv /usr/lib/x86_64-linux-gnu/glusterfs/gsyncd /var/lib/gsyncd-away")
    section.reading.now()
    app.wait(lambda: section.place.showing() == "empty" and not section.first_button.isEnabled(), "gsyncd to be missed")
    app.shot(output, "lab-geo-replication-not-installed")
