"""The setup wipes used disks, from the command line and in the wizard."""

from contextlib import closing
from pathlib import Path

import pytest
from PySide6.QtWidgets import QAbstractButton

from nasclustergui.console.exit_codes import Exit
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.rebuilding import change
from tests.lab.setup_wizard import log_in, wait_for_next

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1}


def test_wizard_wipes_a_disk_after_its_name_is_typed(cluster: Lab, output: Path) -> None:
    cluster.sh(1, "mkswap /dev/sdb")
    with on_hub(cluster.name), closing(FullWindow()) as window:
        window.click(window.opener.welcome.setup_button)
        wizard = window.dialog(SetupWizard)
        log_in(window, wizard, output)
        window.click(wizard.next_button)
        window.click(wizard.next_button)
        window.shot(output, "setup-used-disk", wizard)
        buttons = wizard.disks_step.findChildren(QAbstractButton)
        (wipe,) = (button for button in buttons if button.accessibleName().startswith("Wipe"))
        window.click(wipe)
        plan = window.dialog(PlanDialog)
        assert not plan.run_button.isEnabled()
        window.type(plan.confirm_field, "nas1:sdb")
        window.click(plan.run_button)
        wait_for_next(window, wizard)
        window.click(wizard.disks_step.select_all_button)
        assert sum(choice.check.isChecked() for choice in wizard.disks_step.choices) == 3
    assert cluster.sh(1, "wipefs /dev/sdb").stdout == ""


def test_setup_continues_after_the_wipe_that_it_suggests(cluster: Lab, tmp_path: Path) -> None:
    workstation = Workstation(cluster, tmp_path)
    workstation.describe(MANAGERS, services={"volume": "data"})
    cluster.sh(2, "echo leftover >/dev/sdb && sync /dev/sdb")
    assert "--wipe nas2:/dev/sdb" in workstation.setup("--yes", status=Exit.INVALID)["hint"]
    workstation.setup("--wipe=nas2:/dev/sdc", "--yes", status=Exit.INVALID)
    assert (
        "--confirm nas2:sdb" in workstation.run("setup", str(workstation.file), "--wipe=nas2:/dev/sdb", "--yes").stderr
    )
    assert cluster.sh(2, "head -c 8 /dev/sdb").stdout == "leftover"

    workstation.setup("--wipe=nas2:/dev/sdb", "--yes", "--confirm=nas2:sdb")
    workstation.setup("--yes")
    assert not change(workstation, "gluster", "peer", "boot-guard", "--ensure")["changed"]
    workstation.setup("--wipe=nas2:/dev/sdb", "--yes", "--confirm=nas2:sdb", status=Exit.INVALID)
    workstation.wait_until_healthy()
    verdict = workstation.run("node", "may-reboot", "nas2")
    assert verdict.returncode == Exit.OK, verdict.stdout

    cluster.poweroff(2)
    cluster.poweron(2)
    workstation.wait_until_healthy()
    assert "code=exited ; status=0" in cluster.sh(2, "systemctl show -p ExecStartPre etcd").stdout
