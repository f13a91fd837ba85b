"""The events that happen in the demo cluster while it is recorded."""

from __future__ import annotations

import time
import traceback
from collections.abc import Callable

from nasclustergui.cluster.drift.report import read_drift
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import TaskState, Volume
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.demo.office.containers import THUMBNAILS, WIKI, docker
from tests.demo.office.monitoring import plan_scaling_policy, run_queries
from tests.demo.office.setup import ARCHIVE, PROJECTS, gluster, put, write
from tests.demo.office.visits import visit_dialogs, visit_pages
from tests.demo.office.workload import run_workload
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.paths import node_name


class DemoScenario:
    """The demo scenario.

    Attributes:
        marks: The Unix start time of each chapter.
        failed: The chapters that failed.
    """

    def __init__(self, app: App, lab: Lab) -> None:
        self.app = app
        self.lab = lab
        self.marks: dict[str, float] = {}
        self.failed: list[str] = []

    def run(self) -> None:
        self.app.wait_ready()
        with run_workload(self.lab):
            for chapter in (
                self.morning,
                self.busy_thumbnails,
                self.lost_brick,
                self.settings,
                self.new_wiki,
                self.growth,
                self.fail_over,
                self.lost_node,
                self.snapshots,
                self.full_folder,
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
            read_drift(self.app.session, self.app.controller.state, Job("compare"))
        except Exception:
            traceback.print_exc()
            self.failed.append(name)

    def idle(self, seconds: float) -> None:
        self.app.page("overview")
        pause(int(seconds * 1000))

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

    # ---- Chapters

    def morning(self) -> None:
        visit_pages(self.app)
        visit_dialogs(self.app)
        self.app.page("docker")
        node, container = self._containers(THUMBNAILS)[0]
        docker(self.lab, "kill", container, n=node)
        self.idle(20)

    def busy_thumbnails(self) -> None:
        """Add a scaling policy, and keep the service busy until it is scaled up."""
        self._run_plan(plan_scaling_policy(self.app.session))
        for node, container in self._containers(THUMBNAILS):
            docker(self.lab, "exec", "--detach", container, "timeout", "70", "sha256sum", "/dev/zero", n=node)
        self.app.wait(lambda: self.app.controller.state.state_of(SCALING).decisions, "a scaling decision", 120)
        self.idle(60)

    def lost_brick(self) -> None:
        """Kill a brick during writes, then restart it and let it heal."""
        volume = self.app.wait_volume(PROJECTS, lambda v: all(b.pid for b in v.bricks), "brick processes")
        self.lab.exec(2, "kill", "-9", str(volume.bricks[1].pid))
        write(self.lab, PROJECTS, 150, 8_000, "offer")
        self.app.wait_volume(PROJECTS, lambda v: (v.heal_pending or 0) > 50, "a backlog")
        self.app.workspace.run_action(f"gluster.healing:{PROJECTS}")
        pause(5_000)
        self.idle(60)
        self.app.do(VolumeAction.RESTART_BRICKS, PROJECTS)
        self.app.workspace.run_action(f"gluster.healing:{PROJECTS}")
        self.app.wait_volume(PROJECTS, lambda v: v.heal_pending == 0, "the backlog to heal", 300)
        self.idle(30)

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
            pause(8_000)
        self.app.workspace.run_action("config.changes")
        self.idle(20)

    def new_wiki(self) -> None:
        """Scale the wiki, update it to a nonexistent image, roll back, and update correctly."""
        self.app.page("docker")
        docker(self.lab, "service", "scale", "--detach", f"{WIKI}=3")
        pause(20_000)
        docker(self.lab, "service", "update", "--detach", "--image=wiki:4.3-final", WIKI)
        pause(25_000)
        self.idle(10)
        docker(self.lab, "service", "rollback", "--detach", WIKI)
        pause(15_000)
        docker(self.lab, "service", "update", "--detach", "--image=wiki:4.3", WIKI)
        self.app.page("docker")
        pause(20_000)
        docker(self.lab, "node", "update", "--availability=drain", node_name(3))
        self.idle(25)
        docker(self.lab, "node", "update", "--availability=active", node_name(3))

    def growth(self) -> None:
        """Add a second set to the archive volume and rebalance."""
        app = self.app
        write(self.lab, ARCHIVE, 250, 12_000, "invoice")
        dialog = app.open_add_bricks(ARCHIVE)
        app.assign(dialog, [f"{node_name(n)}:/bricks/d4" for n in (2, 3, 4)])
        job = app.agree(app.review(dialog))
        app.wait(lambda: job.ended_at is not None or _rebalancing(app.volume(ARCHIVE)), "the rebalance", 120)
        app.workspace.run_action(f"gluster.rebalancing:{ARCHIVE}")
        app.finish(job, 400)
        pause(3_000)
        self.idle(30)

    def fail_over(self) -> None:
        """Stop the first HAProxy node, so that the virtual IP fails over and later returns."""
        self.app.page("balancer")
        self.lab.exec(1, "systemctl", "stop", "keepalived", "haproxy")
        pause(60_000)
        self.lab.exec(1, "systemctl", "start", "haproxy", "keepalived")
        pause(20_000)
        self.idle(20)

    def lost_node(self) -> None:
        """Power a node off and on again."""
        self.lab.poweroff(4)
        self.idle(40)
        self.app.page("nodes")
        pause(20_000)
        self.app.page("alerts")
        pause(20_000)
        self.lab.poweron(4)
        self.app.wait(lambda: all(node.online for node in self.app.controller.state.nodes.nodes), "the node", 180)
        self.idle(60)

    def snapshots(self) -> None:
        for name in ("before-update", "weekly"):
            gluster(self.lab, "snapshot", "create", name, PROJECTS, "no-timestamp")
        gluster(self.lab, "snapshot", "activate", "weekly")
        self.app.workspace.run_action("gluster.snapshots")
        pause(5_000)
        self.idle(20)

    def full_folder(self) -> None:
        """Exceed a directory's quota."""
        self.lab.sh(1, "cd /mnt/projects/trade-fair && head -c 14000000 /dev/urandom > stand.tif", check=False)
        self.app.workspace.run_action(f"gluster.quota:{PROJECTS}")
        pause(10_000)
        self.idle(20)

    def evening(self) -> None:
        visit_pages(self.app)
        self.idle(30)


def _rebalancing(volume: Volume | None) -> bool:
    return volume is not None and any(task.state is TaskState.RUNNING for task in volume.tasks)
