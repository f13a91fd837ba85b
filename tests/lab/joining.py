"""Helpers for tests in which a machine joins or leaves the cluster."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from nasclustergui.cluster.membership.join.dialogs.add_node import AddNodeDialog
from nasclustergui.cluster.membership.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.membership.join.model import JoinCheck
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.credential_prompts import CredentialDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.monitored_app import visible_texts
from tests.lab.netns import on_hub
from tests.lab.services import etcd

GLUSTER = "gluster --mode=script"
PREFIX = "/cluster/nodes/"


@contextmanager
def open_window(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow(cluster.profile_path)
        try:
            question = window.dialog(CredentialDialog)
            assert "Password for etcd user nasadmin" in visible_texts(question)
            window.type(question.field, "lab-nasadmin")
            window.click(question.ok_button)
            window.wait_online()
            window.wait(lambda: window.controller.state.state_of(ETCD) is not None, "etcd to be read")
            yield window
        finally:
            window.close()


def cli(cluster: Lab, *args: str) -> tuple[int, str, str]:
    """Run a `node` command with etcd's root certificate, since the command line can't prompt for a password here."""
    path = cluster.paths.root / "root.toml"
    if not path.exists():
        text = cluster.profile_path.read_text().replace("client.", "root.").replace('user = "nasadmin"', "")
        path.write_text(text)
    command = (sys.executable, "-m", "nasclustergui", "node", *args, "--cluster", str(path))
    result = cluster.hub(*command, check=False, timeout=180)
    return result.returncode, result.stdout, result.stderr


def password_options(cluster: Lab, password: str = "lab-nasadmin") -> tuple[str, ...]:
    """Return the options that give the heartbeat its etcd login."""
    path = cluster.paths.root / "password"
    path.write_text(f"{password}\n")
    return ("--etcd-user", "nasadmin", "--password-file", str(path))


def node_keys(cluster: Lab, node: str = "node5") -> dict[str, str]:
    """Return the node's keys and values in etcd."""
    lines = etcd.etcdctl(cluster.spec, "get", "--prefix", f"{PREFIX}{node}/").stdout.splitlines()
    return {key.rpartition("/")[2]: value for key, value in zip(lines[::2], lines[1::2], strict=True)}


def peers(cluster: Lab, node: int) -> dict[str, str]:
    """Return the state of each peer as this node sees it."""
    lines = cluster.sh(node, f"{GLUSTER} pool list").stdout.splitlines()[1:]
    return {line.split()[1]: line.split()[2] for line in lines if line.split()[1] != "localhost"}


def open_add(window: FullWindow) -> AddNodeDialog:
    window.frame.show_page("nodes")
    assert window.opener.workspace is not None
    window.click(window.opener.workspace.nodes_page.add_button)
    return window.dialog(AddNodeDialog)


def fill_form(window: FullWindow, dialog: AddNodeDialog, host: str, name: str, user: str = "") -> None:
    for field, text in ((dialog.form.host, host), (dialog.form.name, name), (dialog.form.user, user)):
        window.type(field, text)


def check_text(dialog: AddNodeDialog | JoinDialog, check: JoinCheck) -> str:
    """Return the badge and the texts of a check."""
    row = dialog.check_list.rows[check]
    return f"{row.badge.label}: " + " | ".join(f"{f.text} {f.hint} {f.planned_fix}" for f in row.findings)


def wait_for_checks(window: FullWindow, dialog: AddNodeDialog) -> None:
    window.wait(lambda: dialog.report is not None and not dialog.runner.running, "the end of the checks")


def rechecked(dialog: AddNodeDialog) -> Callable[[], bool]:
    """Return a condition that becomes true when the next round of checks has finished."""
    before = dialog.report
    return lambda: dialog.report is not None and dialog.report is not before and not dialog.runner.running


def answer_until(window: FullWindow, password: str, until: Callable[[], object]) -> None:
    """Answer every password prompt with this password until the condition holds."""

    def answered() -> object:
        for question in window.open_dialogs():
            if isinstance(question, CredentialDialog):
                question.form.share_check.setChecked(False)
                window.type(question.field, password)
                window.click(question.ok_button)
        return until()

    window.wait(answered, f"the end of questions for {password}")


def run_action(window: FullWindow, args: str) -> None:
    """Run an action, as the node's menu would."""
    assert window.opener.workspace is not None
    window.opener.workspace.run_action(args)


def plan_dialog(window: FullWindow) -> PlanDialog:
    return window.dialog(PlanDialog)


def confirm_plan(window: FullWindow, dialog: PlanDialog) -> Job:
    if dialog.confirm_field is not None:
        assert window.opener.workspace is not None
        window.type(dialog.confirm_field, dialog.plan.confirmation_name or window.opener.workspace.session.profile.name)
    before = {job.number for job in window.opener.jobs.listed_jobs}
    window.click(dialog.run_button)
    window.wait(lambda: {job.number for job in window.opener.jobs.listed_jobs} - before, "the job", 10)
    return window.opener.jobs.listed_jobs[0]


def wait_for_success(window: FullWindow, job: Job) -> Job:
    window.wait(lambda: is_finished(job), f"the end of {job.title}", 400)
    assert job.state is JobState.DONE, f"{job.title}: {job.state}, {job.error!r}, {job.output}"
    return job


def step_titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]
