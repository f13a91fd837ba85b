"""The stations of the tour in order: from a cluster with one share through failures and recovery."""

import math

from nasclustergui.core.events import Severity
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import TaskState, Volume, VolumeType
from tests.lab.files import POINT, Mount
from tests.lab.services.shares import SHARE
from tests.lab.smb_cluster import floating_addresses_on
from tests.tour.guide import TourGuide

REFERENCE = (1440, 900)
SMALL = (1280, 800)
VOLUME = "projects"
SECOND = "media"
PAGES = (
    ("overview", "Overview"),
    ("nodes", "Nodes"),
    ("gluster", "GlusterFS"),
    ("docker", "Docker Swarm"),
    ("config", "etcd"),
)


def disks(number: int, *nodes: int) -> list[str]:
    """Return disk names as the dialogs show them."""
    return [f"node{n}:/bricks/d{number}" for n in nodes]


def connect(guide: TourGuide) -> None:
    """Show the application connecting to the cluster."""
    guide.station("connecting", "Connecting to four nodes over SSH and to three etcd members.")
    guide.app.wait_ready()
    control = guide.app.controller
    guide.app.wait(lambda: all(_has_metrics(node) for node in control.state.nodes.nodes), "metrics of all nodes")
    guide.app.wait(lambda: control.verdict.severity <= Severity.INFO, "the first probes")
    guide.station("overview", "Overview: all four nodes are online, and every endpoint responds.")


def _has_metrics(node: NodeState) -> bool:
    return node.last_sample is not None and not math.isnan(node.last_sample.cpu_percent)


def create_volumes(guide: TourGuide) -> None:
    """Create a replicated volume through dialog, plan and job, and then a dispersed one."""
    app = guide.app
    dialog = app.open_create()
    app.fill_volume_form(dialog, VOLUME, VolumeType.REPLICATE, replicas=3)
    app.assign(dialog, disks(4, 1, 2))
    guide.station("create-volume", "Create volume: two of three replicas have a disk.", dialog)
    app.assign(dialog, disks(4, 3))
    guide.station("create-volume-complete", "All three replicas are assigned to different nodes.", dialog)
    plan = app.review(dialog)
    guide.station("plan", "The plan shows the commands, their consequences and how to undo them.", plan)
    job = app.agree(plan)
    guide.station("jobs", "The confirmed plan runs as a job.")
    app.finish(job)
    guide.wait_for_volume(VOLUME, lambda v: all(b.online for b in v.bricks), "all bricks online")
    app.create(SECOND, VolumeType.DISPERSE, disks(3, 1, 2, 3, 4), data_bricks=3, redundancy=1)
    _tidy(guide)
    app.choose_volume(VOLUME)
    app.workspace.services["gluster"].tree.expand_key(VOLUME)
    guide.station("storage", f"Volumes {VOLUME} and {SECOND} exist, and all bricks are online.")


def write_files(guide: TourGuide, mount: Mount) -> None:
    """Write files through a mount and show the node charts."""
    mount.write_many(600, 20_000)
    guide.print_caption(f"A client wrote {mount.count()} files through its mount.")
    guide.app.page("nodes")
    guide.app.workspace.nodes_page.select_node("node1")
    guide.app.workspace.nodes_page.tree.expand_key("node1")
    guide.run_for(6)
    guide.station("nodes", "Nodes: roles, bricks and live charts of node1.")


def expand_volume(guide: TourGuide) -> None:
    """Add three bricks and show the rebalance that follows."""
    app = guide.app
    dialog = app.open_add_bricks(VOLUME)
    app.assign(dialog, disks(2, 2, 3, 4))
    guide.station("add-bricks", "Add bricks: a second replica set.", dialog)
    job = app.agree(app.review(dialog))
    guide.set_jobs_visible(True)
    app.wait(lambda: job.ended_at is not None or _rebalancing(app.volume(VOLUME)), "the rebalance to be seen", 120)
    guide.station("rebalance", "The rebalance moves files to the new bricks; progress and time left are shown.")
    app.finish(job, 240)
    guide.wait_for_volume(VOLUME, lambda v: len(v.bricks) == 6 and all(b.online for b in v.bricks), "six bricks")
    _tidy(guide)


def _rebalancing(volume: Volume | None) -> bool:
    """Return whether all six bricks are online and files are being moved."""
    if volume is None or len(volume.bricks) != 6 or not all(brick.online for brick in volume.bricks):
        return False
    return any(task.state is TaskState.RUNNING for task in volume.tasks)


