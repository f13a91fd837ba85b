"""From a volume to its first share, and the cluster's announcements on the wire."""

import json
import socket
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog
from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.package_source import PackageSource
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, VOLUME
from tests.lab.smb_cluster import SETUP, floating_addresses_on, run_app
from tests.lab.test_domain import assert_status_reports
from tests.lab.test_shares_from_bare import run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares_installed": True}
PACKAGES = PackageSource("announcements", ("wsdd2", "avahi-daemon"))
TIMEOUT = 600
OCCUPY_PORT = """import signal, socket
listener = socket.socket(type=socket.SOCK_DGRAM)
listener.bind(("", 3702))
signal.pause()"""


def browse(lab: Lab) -> Any:
    return json.loads(lab.hub(sys.executable, str(Path(__file__).parent / "scripts" / "browse_network.py")).stdout)


def announced_computer(lab: Lab, n: int) -> list[str]:
    """Wait until only this node answers, check its records, and return its WS-Discovery identity and name."""
    own = {lab.address(n), *FLOATING_ADDRESSES}
    answers: dict[str, Any] = {}

    def is_alone() -> bool:
        try:
            answers.update(browse(lab))
        except LabError as error:
            if "Connection refused" not in str(error):
                raise
            return False  # The former node stopped announcing between the probe and the request.
        return all(len(senders) == 1 and own.issuperset(senders) for senders in answers.values())

    assert wait_until(is_alone, 120, pause=2), answers
    (records,) = answers["smb"].values()
    assert "\x06OFFICE" in records
    assert socket.inet_aton(FLOATING_ADDRESSES[0]).decode("latin-1") in records
    assert socket.inet_aton(lab.address(n)).decode("latin-1") not in records
    assert "dk0=adVN=macs,adVF=0x82" in str(answers["adisk"])
    return next(iter(answers["wsd"].values()))


def test_sharing_a_volume_sets_up_samba_first(cluster: Lab) -> None:
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(lambda: window.opener.workspace, "the cluster to open", TIMEOUT)
        window.wait_online()
        window.wait(lambda: window.opener.workspace.run_action(f"gluster.share:{VOLUME}"), "the volume", TIMEOUT)
        setup = window.dialog(SmbSetupDialog)
        window.wait(lambda: setup.facts, "the nodes", TIMEOUT)
        setup.addresses.setText(",".join(FLOATING_ADDRESSES))
        setup.name.setText("OFFICE")
        setup.nodes["node2"].setChecked(False)
        assert setup.plan, setup.review_button.toolTip()
        window.click(setup.review_button)
        window.dialog(PlanDialog, 120).accept()
        form = window.dialog(CreateShareDialog, 300)
        assert form.volume.currentText() == VOLUME
        assert form.switches["macos"].isChecked()
        form.fields["purpose"].set_value("time-machine")
        form.name.setText("macs")
        form.size_limit.setText("50MB")
        run_form(window, form)


def test_cluster_appears_once_also_through_a_node_that_joined_later(cluster: Lab) -> None:
    PACKAGES.add_to(cluster)
    run_app(cluster, *SETUP, "node1", "--netbios-name=OFFICE", "--ensure", "--yes")
    run_app(
        cluster, "share", "create", "macs", VOLUME, "--purpose=time-machine", "--size-limit=50MB", "--ensure", "--yes"
    )
    run_app(cluster, "share", "server", "set", "--announce", "--yes")
    computer = announced_computer(cluster, 1)
    assert computer[1] == "OFFICE/Workgroup:WORKGROUP"

    run_app(cluster, "share", "setup", "node2", "--yes")
    assert json.loads(run_app(cluster, "share", "server", "show", "--json"))["announce"]
    cluster.exec(1, "ctdb", "disable")
    assert wait_until(lambda: not floating_addresses_on(cluster, 1), 120, pause=1)
    assert announced_computer(cluster, 2) == computer

    cluster.exec(2, "systemctl", "stop", "nascluster-announce")
    cluster.exec(2, "systemd-run", "python3", "-c", OCCUPY_PORT)
    assert wait_until(lambda: "python3" in cluster.sh(2, "ss -lunp sport = :3702").stdout, 60)
    cluster.exec(2, "systemctl", "start", "nascluster-announce")
    assert_status_reports(cluster, "The announcement service does not run on node2")

    run_app(cluster, "share", "server", "set", "--no-announce", "--yes")
    assert not any(browse(cluster).values())
