"""Reading a real Ceph 16: healthy, and with the faults that make its tools hang."""

import re
from dataclasses import replace

import pytest

from nasclustergui.core.errors import CommandFailed, ServiceDown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import CephProfile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab.app import App
from tests.lab.ceph_reading import (
    CEPH_LAB,
    WAIT_SECONDS,
    check_reboot_is_approved,
    check_sample_data,
    read_json,
    run_cli,
    wait_for_state,
)
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB


@pytest.fixture(scope="module", autouse=True)
def _sample_data(cluster: Lab) -> None:
    ceph.add_sample_data(cluster.spec)


def ceph_processes(lab: Lab) -> list[str]:
    pattern = "bin/ceph --format json$"
    return [pid for n in (1, 2, 3) for pid in lab.exec(n, "pgrep", "-f", pattern, check=False).stdout.split()]


def test_commands_show_the_cluster(cluster: Lab) -> None:
    check_sample_data(cluster, release="16")
    check_reboot_is_approved(cluster)


def test_one_process_serves_all_queries_and_ends_with_the_session(cluster: Lab, session: Session) -> None:
    manager = session.require_manager(CEPH)
    manager.read(Job("read"))
    assert wait_until(lambda: len(ceph_processes(cluster)) == 1, WAIT_SECONDS, pause=1)
    processes = ceph_processes(cluster)
    with pytest.raises(CommandFailed, match="unrecognized pool"):
        manager.query("osd", "pool", "get", "no such pool", "size", job=Job("query"))
    assert manager.read(Job("read")).pool("vms")
    assert ceph_processes(cluster) == processes
    manager.close()
    assert wait_until(lambda: not ceph_processes(cluster), WAIT_SECONDS, pause=1)


def test_discovery_finds_the_admin_nodes(cluster: Lab) -> None:
    complete = cluster.profile_path.read_text()
    cluster.profile_path.write_text(complete.partition("[ceph]")[0])
    try:
        assert read_json(cluster, "node may-reboot node2")["answer"] == "no"
        run_cli(cluster, f"profile discover {cluster.address(1)} --save")
        assert read_json(cluster, "ceph status")["fsid"] == ceph.FSID
    finally:
        cluster.profile_path.write_text(complete)


def test_named_command_fails_over_to_a_node_where_it_works(cluster: Lab, session: Session) -> None:
    manager = session.require_manager(CEPH)
    manager.apply_profile(replace(session.profile, ceph=CephProfile(("node1", "node2"), command="/root/site.ceph")))
    with pytest.raises(ServiceDown, match="No such file"):
        manager.read(Job("read"))
    cluster.sh(1, r"printf '#!/bin/sh\nexec sleep 600\n' >/root/site.ceph; chmod +x /root/site.ceph")
    cluster.sh(2, "ln -s /usr/bin/ceph /root/site.ceph; ln -s /usr/bin/rbd /root/site.rbd")
    wait_for_state(session, lambda state: state.admin_node == "node2")
    assert manager.read_once(Job("read")).image("vms/web")
    assert wait_until(lambda: cluster.exec(1, "pgrep", "-fx", "sleep 600", check=False).returncode == 1, WAIT_SECONDS)


def test_unreadable_image_does_not_empty_the_list(cluster: Lab, session: Session) -> None:
    cluster.exec(1, "rbd", "create", "vms/broken", "--size=8M")
    image_id = session.require_manager(CEPH).query_rbd("info", "vms/broken", job=Job("query"))["id"]
    cluster.exec(1, "rados", "--pool=vms", "rm", f"rbd_header.{image_id}")
    images = session.require_manager(CEPH).read_once(Job("read")).images
    assert [image.name for image in images if image.error] == ["broken"]
    assert [image.name for image in images if image.size] == ["database", "debian-base", "web", "archive"]
    cluster.exec(1, "rbd", "rm", "vms/broken")


class CephWindow(App):
    def wait_open(self) -> None:
        self.wait(lambda: (state := self.controller.state.state_of(CEPH)) and state.images, "the images", WAIT_SECONDS)

    def wait_for_problem(self, text: str) -> Severity:
        def severities() -> list[Severity]:
            return [problem.severity for problem in self.controller.problems if text in problem.title + problem.text]

        self.wait(severities, text, WAIT_SECONDS)
        return max(severities())


