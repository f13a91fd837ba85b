"""The events that happen in the demo cluster while it is recorded."""

import subprocess
import time
import traceback
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nasclustergui.cluster.rebuild.dialog import RebuildDialog
from nasclustergui.cluster.rebuild.recording import record_rebuild_plan
from nasclustergui.core.plan import Plan
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.moments import StoryMoment
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.gluster.model import TaskState, Volume
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.demo.office.commands import change_command, visit_command
from tests.demo.office.containers import THUMBNAILS, WIKI, docker, start_label_printer
from tests.demo.office.logs import add_node_logs
from tests.demo.office.meter import show_own_usage
from tests.demo.office.monitoring import plan_scaling_policy, run_queries
from tests.demo.office.names import ARCHIVE, FAILING_DISK_NODE, LOST_NODE, MEDIA, PROJECTS, SPARE_DISK
from tests.demo.office.queries import recording_queries
from tests.demo.office.setup import LOST_FOLDER, put, write
from tests.demo.office.visit_files import visit_file
from tests.demo.office.workload import run_workload
from tests.lab import disks
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.paths import node_name

TIMEOUT = 1800.0
LOG_PERIOD = 90.0  # seconds
FAILING_MOUNT = "/bricks/d1"
# The pages and actions that are left out show only the state, or a recording replaces their checks.
SERVICE_PAGES = "--pages=balancer|docker|config|services|drift|monitoring|protection"
SERVICE_ACTIONS = "--actions=(?!node|gluster|overview|logs|discovery)"
STORAGE_PAGES = "--pages=gluster$"
BRICK_ACTIONS = r"--actions=gluster\.(replace|reset|restart|force)"