def fail_bricks(guide: TourGuide, mount: Mount) -> None:
    """Kill a brick while a client writes, then a second one of the same set."""
    app = guide.app
    lab = guide.lab
    lab.exec(1, "gluster", "--mode=script", "volume", "set", VOLUME, "cluster.heal-timeout", "5")
    volume = guide.wait_for_volume(VOLUME, lambda v: all(b.pid for b in v.bricks), "brick processes")
    _kill_brick(guide, volume, 1)
    mount.write_many(300, 4096, prefix="later")
    guide.wait_for_volume(VOLUME, lambda v: (v.heal_pending or 0) > 50, "a backlog")
    app.page("overview")
    guide.station("brick-down", "A brick process was killed on node2: the Overview shows the problem and its remedy.")
    app.choose_volume(VOLUME)
    app.workspace.services["gluster"].tree.expand_key(VOLUME)
    guide.station("storage-degraded", "The set shows its remaining replicas and the files pending heal.")
    _kill_brick(guide, volume, 2)
    app.page("overview")
    guide.station("last-copies", "A second brick of the set is offline, so the set has lost quorum.")
    app.page("nodes")
    app.workspace.nodes_page.select_node("node1")
    guide.station("nodes-last-copies", "Nodes: node1 holds the last replicas.")


def _kill_brick(guide: TourGuide, volume: Volume, position: int) -> None:
    brick = volume.bricks[position]
    guide.lab.exec(position + 1, "kill", "-9", str(brick.pid))
    guide.wait_for_volume(VOLUME, lambda v: v.bricks[position].online is False, f"brick {brick.name} down")
    guide.app.wait(lambda: VOLUME in guide.app.controller.verdict.title, "the verdict")


def heal_volume(guide: TourGuide) -> None:
    """Restart the bricks and wait until the heal backlog is empty."""
    app = guide.app
    plan = app.ask(VolumeAction.RESTART_BRICKS, VOLUME)
    guide.station("plan-start-bricks", "The plan that starts the offline bricks.", plan)
    job = app.agree(plan)
    guide.wait_for_volume(VOLUME, lambda v: all(b.online for b in v.bricks), "all bricks online")
    app.choose_volume(VOLUME)
    guide.station("healing", "The bricks are back online, and self-heal reduces the backlog.")
    app.finish(job)
    guide.wait_for_volume(VOLUME, lambda v: v.heal_pending == 0, "the backlog to heal", 180)
    app.wait(lambda: not app.controller.problems, "all to be well again")
    app.do(VolumeAction.HEAL_FULL, VOLUME, 240)
    guide.set_jobs_visible(True)
    app.page("overview")
    guide.close_toasts()
    guide.station("healed", "All problems are resolved. The job list shows what was run.")
    _tidy(guide)


def show_themes(guide: TourGuide) -> None:
    """Show the main pages in the dark theme and at the minimum window size."""
    for theme, size, suffix in (("dark", REFERENCE, "dark"), ("light", SMALL, "1280"), ("dark", SMALL, "dark-1280")):
        guide.set_appearance(theme, size)
        for name, title in PAGES:
            guide.app.page(name)
            guide.station(f"{name}-{suffix}", f"{title}, {theme}, {size[0]} × {size[1]}.")
    guide.set_appearance("light", SMALL)
    guide.set_jobs_visible(True)
    guide.station("jobs-1280", "The job list in the small window.")
    guide.set_jobs_visible(False)
    guide.set_appearance("light", REFERENCE)


def show_share(guide: TourGuide) -> None:
    """Block the SMB port of one node for clients. Every daemon stays healthy, so only a probe can notice."""
    app = guide.app
    rule = ("INPUT", "-p", "tcp", "--dport", "445", "!", "-i", "lo", "-j", "REJECT")
    app.page("share")
    guide.station("shares", f"Shares: {SHARE} is served by clustered Samba at floating addresses.")
    app.page("people")
    guide.station("people", "People: who can log in to the shares, and who is connected.")
    n = next(n for n in (2, 1, 3, 4) if floating_addresses_on(guide.lab, n))  # There are more nodes than addresses.
    guide.lab.exec(n, "iptables", "-A", *rule)
    app.page("overview")
    app.wait(lambda: f"on node{n} cannot be reached" in app.controller.verdict.title, "the probe to fail", 90)
    guide.station("probe-failed", f"A firewall rule on node{n} blocks SMB: a probe finds what clients experience.")
    app.workspace.run_action(app.controller.verdict.most_urgent_problem.action.command)
    guide.station("probes", "Probes: each endpoint with its probes, their results and response times.")
    guide.lab.exec(n, "iptables", "-D", *rule)
    app.wait(lambda: not app.controller.state.probes.failed_results, "the probe to pass again", 90)