def test_window_names_each_fault(cluster: Lab) -> None:
    with CephWindow.on(cluster) as app:
        assert app.workspace.run_action("ceph.images.usage:vms/debian-base")
        images = app.workspace.services["ceph"].images
        app.wait(lambda: images.used_bytes == {"vms/debian-base": 48 << 20}, "the usage")

        # While frozen OSDs count as up, rbd hangs and Ceph still looks able to lose a node.
        for n in (2, 3):
            cluster.exec(n, "systemctl", "kill", "--signal=STOP", f"ceph-osd@{n - 1}")
        app.session.invalidate_cache()
        effects = CEPH.check_reboot(
            app.controller.state.state_of(CEPH),
            app.session.require_manager(CEPH),
            app.session,
            frozenset({"node1"}),
            Job("check"),
        )
        assert [effect.title for effect in effects] == ["Not all Ceph daemons respond: osd.1, osd.2"]
        assert app.wait_for_problem("osd.1 on node2 is not responding") is Severity.CRITICAL
        assert images.tree.tree_model.visible_row_count() == 4
        for n in (2, 3):
            cluster.exec(n, "systemctl", "kill", "--signal=CONT", f"ceph-osd@{n - 1}")

        ratios = ("nearfull", "backfillfull", "full")
        ceph.run_commands(cluster.spec, *(f"osd set-{ratio}-ratio 0.0001" for ratio in ratios))
        assert app.wait_for_problem("An OSD is full") is Severity.CRITICAL
        assert app.controller.state.state_of(CEPH).pool("vms").available_bytes == 0
        ceph.run_commands(cluster.spec, *(f"osd set-{ratio}-ratio 0.9" for ratio in ratios))

        cluster.exec(1, "systemctl", "stop", "ceph-mgr@node1")
        app.wait_for_problem("usage and placement groups are unknown")
        assert app.controller.state.state_of(CEPH).pool("vms").stored is None

        for n in (2, 3):
            cluster.exec(n, "systemctl", "stop", f"ceph-mon@node{n}")
        assert app.wait_for_problem("probably lost quorum") is Severity.CRITICAL
        for n in (2, 3):
            cluster.exec(n, "systemctl", "start", f"ceph-mon@node{n}")
        cluster.exec(1, "systemctl", "start", "ceph-mgr@node1")
        app.wait(
            lambda: (state := app.controller.state.fresh_state_of(CEPH)) and state.placement_groups,
            "Ceph",
            WAIT_SECONDS,
        )


def test_manager_serves_the_metrics_of_the_dashboard(cluster: Lab, session: Session) -> None:
    cluster.sh(1, "sed -i s/,prometheus// /etc/ceph/ceph.conf; systemctl restart ceph-mgr@node1")
    assert wait_until(
        lambda: not run_cli(cluster, "ceph enable-metrics --yes", check=False).returncode, WAIT_SECONDS, 5
    )
    assert wait_for_state(session, lambda state: state.placement_groups).serves_metrics
    dashboard = next(each for each in CEPH.dashboards() if each.name == "ceph")
    (endpoint,) = CEPH.metrics_endpoints()
    used = {name for panel in dashboard.panels for name in re.findall(r"ceph_\w+", panel.query)} - {"ceph_daemon"}

    def missing() -> set[str]:
        output = cluster.exec(1, "curl", "-s", f"http://127.0.0.1:{endpoint.port}/metrics", check=False).stdout
        return used - set(re.findall(r"^\w+", output, re.MULTILINE))

    assert wait_until(lambda: not missing(), WAIT_SECONDS, pause=2), missing()


def test_cluster_without_glusterfs_is_healthy(cluster: Lab) -> None:
    for n in (1, 2, 3):
        cluster.sh(n, "systemctl disable --now glusterd; rm -rf /usr/sbin/gluster* /var/lib/glusterd/*")
    cluster.profile_path.write_text(f"gluster = false\n{cluster.profile_path.read_text()}")
    ceph.wait_until_clean(cluster.spec)
    status = run_cli(cluster, "status", check=False).stdout
    assert "Healthy." in status.splitlines()[0], status
    check_reboot_is_approved(cluster)
