"""The detail tabs of real nodes show what the nodes report, and stale values show their age."""

import json
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.nodes.machine.monitor import FIRST_POLL_DELAY_MS
from nasclustergui.cluster.nodes.machine.tabs import MachineTab
from nasclustergui.core.events import Severity
from nasclustergui.ui.tables.cell import Row, cell_text
from nasclustergui.ui.tables.tree import Tree
from tests.lab import etcd_login
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=2, disks=1, disk_mb=300, etcd_auth=True)
SMART = Path(__file__).parents[1] / "recorded" / "machine" / "smart"
DISKS = """{"blockdevices": [{"path": "/dev/sda", "type": "disk", "size": 4000787030016, "model": "ST4000DM000-1F2168",
 "rota": true, "tran": "sata", "ro": false, "mountpoint": null, "children": [
 {"path": "/dev/sda1", "type": "part", "mountpoints": ["/bricks/d1"]}]}]}"""


class MachineTabsApp(App):
    """The window, with helpers for the node detail tabs."""

    DETAILS_DELAY_MS = FIRST_POLL_DELAY_MS
    SAMPLE_INTERVAL = 1.0

    @property
    def tab(self) -> MachineTab:
        """The open tab of the node's page."""
        page = self.workspace.nodes_page.node_page
        return page.machine_tabs[page.tabs.current_id]

    def view(self, tab_id: str) -> Any:
        return self.workspace.nodes_page.node_page.machine_tabs[tab_id].view

    def open_tab(self, node: str, tab: str) -> None:
        """Select a node and tab, and wait for a new reading, pressing Refresh if the tab was already open."""
        watch = self.workspace.machine_monitor
        self.page("nodes")
        self.wait(lambda: not watch.is_reading(node), f"{node} to be read")
        since = time.time()
        self.wait(lambda: self.workspace.nodes_page.open_node(node, tab), f"the page of {node}")
        pause(50)
        if not watch.is_reading(node):
            self.wait(self.tab.refresh_button.isEnabled, "the Refresh button")
            self.click(self.tab.refresh_button)

        def read() -> bool:
            reading = self.controller.state.machine_details.get(node)
            at = (reading.smart_at if tab == "disks" else reading.clock_at) if reading is not None else None
            return at is not None and at > since and not (tab == "disks" and watch.is_reading(node))

        self.wait(read, f"{node} to be read anew")
        pause(50)

    def row(self, tree: Tree, key: str) -> Row:
        """Return the row with this key."""
        found = tree.tree_model.row(tree.tree_model.find(key))
        assert found is not None, f"no row {key}"
        return found

    def problems(self) -> dict[str, tuple[Severity, str, str, str]]:
        """Return the severity, title, text and action of each alert, by key."""
        return {
            p.key: (p.severity, p.title, p.text, p.action.command if p.action else "") for p in self.controller.problems
        }


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    for n in (1, 2):  # apt has no cache there and would parse all of Debian's lists each time; keep only the small ones
        cluster.sh(n, "find /var/lib/apt/lists -size +5M -delete")
    bricks = [f"node{n}:/bricks/d1/data" for n in (1, 2)]
    cluster.exec(1, "gluster", "--mode=script", "volume", "create", "data", "replica", "2", *bricks, "force")
    # Otherwise a brick exits if its health check runs while a test has made its disk read-only.
    cluster.exec(1, "gluster", "--mode=script", "volume", "set", "data", "storage.health-check-interval", "0")
    cluster.exec(1, "gluster", "--mode=script", "volume", "start", "data")
    return cluster


