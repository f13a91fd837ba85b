"""Options in the real window against real glusterds: set, reset, rejected values, conflicts, locks and lost quorum."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import CommandFailed, LockBusy, PlanOutdated
from nasclustergui.core.job import Job, JobState
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.options.view.section import OptionsSection, PoolOptionsSection
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import hold_lock

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=400, etcd=False)
ONE_WINDOW = True

GLUSTER = "gluster --mode=script"
VOLUMES = f"""set -e
{GLUSTER} volume create data replica 3 node1:/bricks/d1/data node2:/bricks/d1/data node3:/bricks/d1/data
{GLUSTER} volume create spread node1:/bricks/d2/spread node2:/bricks/d2/spread
{GLUSTER} volume start data
{GLUSTER} volume start spread"""


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    lower_op_version(cluster)
    cluster.sh(1, VOLUMES)
    return cluster


def lower_op_version(lab: Lab) -> None:
    """Lower the op-version to that of GlusterFS 9, as it would be after a package upgrade."""
    script = "sed -i 's/^operating-version=.*/operating-version=90000/' /var/lib/glusterd/glusterd.info"
    for command in ("systemctl stop glusterd", script, "systemctl start glusterd"):
        for n in (1, 2, 3):
            lab.sh(n, command)
    lab.wait_healthy()


@pytest.fixture
def app(app: App, cluster: Lab) -> Iterator[App]:
    yield app
    cluster.sh(1, f"{GLUSTER} volume reset data; {GLUSTER} volume reset spread", check=False)


@pytest.fixture
def section(app: App) -> OptionsSection:
    found = open_options(app, "data")
    if found.staged:  # left over from the previous test
        app.click(found.discard_button)
    return found


def open_options(app: App, volume: str) -> OptionsSection:
    """Open the Options section of a volume and wait until it has loaded."""
    app.page("gluster")
    app.wait_volume(volume, lambda v: True, "volume name")
    app.workspace.services["gluster"].run_action(f"gluster.options:{volume}")
    out = app.workspace.services["gluster"].volume_page.current_section()
    assert isinstance(out, OptionsSection)
    app.wait(lambda: out.latest_reading is not None, "the options")
    return out


def stage_change(app: App, section: OptionsSection, name: str, value: str) -> None:
    """Select an option, type a value and stage the change."""
    section.select(name)
    line = section.card.editor.lineEdit()
    assert line is not None
    app.type(line, value)
    app.click(section.card.stage_button)


def review(app: App, section: OptionsSection) -> Job:
    """Review and confirm the staged changes, and return the job."""
    app.wait(section.review_button.isEnabled, f"the button; {section.review_button.toolTip()}", 20)
    app.click(section.review_button)
    return app.agree(app.plan())


def wait_for_failure(app: App, job: Job) -> Exception:
    """Wait for a job to fail and return its error."""
    app.wait(lambda: is_finished(job), "the end", 120)
    assert job.state is JobState.FAILED, job.output
    assert job.error is not None
    return job.error


def explicit_options(cluster: Lab, volume: str = "data", n: int = 1) -> dict[str, str]:
    """Return the explicitly set options from glusterd's info file."""
    lines = cluster.sh(n, f"cat /var/lib/glusterd/vols/{volume}/info").stdout.splitlines()
    return dict(line.split("=", 1) for line in lines if "." in line.partition("=")[0])


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """Run the command line on the lab's workstation."""
    main = (sys.executable, "-m", "nasclustergui", "gluster", "volume")
    done = cluster.hub(*main, *words, "--cluster", str(cluster.profile_path), check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def take_screenshots(app: App, output: Path, name: str) -> None:
    """Take screenshots at both window sizes in the light theme, and at the larger one in the dark theme."""
    for size in ((1280, 800), (1440, 900)):
        app.frame.resize(*size)
        app.shot(output, f"{name}-{size[0]}")
    theme.apply_theme("dark")
    app.shot(output, f"{name}-dark")
    theme.apply_theme("light")


def test_options_are_set_and_reset(app: App, cluster: Lab, section: OptionsSection, output: Path) -> None:
    stage_change(app, section, "performance.cache-size", "64MB")
    stage_change(app, section, "network.ping-timeout", "20")
    take_screenshots(app, output, "lab-options")
    job = app.finish(review(app, section))
    assert explicit_options(cluster)["performance.cache-size"] == "64MB"
    assert explicit_options(cluster, n=3)["network.ping-timeout"] == "20"
    app.wait(lambda: not len(section.staged), "the changes to be made")
    app.wait(lambda: section.options()["performance.cache-size"].value == "64MB", "the new value")
    section.select("performance.cache-size")
    app.wait(section.card.reset_button.isEnabled, "the button Default", 10)
    app.click(section.card.reset_button)
    app.finish(review(app, section))
    assert "performance.cache-size" not in explicit_options(cluster)
    app.wait(lambda: "performance.cache-size" not in section.explicit_values(), "the window to know")
    app.click(section.action_set.button("reset-all"))
    plan = app.plan()
    assert [step.driver_args["option"] for step in plan.plan.steps] == ["network.ping-timeout"]
    app.finish(app.agree(plan))
    assert explicit_options(cluster)["cluster.granular-entry-heal"] == "on"  # set by gluster, so it is kept
    assert "network.ping-timeout" not in explicit_options(cluster)
    entries = [json.loads(line) for line in audit_file().read_text().splitlines()]
    assert verify_log(audit_file()).intact
    assert any("volume set data performance.cache-size 64MB" in str(entry.get("command")) for entry in entries)
    assert job.title == "Change 2 options of data"


def test_change_is_undone_from_the_audit_log_and_shown_in_the_timeline(
    app: App, cluster: Lab, section: OptionsSection, output: Path
) -> None:
    stage_change(app, section, "performance.cache-size", "96MB")
    title = app.finish(review(app, section)).title
    audit = app.workspace.audit
    app.page("audit")
    app.wait(lambda: bool(audit.reader.changes) and audit.reader.changes[0].title == title, "the change", 20)
    audit.tree.select_key(audit.reader.changes[0].key)
    app.wait(audit.detail.undo_button.isEnabled, "its undo", 20)
    app.shot(output, "lab-audit")
    app.click(audit.detail.undo_button)
    app.finish(app.agree(app.plan()))
    assert "performance.cache-size" not in explicit_options(cluster)
    app.page("timeline")
    app.wait(lambda: "loading" not in app.workspace.event_history.coverage_text, "the past", 60)
    assert "unavailable" not in app.workspace.event_history.coverage_text
    assert any("glusterd started on node1" in event.title for event in app.workspace.event_history.events)
    app.shot(output, "lab-timeline")


def test_rejected_value_reports_gluster_error_and_rolls_back(
    app: App, cluster: Lab, section: OptionsSection, output: Path
) -> None:
    stage_change(app, section, "performance.io-thread-count", "32")
    stage_change(app, section, "network.ping-timeout", "5000")
    app.shot(output, "lab-options-doubt")
    error = wait_for_failure(app, review(app, section))
    assert isinstance(error, CommandFailed)
    assert "ping-timeout must be between 0 and 1013, not 5000" in str(error)
    assert "performance.io-thread-count" not in explicit_options(cluster)
    app.wait(lambda: len(section.staged) == 2, "both changes, to be mended")
    app.click(section.discard_button)
    stage_change(app, section, "cluster.quorum-type", "sometimes")
    error = wait_for_failure(app, review(app, section))
    assert "Possible values: none, auto, fixed" in getattr(error, "hint", "")
    app.click(section.discard_button)
    app.type(app.workspace.services["gluster"].volume_page.tabs.filter_field, "features.no-such-thing")
    app.click(section._custom_button)
    stage_change(app, section, "features.no-such-thing", "on")
    assert "the option does not exist" in str(wait_for_failure(app, review(app, section)))


def test_concurrent_change_outdates_the_plan(app: App, cluster: Lab, section: OptionsSection) -> None:
    stage_change(app, section, "network.ping-timeout", "25")
    app.click(section.review_button)
    dialog = app.plan()
    cluster.sh(2, f"{GLUSTER} volume set data network.ping-timeout 33")
    error = wait_for_failure(app, app.agree(dialog))
    assert isinstance(error, PlanOutdated)
    assert "Someone else has changed network.ping-timeout to 33" in str(error)
    assert explicit_options(cluster)["network.ping-timeout"] == "33"
    app.wait(lambda: "Someone else has changed" in section._note.text(), "the note")
    app.wait(lambda: section.options()["network.ping-timeout"].value == "33", "the other's value")
    app.finish(review(app, section))
    assert explicit_options(cluster)["network.ping-timeout"] == "25"


def test_lock_held_by_another_client(app: App, cluster: Lab) -> None:
    """Reading works because it takes no lock. The change fails without being partly applied."""
    volume = app.wait_volume("spread", lambda v: all(b.pid for b in v.bricks), "brick processes")
    brick = str(volume.bricks[1].pid)
    cluster.exec(2, "kill", "-STOP", brick)
    hold_lock(cluster, "spread")
    try:
        section = open_options(app, "spread")
        stage_change(app, section, "performance.read-ahead", "on")
        error = wait_for_failure(app, review(app, section))
        assert isinstance(error, LockBusy)
        assert "is holding the glusterd lock" in str(error)
    finally:
        cluster.exec(2, "kill", "-CONT", brick)
    assert "performance.read-ahead" not in explicit_options(cluster, "spread")
    app.click(section.discard_button)


def test_option_group_is_applied_exactly_and_reset(
    app: App, cluster: Lab, section: OptionsSection, output: Path
) -> None:
    shipped = cluster.sh(1, "cat /var/lib/glusterd/groups/virt").stdout.split()
    entry = next(entry for entry in section._menu.actions() if entry.text() == "Virtual machines")
    entry.trigger()
    app.shot(output, "lab-options-virt")
    app.click(section.review_button)
    dialog = app.plan()
    assert any("Sharding cannot be disabled" in meaning.title for meaning in dialog.plan.consequences)
    app.shot(output, "lab-options-virt-plan", dialog)
    app.finish(app.agree(dialog))
    current = explicit_options(cluster)
    assert all(current[name] == value for name, value in (line.split("=", 1) for line in shipped))
    app.wait(lambda: set(section.explicit_values().items()) >= set(current.items()), "the window to know")
    app.wait(lambda: section.action_set.button("reset-all").isEnabled(), "the button", 10)
    app.click(section.action_set.button("reset-all"))
    dialog = app.plan()
    assert dialog.confirm_field is not None  # disabling sharding requires typed confirmation
    app.finish(app.agree(dialog))
    assert set(explicit_options(cluster)) & {line.split("=", 1)[0] for line in shipped} == {"user.cifs"}


def test_pool_options(app: App, cluster: Lab, output: Path) -> None:
    app.page("gluster")
    app.workspace.services["gluster"].run_action("gluster.pool-options")
    section = app.workspace.services["gluster"].findChild(PoolOptionsSection)
    assert section is not None
    app.wait(lambda: section.latest_reading is not None, "the options")
    app.shot(output, "lab-options-pool")
    stage_change(app, section, "cluster.server-quorum-ratio", "60%")
    app.finish(review(app, section))
    output_text = cluster.sh(2, "gluster volume get all cluster.server-quorum-ratio").stdout
    assert "60%" in output_text
    app.wait(lambda: section.options()["cluster.server-quorum-ratio"].is_set, "the new value")
    section.select("cluster.server-quorum-ratio")
    app.click(section.card.reset_button)
    app.finish(review(app, section))
    assert "51 (DEFAULT)" in cluster.sh(2, "gluster volume get all cluster.server-quorum-ratio").stdout


def test_command_line(app: App, cluster: Lab) -> None:
    code, out, err = cli(cluster, "set", "data", "cache-size", "48MB", "auth.allow", "10.77.*", "--yes")
    assert code == 0, err
    assert explicit_options(cluster)["auth.allow"] == "10.77.*"
    code, out, err = cli(cluster, "get", "data", "performance.cache-size", "--json")
    assert json.loads(out) == {"performance.cache-size": "48MB"}
    code, out, err = cli(cluster, "options", "data", "--changed")
    assert "auth.allow" in out
    code, out, err = cli(cluster, "set", "data", "network.ping-timeout", "5000", "--yes")
    assert (code, "must be between 0 and 1013" in err) == (1, True), (code, err)
    code, out, err = cli(cluster, "reset", "data", "--yes", "--confirm", "data")
    assert code == 0, err
    assert "auth.allow" not in explicit_options(cluster)


def test_change_fails_without_server_quorum(app: App, cluster: Lab, section: OptionsSection) -> None:
    cluster.sh(1, f"{GLUSTER} volume set data cluster.server-quorum-type server")
    app.wait(lambda: "cluster.server-quorum-type" in section.explicit_values(), "the window to know")
    cluster.poweroff(2)
    cluster.poweroff(3)
    try:
        stage_change(app, section, "performance.cache-size", "80MB")
        error = wait_for_failure(app, review(app, section))
        assert isinstance(error, CommandFailed)
        assert "too few nodes are online" in str(error)
        assert "more than half" in error.hint
        assert "performance.cache-size" not in explicit_options(cluster)
    finally:
        cluster.poweron(2)
        cluster.poweron(3)


def test_op_version_is_raised(app: App, cluster: Lab, output: Path) -> None:
    app.page("gluster")
    app.workspace.services["gluster"].run_action("gluster.pool-options")
    section = app.workspace.services["gluster"].findChild(PoolOptionsSection)
    assert section is not None
    app.wait(lambda: section.latest_reading is not None, "the options")
    section.select("cluster.op-version")
    assert section.card.text() == "90000"
    line = section.card.editor.lineEdit()
    assert line is not None
    app.type(line, "100000")
    app.click(section.card.change_button)
    dialog = app.plan()
    assert dialog.confirm_field is not None
    app.shot(output, "lab-options-op-version", dialog)
    app.finish(app.agree(dialog))
    for n in (1, 2, 3):
        assert "operating-version=100000" in cluster.sh(n, "cat /var/lib/glusterd/glusterd.info").stdout