class DemoScenario:
    """The demo scenario. Each visit is recorded in a file of its own, next to `file`.

    Attributes:
        marks: The Unix start time of each chapter.
        moments: The Unix time at which each problem of the story is known, and not yet solved.
        failed: The chapters that failed.
    """

    def __init__(self, app: App, lab: Lab, file: RecordingFile) -> None:
        self.app = app
        self.lab = lab
        self.raw = file.path
        self._file = file
        self._logs_until = 0.0
        assert app.session.file is not None
        self._profile = app.session.file
        self.marks: dict[str, float] = {}
        self.moments: dict[StoryMoment, float] = {}
        self.failed: list[str] = []

    def run(self) -> None:
        self.app.frame.setUpdatesEnabled(False)
        self.app.wait_ready()
        with run_workload(self.lab):
            for chapter in (
                self.morning,
                self.busy_thumbnails,
                self.quiet_minute,
                self.failed_disk,
                self.new_disk,
                self.lost_node,
                self.rebuilt_node,
                self.lost_folder,
                self.settings,
                self.new_wiki,
                self.fail_over,
                self.growth,
                self.evening,
            ):
                self._run_chapter(chapter)

    def _run_chapter(self, chapter: Callable[[], None]) -> None:
        """Run a chapter. A failure does not prevent the following ones."""
        name = chapter.__name__
        self.marks[name] = time.time()
        print(f"{time.strftime('%X')} {name}", flush=True)
        try:
            chapter()
            run_queries(self.app.session)
        except Exception:
            traceback.print_exc()
            self.failed.append(name)

    def idle(self, seconds: float) -> None:
        self.app.page("overview")
        pause(int(seconds * 1000))

    def _keep_logs(self) -> None:
        """Record the latest log entries. All of them would be too many."""
        now = time.time()
        since = max(self._logs_until, now - LOG_PERIOD)
        self._logs_until = now
        with ThreadPoolExecutor() as pool:
            fetching = pool.submit(add_node_logs, self.app.session, self._file, since, now)
            self.app.wait(fetching.done, "the logs", TIMEOUT)
        fetching.result()

    def _mark_moment(self, moment: StoryMoment) -> None:
        self.moments[moment] = time.time()
        self._keep_logs()

    def _containers(self, service: str) -> list[tuple[int, str]]:
        """Return the node number and the ID of each running container of the service."""
        state = self.app.controller.state.state_of(DOCKER)
        assert state is not None
        numbers = {node_name(n): n for n in self.lab.spec.numbers}
        tasks = state.services_by_name[service].running_tasks
        return [(numbers[state.members_by_id[task.node_id].profile_node], task.container_id) for task in tasks]

    def _run_plan(self, plan: Plan) -> None:
        self.app.workspace.propose(plan)
        self.app.finish(self.app.agree(self.app.plan()))

    def _run_process(self, command: Sequence[str]) -> None:
        """Run a program while the window keeps recording."""
        with subprocess.Popen(command) as process:
            try:
                self.app.wait(lambda: process.poll() is not None, " ".join(command), TIMEOUT)
            finally:
                process.terminate()
        assert process.returncode == 0, command

    def _change(self, *words: str) -> None:
        self._run_process(change_command(self._profile, *words))

    def _visit(self, name: str, *options: str, valid_from: float) -> None:
        output = visit_file(self.raw, name)
        self._run_process(visit_command(self._profile, output, f"--valid-from={valid_from}", *options))

    def _revisit(self, name: str, *options: str, valid_from: float) -> None:
        morning = visit_file(self.raw, "morning")
        self._visit(name, f"--repeat={morning}", "--machines=disks", "--activity", *options, valid_from=valid_from)

    # ---- Chapters

    def morning(self) -> None:
        self._visit("backups", "--browse", f"{PROJECTS}:", f"{ARCHIVE}:", valid_from=0.0)
        self._visit("morning", STORAGE_PAGES, "--actions=gluster", valid_from=0.0)
        self._visit("volumes", "--volumes", "--destinations", valid_from=0.0)
        self._visit("services", SERVICE_PAGES, SERVICE_ACTIONS, valid_from=0.0)
        self._visit("machines", "--machines=all", "--activity", valid_from=0.0)
        self._visit("commands", "--commands=(?!ceph|consul|drbd|k3s|scaling|share)", valid_from=0.0)

    def busy_thumbnails(self) -> None:
        """Kill a container. Then add a scaling policy, and keep the service busy until it is scaled up."""
        self.app.page("docker")
        node, container = self._containers(THUMBNAILS)[0]
        docker(self.lab, "kill", container, n=node)
        self.idle(12)
        self._run_plan(plan_scaling_policy(self.app.session))
        for node, container in self._containers(THUMBNAILS):
            docker(self.lab, "exec", "--detach", container, "timeout", "45", "sha256sum", "/dev/zero", n=node)
        self.app.wait(lambda: self.app.controller.state.state_of(SCALING).decisions, "a scaling decision", 120)
        self._visit("scaling", "--actions=scaling", "--commands=scaling", valid_from=0.0)

    def quiet_minute(self) -> None:
        """Let the cluster settle. The demo opens at the end of this chapter."""
        self.idle(60)
        self._keep_logs()

    def failed_disk(self) -> None:
        """Make a brick's disk fail during writes."""
        failed_at = time.time()
        self.lab.exec(FAILING_DISK_NODE, "xfs_io", "-x", "-c", "shutdown", FAILING_MOUNT)
        write(self.lab, PROJECTS, 80, 8_000, "offer")
        self.app.wait_volume(PROJECTS, lambda v: not v.bricks[1].pid and (v.heal_pending or 0) > 50, "a backlog", 240)
        self.idle(20)
        self._mark_moment(StoryMoment.FAILED_DISK)
        self._revisit("failed-disk", STORAGE_PAGES, f"--actions=gluster.*:{PROJECTS}", valid_from=failed_at)

    def new_disk(self) -> None:
        """Put the spare disk in its place, and heal the brick."""
        node = node_name(FAILING_DISK_NODE)
        brick = f"{node}:{FAILING_MOUNT}/{PROJECTS}"
        device = self.lab.exec(FAILING_DISK_NODE, "findmnt", "-no", "SOURCE", FAILING_MOUNT).stdout.strip()
        self.lab.exec(FAILING_DISK_NODE, "umount", "--lazy", FAILING_MOUNT)
        disks.pull_out(self.lab.spec, FAILING_DISK_NODE, Path(device).name)
        self._change(
            "node",
            "disk",
            "prepare",
            node,
            f"/dev/{SPARE_DISK}",
            f"--mount-point={FAILING_MOUNT}",
            "--replace",
            "--no-thin",
        )
        # The lab's mounts do not propagate into the namespaces of running services.
        self.lab.exec(FAILING_DISK_NODE, "systemctl", "restart", "nascluster-exporter")
        self._change("gluster", "volume", "reset-brick", PROJECTS, brick, brick, "commit", f"--confirm={PROJECTS}")
        self.app.wait_volume(PROJECTS, lambda v: v.heal_pending == 0, "the backlog to heal", 300)
        self._revisit("new-disk", valid_from=time.time())

    def lost_node(self) -> None:
        """Lose a node's system disk, and install the system again."""
        lost_at = time.time()
        self.lab.poweroff(LOST_NODE)
        self.idle(20)
        write(self.lab, MEDIA, 5, 60_000, "photo")
        self.lab.reinstall(LOST_NODE)
        show_own_usage(self.lab, LOST_NODE)
        nodes = self.app.controller
        self.app.wait(lambda: any(node.host_key_untrusted for node in nodes.state.nodes.nodes), "the host key", 240)
        self.idle(30)
        self._mark_moment(StoryMoment.LOST_NODE)
        self._revisit("lost-node", BRICK_ACTIONS, valid_from=lost_at)

    def rebuilt_node(self) -> None:
        app = self.app
        node = node_name(LOST_NODE)
        pki = self.lab.paths.pki
        self._change("certificates", "import-ca", str(pki / "ca.crt"), str(pki / "ca.key"))
        app.workspace.run_action(f"node.rebuild:{node}")
        (dialog,) = app.dialogs()
        assert isinstance(dialog, RebuildDialog)
        app.click(dialog.review_button)
        app.wait(dialog.fingerprint.text, "the host key", 240)
        dialog.key_box.setChecked(True)
        app.click(dialog.review_button)
        app.wait(lambda: app.workspace.plan_dialog or dialog.error.text(), "the plan", 600)
        assert app.workspace.plan_dialog is not None, dialog.error.text()
        output = visit_file(self.raw, "rebuild")
        with recording_queries(output, app.session.profile, valid_from=self.marks["lost_node"]) as recorder:
            record_rebuild_plan(recorder, node, app.plan().plan)
        app.finish(app.agree(app.plan()), TIMEOUT)
        start_label_printer(self.lab)
        app.wait(lambda: all(each.online for each in app.controller.state.nodes.nodes), "the node", 180)
        self._revisit("rebuilt-node", valid_from=time.time())

    def lost_folder(self) -> None:
        """Restore the folder that was deleted after the last backup."""
        self.idle(10)
        self._mark_moment(StoryMoment.LOST_FOLDER)
        self.idle(10)
        self._change("restore", "files", LOST_FOLDER, f"--volume={PROJECTS}", "--from=office")
        self._visit("restored", "--browse", f"{PROJECTS}:town-hall", valid_from=time.time())

    def settings(self) -> None:
        """Change shared settings and revert one change."""
        for key, value in (
            ("config/smb/workgroup", "STUDIO"),
            ("config/smb/min_protocol", "SMB2"),
            ("services/web/version", "2.4.0"),
            ("config/smb/workgroup", "OFFICE"),
            ("services/web/version", "2.4.1"),
        ):
            put(self.lab, key, value)
            pause(2_000)
        self.app.workspace.run_action("config.changes")
        self.idle(10)

    def new_wiki(self) -> None:
        """Scale the wiki, update it to a nonexistent image, roll back, and update correctly."""
        self.app.page("docker")
        docker(self.lab, "service", "scale", "--detach", f"{WIKI}=3")
        pause(10_000)
        docker(self.lab, "service", "update", "--detach", "--image=wiki:4.3-final", WIKI)
        pause(15_000)
        self.idle(10)
        docker(self.lab, "service", "rollback", "--detach", WIKI)
        pause(15_000)
        docker(self.lab, "service", "update", "--detach", "--image=wiki:4.3", WIKI)
        self.app.page("docker")
        pause(10_000)
        docker(self.lab, "node", "update", "--availability=drain", node_name(3))
        self.idle(10)
        docker(self.lab, "node", "update", "--availability=active", node_name(3))

    def growth(self) -> None:
        """Add a second set to the archive volume and rebalance."""
        app = self.app
        write(self.lab, ARCHIVE, 150, 12_000, "invoice")
        dialog = app.open_add_bricks(ARCHIVE)
        app.assign(dialog, [f"{node_name(n)}:/bricks/d4" for n in (1, 2, 3)])
        job = app.agree(app.review(dialog))
        app.wait(lambda: job.ended_at is not None or _rebalancing(app.volume(ARCHIVE)), "the rebalance", 120)
        app.workspace.run_action(f"gluster.rebalancing:{ARCHIVE}")
        app.finish(job, 400)

    def fail_over(self) -> None:
        """Stop the first HAProxy node, so that the virtual IP fails over and later returns."""
        self.app.page("balancer")
        self.lab.exec(1, "systemctl", "stop", "keepalived", "haproxy")
        pause(15_000)
        self.lab.exec(1, "systemctl", "start", "haproxy", "keepalived")
        pause(10_000)
        self.idle(10)

    def evening(self) -> None:
        self._revisit("evening", "--destinations", f"--actions=gluster.*:{ARCHIVE}", valid_from=time.time())
        self.idle(10)
        self._keep_logs()


def _rebalancing(volume: Volume | None) -> bool:
    return volume is not None and any(task.state is TaskState.RUNNING for task in volume.tasks)
