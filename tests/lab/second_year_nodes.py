"""The stages of an office's second year in which a fourth node joins and the first one leaves, in the window alone.

The lab needs four bare nodes with a blank disk each. Both stages work with either kind of volume.
"""

from nasclustergui.cluster.membership.leave.dialogs import RemoveNodeDialog
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.events import Severity
from nasclustergui.core.job import JobState
from nasclustergui.core.side_effects import FAILED_CHECK, NEW_OUTAGE
from nasclustergui.subsystems.backup.commands import JOBS_DIR
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.pages.menus import build_menu
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.credential_prompts import CredentialDialog
from nasclustergui.window.host_key_dialog import HostKeyDialog
from nasclustergui.window.install_node_dialog import InstallNodeDialog
from tests.lab.first_day import PASSPHRASE, Office
from tests.lab.full_window import FullWindow
from tests.lab.setup_wizard import TIMEOUT
from tests.lab.test_lifecycle import finish_installation

MAX_CLICKS = 8
_REMAINING = ("nas2", "nas3", "nas4")


def add_fourth_node(office: Office) -> None:
    """The machine has a password login, an unknown host key, a firewall and none of the packages."""
    window = office.window
    finish_installation(office.lab, 4)
    blank_disks = office.lab.sh(4, "ls -d /sys/block/sd*").stdout.split()
    clicks_before = window.clicks
    _show_nodes(window)
    assert window.opener.workspace is not None
    window.click(window.opener.workspace.nodes_page.add_button)
    dialog = window.dialog(InstallNodeDialog, TIMEOUT)
    window.type(dialog.form.host, office.lab.address(4))
    window.type(dialog.form.name, "nas4")
    window.click(dialog.check_button)
    window.click(window.dialog(HostKeyDialog, TIMEOUT).accept_button)
    window.wait(lambda: _answer_prompts(window, "lab-admin") and _is_checked(dialog), "the checks", TIMEOUT)
    window.shot(office.pictures, f"{office.picture_prefix}-add-node", dialog)
    assert dialog.review_button.isEnabled(), window.describe()
    assert [box.isChecked() for box in dialog.disk_boxes.values()] == [True] * len(blank_disks)
    window.click(dialog.review_button)
    _run_plan(office, "add-node-plan")
    assert window.clicks - clicks_before <= MAX_CLICKS
    _wait_until_healthy(office, ("nas1", *_REMAINING))
    assert "nas4" in office.lab.exec(4, "hostname").stdout
    assert office.lab.exec(4, "ctdb", "nodestatus").stdout.split()[2] == "OK"
    assert office.lab.exec(4, "systemctl", "is-active", "prometheus", "nascluster-heartbeat").returncode == 0
    jobs = ("sh", "-c", 'ls "$0" 2>/dev/null; true', JOBS_DIR)
    assert office.lab.exec(4, *jobs).stdout == office.lab.exec(2, *jobs).stdout


def remove_first_node(office: Office) -> None:
    """Afterwards, the machine is switched off."""
    window = office.window
    lab = office.lab
    clicks_before = window.clicks
    _show_nodes(window)
    _choose_node_action(window, "nas1", "Remove from cluster…")
    dialog = window.dialog(RemoveNodeDialog, TIMEOUT)

    def is_checked() -> bool:
        return _answer_prompts(window, PASSPHRASE) and dialog.findings.current_view_name() not in ("loading", "empty")

    window.wait(is_checked, "the checks", TIMEOUT)
    if dialog.snapshots_box.isVisible():
        window.click(dialog.snapshots_box)
    window.shot(office.pictures, f"{office.picture_prefix}-remove-node", dialog)
    assert dialog.review_button.isEnabled(), window.describe()
    window.click(dialog.review_button)
    _run_plan(office, "remove-node-plan")
    assert window.clicks - clicks_before <= MAX_CLICKS
    assert lab.exec(1, "pgrep", "-f", "nascluster-prometheus", check=False).stdout == ""
    lab.poweroff(1)
    _wait_until_healthy(office, _REMAINING)
    profile = window.controller.state.profile
    assert sorted(profile.etcd.endpoints) == [f"https://{lab.address(n)}:2379" for n in (2, 3, 4)]
    assert {node.role for node in profile.nodes} == {"manager"}
    alertmanagers = [lab.exec(n, "pgrep", "-f", "alertmanager", check=False).returncode == 0 for n in (2, 3, 4)]
    assert alertmanagers.count(True) == 2
    if profile.ceph.nodes:
        assert "quorum nas2,nas3,nas4" in lab.exec(4, "ceph", "status").stdout
    assert not office.mail.has_subject("nas1 is down")


def _show_nodes(window: FullWindow) -> None:
    window.frame.show_page("nodes")
    window.clicks += 1


def _choose_node_action(window: FullWindow, node: str, title: str) -> None:
    """Select the node, open “Actions”, and choose the entry."""
    assert window.opener.workspace is not None
    page = window.opener.workspace.nodes_page
    window.wait(lambda: page.tree.select_key(node), node)
    menu = build_menu(page.menu_groups())
    assert menu is not None
    entry = next(action for action in menu.actions() if action.text() == title)
    assert entry.isEnabled(), entry.toolTip()
    entry.trigger()
    window.clicks += 3


def _is_checked(dialog: InstallNodeDialog) -> bool:
    """The first check has ended at the host key."""
    findings = dialog.proposal.findings if dialog.proposal else ()
    return not dialog.is_checking and not any(isinstance(finding.error, HostKeyUnknown) for finding in findings)


def _answer_prompts(window: FullWindow, secret: str) -> bool:
    for prompt in window.open_dialogs():
        if isinstance(prompt, CredentialDialog):
            window.type(prompt.field, secret)
            window.click(prompt.ok_button)
    return True


def _run_plan(office: Office, picture: str) -> None:
    """Confirm the plan, give it the CA's passphrase if it asks, and wait until it has succeeded."""
    window = office.window
    jobs = window.opener.jobs
    dialog = window.dialog(PlanDialog, TIMEOUT)
    title = dialog.plan.title
    if dialog.confirm_field is not None:
        window.type(dialog.confirm_field, dialog.plan.confirmation_name or "office")
    window.shot(office.pictures, f"{office.picture_prefix}-{picture}", dialog)
    earlier = list(jobs.listed_jobs)
    window.click(dialog.run_button)
    window.wait(lambda: any(job.title == title and job not in earlier for job in jobs.listed_jobs), title)
    job = next(job for job in jobs.listed_jobs if job.title == title and job not in earlier)
    window.wait(lambda: _answer_prompts(window, PASSPHRASE) and is_finished(job), title, 3 * TIMEOUT)
    assert job.state is JobState.DONE, f"{job.error!r}\n{getattr(job.error, 'details', '')}\n{job.output[-40:]}"
    assert job.side_effects.outcome not in (NEW_OUTAGE, FAILED_CHECK), job.side_effects.lines()


def _wait_until_healthy(office: Office, nodes: tuple[str, ...]) -> None:
    window = office.window

    def has_nodes() -> bool:
        return window.opener.workspace is not None and tuple(window.opener.workspace.session.nodes) == nodes

    window.wait(has_nodes, "the cluster to open again")
    window.wait_online()
    office.wait_for_answers("All shares work.", "All copies are online.")
    window.wait(lambda: window.controller.verdict.severity is Severity.OK, "a healthy cluster", TIMEOUT)
    assert not [problem.title for problem in window.controller.problems if problem.severity >= Severity.WARN]