@pytest.fixture(scope="module")
def app(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[MachineTabsApp]:
    with on_hub(cluster.name):
        window = MachineTabsApp(etcd_login.certificate_profile(cluster, tmp_path_factory.mktemp("profile")))
        try:
            window.wait(lambda: window.volume("data"), "volume name")
            yield window
        finally:
            window.close()


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return etcd_login.certificate_profile(cluster, tmp_path_factory.mktemp("profile"))


def cli(lab: Lab, profile: Path, *words: str) -> tuple[int, str, str]:
    done = etcd_login.cli(lab, profile, "node", *words)
    return done.returncode, done.stdout, done.stderr


def install_script(lab: Lab, n: int, path: str, text: str) -> None:
    """Write an executable file on a node."""
    lab.exec(n, "sh", "-c", f"cat > {path} <<'EOF'\n{text}\nEOF\nchmod 755 {path}")


def test_tabs_show_what_the_node_reports(app: MachineTabsApp, cluster: Lab, output: Path) -> None:
    app.open_tab("node1", "hardware")
    processor = app.view("hardware").processor_card.values_by_name()
    model = cluster.sh(1, "sed -n 's/^model name.*: //p' /proc/cpuinfo | head -n 1").stdout.strip()
    assert processor["CPU model"] == (model or "—")
    app.open_tab("node1", "disks")
    assert "smartctl is not installed" in app.view("disks").note.text()
    brick = app.row(app.view("disks").tree, "mount//bricks/d1")
    source = cluster.sh(1, "findmnt -no SOURCE /bricks/d1").stdout.strip()
    assert cell_text(brick.cells[0]) == f"/bricks/d1 xfs · {source}"
    assert brick.cells[1].text == "Writable"
    app.open_tab("node1", "network")
    eth0 = app.row(app.view("network").tree, "interface/eth0")
    mac = cluster.sh(1, "cat /sys/class/net/eth0/address").stdout.strip()
    assert [cell.text for cell in eth0.cells[3:6]] == ["1500", "10.77.0.11/24", mac]
    app.open_tab("node1", "software")
    app.wait(lambda: "2 of 2" in app.view("software")._coverage.text(), "both nodes to be read")
    gluster = app.row(app.view("software").tree, "version/glusterfs-server")
    version = cluster.sh(1, "dpkg-query -W -f '${Version}' glusterfs-server").stdout
    assert [cell.text for cell in gluster.cells[1:3]] == [version, "Same on all 2"]
    card = app.view("software").card.values_by_name()
    assert card["Kernel"] == cluster.sh(1, "uname -r").stdout.strip()
    assert card["Failed units"] == "None"
    assert "±" in card["Clock"]
    app.wait(lambda: app.view("software").card.values_by_name()["Updates"] != "—", "apt's answer", 90)
    app.shot(output, "lab-machine-software")


def test_read_only_brick_failed_unit_and_mtu_mismatch_are_shown(app: MachineTabsApp, cluster: Lab) -> None:
    read_only = "until mount -o remount,ro /bricks/d1; do sleep 0.1; done"  # the mount is busy while the brick writes
    cluster.sh(2, f"ip link set eth0 mtu 1400; systemd-run --unit broken-thing false; {read_only}")
    try:
        app.open_tab("node2", "network")
        app.wait(lambda: "1400: node2 eth0; 1500: node1 eth0" in app.view("network").note.text(), "the MTUs")
        app.open_tab("node2", "software")
        app.wait(
            lambda: "broken-thing" in app.view("software").card.values_by_name()["Failed units"], "the failed unit"
        )
        app.open_tab("node2", "disks")
        assert app.row(app.view("disks").tree, "mount//bricks/d1").cells[1].text == "Read-only"
    finally:
        cluster.sh(2, "ip link set eth0 mtu 1500; systemctl reset-failed; mount -o remount,rw /bricks/d1")


def test_failing_disk_raises_an_alert_that_opens_the_replacement_wizard(
    app: MachineTabsApp, cluster: Lab, output: Path, profile: Path
) -> None:
    """The lab has no real disks, so smartctl and lsblk on node2 are scripts that print recorded JSON."""
    answer = (SMART / "sata-failed.json").read_text()
    install_script(cluster, 2, "/usr/local/sbin/smartctl", f"#!/bin/sh\n[ \"$1\" = --scan ] || cat <<'E'\n{answer}E")
    listing = (
        f"case \"$*\" in *NAME,TYPE*) echo '/dev/sda disk' ;; *help*) echo MOUNTPOINTS ;; *) cat <<'E'\n{DISKS}\nE"
    )
    install_script(cluster, 2, "/usr/local/sbin/lsblk", f"#!/bin/sh\n{listing}\n;; esac")
    try:
        app.open_tab("node2", "disks")
        disk = app.row(app.view("disks").tree, "disk//dev/sda")
        assert (disk.cells[1].text, disk.cells[1].state) == ("Failing", "critical")
        assert [cell.text for cell in disk.cells[5:8]] == ["63,560", "1,320", "1,320"]
        assert "bricks of data" in disk.cells[0].secondary_text
        app.shot(output, "lab-machine-disks")
        app.wait(lambda: "nodes/node2/smart//dev/sda" in app.problems(), "the alert")
        severity, title, text, action = app.problems()["nodes/node2/smart//dev/sda"]
        assert (severity, title) == (Severity.CRITICAL, "Disk sda in node2 is failing")
        assert "/bricks/d1/data (data)" in text
        # The brick stops if its health check ran while the previous test had the disk read-only.
        assert action in ("gluster.replace-brick:data", "gluster.failed-disk:data")
        app.workspace.run_action(action)
        wizard = app.workspace.services["gluster"].proposals.disk_wizard
        assert wizard is not None
        app.wait(wizard.isVisible, "the wizard")
        app.shot(output, "lab-machine-wizard", wizard)
        wizard.reject()
        code, out, err = cli(cluster, profile, "show", "node2", "--json")
        assert code == 1, err  # because a disk is failing
        result = json.loads(out)["smart"][0]
        assert (result["health"], result["pending"], result["device"]) == ("failing", 1320, "/dev/sda")
    finally:
        cluster.sh(2, "rm -f /usr/local/sbin/smartctl /usr/local/sbin/lsblk")
    app.open_tab("node2", "disks")
    app.wait(lambda: "nodes/node2/smart//dev/sda" not in app.problems(), "the alert to be over")


def test_hanging_smartctl_does_not_block_the_other_data(app: MachineTabsApp, cluster: Lab) -> None:
    """The fake smartctl ignores SIGTERM and keeps its output open, like a process waiting for a dead disk."""
    install_script(
        cluster, 2, "/usr/local/sbin/smartctl", "#!/bin/sh\n[ \"$1\" = --scan ] && exit\ntrap '' TERM\nsleep 40 & wait"
    )
    install_script(
        cluster, 2, "/usr/local/sbin/lsblk", "#!/bin/sh\ncase \"$*\" in *NAME,TYPE*) echo '/dev/sda disk' ;; esac"
    )
    try:
        app.open_tab("node2", "disks")
        app.wait(lambda: "nodes/node2/smart//dev/sda" in app.problems(), "the alert")
        assert "is not responding" in app.problems()["nodes/node2/smart//dev/sda"][1]
    finally:
        cluster.sh(2, "rm -f /usr/local/sbin/smartctl /usr/local/sbin/lsblk")
    app.open_tab("node2", "disks")


def test_dead_disk_without_a_brick_is_noticed_soon(app: MachineTabsApp, cluster: Lab, profile: Path) -> None:
    """No tab is open, and the next regular reading is minutes away."""
    app.open_tab("node1", "hardware")
    device = cluster.add_disk(2, 300)
    cluster.sh(2, f"mkfs.xfs -q {device} && mkdir /srv/spare && mount {device} /srv/spare")
    try:
        cluster.exec(2, "xfs_io", "-x", "-c", "shutdown", "/srv/spare")
        app.wait(lambda: "nodes/node2/file-system//srv/spare" in app.problems(), "the alert", 60)
        code, out, _err = cli(cluster, profile, "show", "node2")
        assert (code, "I/O errors" in out) == (1, True)
    finally:
        cluster.exec(2, "umount", "/srv/spare")
        cluster.remove_disk(2, device)
    app.wait(lambda: "nodes/node2/file-system//srv/spare" not in app.problems(), "the alert to be over", 60)


def test_clock_skew_raises_an_alert(app: MachineTabsApp, cluster: Lab, profile: Path) -> None:
    """All lab nodes share one clock, so `date` on node2 is faked."""
    install_script(cluster, 2, "/usr/local/bin/date", '#!/bin/sh\nexec /bin/date -d "+30 seconds" "$@"')
    try:
        app.open_tab("node2", "hardware")
        app.wait(lambda: "nodes/node2/clock" in app.problems(), "the alert")
        severity, title, _text, action = app.problems()["nodes/node2/clock"]
        assert severity is Severity.WARN
        assert "The clock of node2 is 30" in title or "The clock of node2 is 29" in title
        assert "±" in title
        assert action == "nodes.software:node2"
        code, out, err = cli(cluster, profile, "clock")
        assert code == 1, err
        assert [line.split()[0] for line in out.splitlines() if line.endswith("skewed")] == ["node2"]
    finally:
        cluster.sh(2, "rm -f /usr/local/bin/date")
    app.open_tab("node2", "hardware")
    app.wait(lambda: "nodes/node2/clock" not in app.problems(), "the alert to be over")


def test_commands_show_versions_and_clocks(cluster: Lab, profile: Path) -> None:
    code, out, err = cli(cluster, profile, "show", "node1")
    assert code == 0, err
    assert "/bricks/d1" in out
    assert "10.77.0.11/24" in out
    code, out, err = cli(cluster, profile, "versions", "--json")
    assert code == 0, err
    found = {row["program"]: row for row in json.loads(out)["versions"]}
    assert list(found["etcd-server"]["versions"].values()) == [["node1", "node2"]]
    code, out, _err = cli(cluster, profile, "clock", "--json")
    assert code == 0
    assert set(json.loads(out)["against_workstation"]) == {"node1", "node2"}
    code, _out, err = cli(cluster, profile, "show", "node9")
    assert code != 0
    assert "node9" in err


def test_time_zone_drift_is_ignored_and_then_enforced(
    app: MachineTabsApp, cluster: Lab, output: Path, profile: Path
) -> None:
    """The window and the command line show the same drift, and an entry ignored in one is ignored in the other."""
    key = "nodes/zone/node2"
    shown = app.workspace.drift
    cluster.sh(2, "ln -sfn /usr/share/zoneinfo/Asia/Tokyo /etc/localtime")  # timedatectl might change the host's clock
    result = etcd_login.cli(cluster, profile, "drift", "--json")
    assert result.returncode == 1, result.stderr
    [zone] = (each for each in json.loads(result.stdout)["differences"] if each["key"] == key)
    assert (zone["running"], zone["ways"]) == ("Asia/Tokyo", ["enforce", "adopt"])
    done = etcd_login.cli(cluster, profile, "drift", "--ignore", key, "--reason", "it is in Tokyo", "--yes")
    assert done.returncode == 0, done.stderr

    def choose() -> bool:
        return bool(shown.tree.select_key(key))

    assert app.workspace.run_action("alerts.drift")
    app.wait(choose, "the difference")
    assert "it is in Tokyo" in shown.details.values_by_name()["Explanation"]
    app.shot(output, "lab-differences")
    shown.trigger_action("unignore")
    app.finish(app.agree(app.plan()))
    app.wait(lambda: choose() and shown.tree.current_row().data.ignore_entry is None, "it to count again")
    shown.trigger_action("edit")
    app.finish(app.agree(app.plan()))
    app.wait(lambda: not choose(), "the time zone to be the same")
    assert cluster.sh(2, "readlink /etc/localtime; cat /etc/timezone").stdout.count("Europe/Berlin") == 2


def test_powered_off_node_keeps_its_values_as_stale(
    app: MachineTabsApp, cluster: Lab, output: Path, profile: Path
) -> None:
    app.open_tab("node2", "network")
    read = app.tab.read_at.text()
    assert read.startswith("As of ")
    cluster.poweroff(2)
    app.wait(lambda: "Not responding" in app.tab.read_at.text(), "the loss to be noticed")
    assert read in app.tab.read_at.text()
    eth0 = app.row(app.view("network").tree, "interface/eth0")
    assert all(cell.stale for cell in eth0.cells if cell.kind != "state")
    assert eth0.cells[1].state == "stale"
    assert not app.tab.refresh_button.isEnabled()
    app.shot(output, "lab-machine-off")
    code, _out, err = cli(cluster, profile, "versions")
    assert code == 1
    assert "node2" in err
    cluster.poweron(2)
    app.workspace.nodes_page.reconnect_requested.emit("node2")
    app.wait(lambda: "Not responding" not in app.tab.read_at.text() and app.tab.read_at.text() != read, "newer values")
    assert not app.row(app.view("network").tree, "interface/eth0").cells[0].stale
