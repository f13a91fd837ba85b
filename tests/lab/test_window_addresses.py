"""In the window, follow the move of all nodes, one of them also in the storage network."""

from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.addresses.dialogs import ChangeAddressDialog
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "agent": False, "storage_network": True, "snap": True}


def create_volume_with_snapshot(lab: Lab) -> None:
    for source, target in ((1, 2), (1, 3), (2, 1)):
        lab.sh(source, f"gluster peer probe 10.78.0.1{target}")
    bricks = " ".join(f"10.78.0.1{n}:/bricks/d1/data" for n in lab.spec.numbers)
    lab.sh(1, f"gluster volume create data replica 3 {bricks}")
    lab.sh(1, "gluster volume start data")
    lab.sh(1, "mount -t glusterfs localhost:/data /mnt && echo kept >/mnt/file && sync /mnt/file && umount /mnt")
    lab.sh(1, "gluster snapshot create before data no-timestamp && gluster snapshot activate before", timeout=180)
    lab.sh(2, "echo '10.78.0.13:/data /mnt glusterfs noauto 0 0' >>/etc/fstab && mount /mnt")


def test_all_nodes_move(cluster: Lab, output: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NASCLUSTERGUI_CA_PASSPHRASE", "only for the lab")
    profile = ("--cluster", str(cluster.profile_path))
    authority = (str(cluster.paths.pki / name) for name in ("ca.crt", "ca.key"))
    cluster.hub(*PROGRAM, "certificates", "import-ca", *authority, "--yes", *profile)
    create_volume_with_snapshot(cluster)
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(lambda: window.opener.workspace, "the cluster to open")
        window.wait_online()
        errors: list[Exception | None] = []
        window.controller.plan_ended.connect(lambda _job, _plan, error: errors.append(error))
        window.frame.action_requested.emit("node.change_address:node1")
        form = window.dialog(ChangeAddressDialog)
        for n in cluster.spec.numbers:
            cluster.change_address(n, f"10.77.0.3{n}")
            window.type(form.new_edits[f"node{n}"], cluster.address(n))
        cluster.sh(3, "ip -4 address flush dev eth1 && ip address add 10.78.0.33/24 dev eth1")
        window.type(form.old_edits["node3"], "10.77.0.13, 10.78.0.13")
        window.type(form.new_edits["node3"], "10.77.0.33, 10.78.0.33")
        window.click(form.review_button)
        dialog = window.dialog(PlanDialog, 120)
        window.shot(output, "change-address-plan", dialog)
        window.click(dialog.run_button)
        window.wait(lambda: errors, "the plan", 600)
        assert errors == [None], f"{errors[0]}\n{vars(errors[0])}"
        window.wait(
            lambda: window.opener.workspace and window.opener.workspace.opened_profile.nodes[0].host == "10.77.0.31",
            "the new profile",
        )
        window.wait_online()
    assert "NASLAB" in cluster.hub(*PROGRAM, "etcd", "get", "/cluster/config/smb/netbios_name", *profile).stdout
    assert cluster.sh(2, "findmnt -n -o SOURCE /mnt; cat /mnt/file").stdout.split() == ["10.78.0.33:/data", "kept"]
    assert cluster.sh(3, "mount -t glusterfs localhost:/snaps/before/data /mnt && cat /mnt/file").stdout == "kept\n"
    cluster.reinstall(3)
    assert "10.77.0.33" in cluster.ssh(3, "hostname", "-I").stdout