def show_configuration(guide: TourGuide) -> None:
    """Open a key of the shared configuration in the editor."""
    app = guide.app
    app.workspace.run_action("config.keys:/cluster/config/smb/workgroup")
    keys = app.workspace.services["etcd"].section("keys")
    assert isinstance(keys, KeysSection)
    app.wait(lambda: keys.panel.value_editor.isVisible(), "the key's value")
    guide.station("configuration", "Configuration: a key of the shared configuration with its help text.")


def show_load_balancer(guide: TourGuide) -> None:
    """Stop a backend server and show its clients moving to the other nodes."""
    app = guide.app

    def serving() -> int:
        state = app.controller.state.state_of(BALANCER)
        return len(state.balancers[0].serving_servers) if state is not None else 0

    app.workspace.run_action("balancer.show:web/node3")
    guide.lab.exec(3, "systemctl", "stop", "stand-in-nas")
    app.wait(lambda: serving() == 3, "node3 to be left out")
    guide.station("balancer", "Load balancer: the web interface of node3 is down, so clients use the other nodes.")
    guide.lab.exec(3, "systemctl", "start", "stand-in-nas")
    app.wait(lambda: serving() == 4, "node3 to serve again")


def show_containers(guide: TourGuide) -> None:
    """Run a service on all nodes, then drain one node and show its task moving."""
    app = guide.app
    lab = guide.lab

    def nodes() -> set[str]:
        state = app.controller.state.state_of(DOCKER)
        web = state.services_by_name.get("web") if state is not None else None
        if state is None or web is None or len(web.running_tasks) != 4:
            return set()
        return {state.members_by_id[task.node_id].name for task in web.running_tasks}

    publish = "--publish=mode=host,target=80"  # The routing mesh needs IPVS, which the lab's kernel may lack.
    lab.exec(1, "docker", "service", "create", "--detach", "--name=web", "--replicas=4", publish, "web:1")
    app.page("docker")
    app.wait(lambda: len(nodes()) == 4, "a task on each node", 180)
    lab.exec(1, "docker", "node", "update", "--availability=drain", "node4")
    app.wait(lambda: nodes() == {"node1", "node2", "node3"}, "the drained node's task elsewhere")
    app.workspace.run_action("docker.service:web")
    app.workspace.services["docker"].body.tree.expand_key("web")
    guide.station("containers", "Docker Swarm: node4 is drained, and its task has moved.")
    lab.exec(1, "docker", "node", "update", "--availability=active", "node4")


def delete_volume(guide: TourGuide) -> None:
    """Delete a volume, which requires typing its name."""
    app = guide.app
    plan = app.ask(VolumeAction.DELETE, VOLUME)
    assert plan.confirm_field is not None
    app.type(plan.confirm_field, VOLUME[:4])
    guide.station("delete", "Deleting is destructive, so the button is disabled until the name is typed.", plan)
    app.finish(app.agree(plan))
    app.wait(lambda: app.volume(VOLUME) is None, f"{VOLUME} to be gone")
    guide.set_jobs_visible(True)
    guide.station("deleted", f"{VOLUME} is deleted; the job output shows each command and its result.")


def _tidy(guide: TourGuide) -> None:
    guide.set_jobs_visible(False)
    guide.close_toasts()


def run_short_tour(guide: TourGuide) -> None:
    """Show a change from its form to its result, a fault that only a client notices, and the other services."""
    connect(guide)
    create_volumes(guide)
    show_share(guide)
    show_configuration(guide)
    show_load_balancer(guide)


def run_tour(guide: TourGuide) -> None:
    """Visit all stations."""
    connect(guide)
    create_volumes(guide)
    with Mount(guide.lab, VOLUME) as mount:
        write_files(guide, mount)
        expand_volume(guide)
        fail_bricks(guide, mount)
        heal_volume(guide)
        assert mount.count() == 900, f"files are missing in {POINT}"
    show_share(guide)
    show_configuration(guide)
    show_load_balancer(guide)
    show_containers(guide)
    show_themes(guide)
    delete_volume(guide)
