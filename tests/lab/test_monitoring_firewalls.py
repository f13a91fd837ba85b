"""Mail is set up in the window with the central node behind the real ufw, and the standby behind firewalld."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

import pytest

from nasclustergui.subsystems.monitoring.alerts.readiness import NOTIFY_ME_ACTION
from nasclustergui.subsystems.monitoring.dialogs.notifications import NotifyMeDialog
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE
from tests.lab.cluster import Lab
from tests.lab.firewalls import enable_firewall
from tests.lab.full_window import FullWindow
from tests.lab.mail_sink import MAIL_SERVER, MailSink, fill_in_mail_form
from tests.lab.netns import on_hub
from tests.lab.paths import HUB_ADDRESS
from tests.lab.test_shares_from_bare import run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "joined": 2, "agent": False, "disks": 0, "etcd": False}
STRANGER = 3
PORTS = {9090, 9093, 9094}


def reachable_ports(lab: Lab, source: int, target: int) -> set[int]:
    address = lab.address(target)
    probes = "".join(f"timeout 8 bash -c ': </dev/tcp/{address}/{port}' && echo {port} &\n" for port in PORTS)
    return set(map(int, lab.sh(source, probes + "wait").stdout.split()))


def open_form(window: FullWindow) -> NotifyMeDialog:
    window.frame.action_requested.emit(NOTIFY_ME_ACTION)
    form = window.dialog(NotifyMeDialog)
    fill_in_mail_form(window, form)
    return form


def try_wrong_port(window: FullWindow) -> None:
    form = open_form(window)
    window.type(form.server, f"{HUB_ADDRESS}:2552")
    with pytest.raises(AssertionError, match="Check the server's name and port"):
        run_form(window, form)


def has_failed_test(window: FullWindow) -> bool:
    return any(problem.key.startswith("monitoring/test-failed/") for problem in window.controller.problems)


def test_mail_is_set_up_despite_typing_errors_and_the_ports_are_open_only_to_the_nodes(
    cluster: Lab, tmp_path: Path
) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(partial(enable_firewall, cluster), (1, 2), ("ufw", "firewalld")))
    mail = MailSink(cluster, tmp_path)
    with on_hub(cluster.name), closing(FullWindow(cluster.profile_path)) as window:
        window.wait(lambda: window.opener.workspace, "the cluster to open")
        window.wait_online()
        window.wait(lambda: window.controller.state.states_by_subsystem.get("monitoring"), "the first reading")
        try_wrong_port(window)
        window.wait(lambda: has_failed_test(window), "the problem of the failed test")

        form = open_form(window)
        assert form.standby_node.currentData() == "node2"
        run_form(window, form)
        assert mail.has_subject("test notification from node2"), mail.subjects()
        window.wait(lambda: not has_failed_test(window), "the end of that problem")

        try_wrong_port(window)
    for n in (1, 2):
        assert f"smarthost: {MAIL_SERVER}" in cluster.exec(n, "cat", ALERTMANAGER_CONFIG_FILE).stdout.replace('"', "")
    assert reachable_ports(cluster, 1, 2) == reachable_ports(cluster, 2, 1) == PORTS
    assert reachable_ports(cluster, STRANGER, 1) == reachable_ports(cluster, STRANGER, 2) == set()
