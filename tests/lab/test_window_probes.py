"""An open window keeps the nodes' list of probes current, and does not warn about it."""

import pytest

from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.monitoring.scraping.read import PROBES_FOLDER
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.notification_servers import start_mock_chat_services
from tests.lab.services.shares import VOLUME
from tests.lab.test_monitoring_delivery import nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "shares": True}
AUTOMATIC_PLAN = "Update the list of probes (automatic)"


def nodes_probing(cluster: Lab, share: str) -> int:
    lists = (cluster.exec(n, "cat", f"{PROBES_FOLDER}/probes.json").stdout for n in cluster.spec.numbers)
    return sum(f"SMB share {share}" in text for text in lists)


def test_the_list_follows_a_plan_and_a_change_by_hand(cluster: Lab) -> None:
    nas(cluster, "monitoring", "setup", "node3", "--yes")
    nas(cluster, "monitoring", "receiver", "set", "--hook", f"{start_mock_chat_services(cluster, 1)}/hook/x", "--yes")
    with App.on(cluster) as app:
        controller = app.controller
        seen_problems: set[str] = set()
        controller.changed.connect(lambda: seen_problems.update(problem.key for problem in controller.problems))
        app.wait(lambda: controller.state.state_of(SHARE), "the shares")
        spec = ShareSpec("legal", VOLUME, "legal")
        app.workspace.propose(plan_create_share(controller.state.state_of(SHARE), spec, app.session.profile.name))
        app.finish(app.agree(app.plan()))
        assert nodes_probing(cluster, "legal") == 3
        assert AUTOMATIC_PLAN not in audit_file().read_text()

        cluster.exec(1, "net", "conf", "delshare", "legal")
        app.wait(lambda: AUTOMATIC_PLAN in audit_file().read_text(), "the automatic update", 240)
        app.wait(lambda: controller.state.state_of(MONITORING).pending_probes is None, "the new list", 90)
        assert nodes_probing(cluster, "legal") == 0
        assert "monitoring/old-probes" not in seen_problems
        assert [job.title for job in app.jobs.listed_jobs] == ["Create share legal"]
