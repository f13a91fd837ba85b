"""Hands and eyes for a machine that comes to the cluster or leaves it."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from nasclustergui.cluster.lifecycle.join.dialogs.add_node import AddNodeDialog
from nasclustergui.cluster.lifecycle.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.lifecycle.join.model import Check
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.jobs import is_over
from nasclustergui.ui.plan_dialog import PlanDialog
from nasclustergui.window.asker import QuestionDialog
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.opened import Opened
from tests.lab.services import etcd
from tests.lab.watched import seen_texts

GLUSTER = "gluster --mode=script"
PREFIX = "/cluster/nodes/"


@contextmanager
def opened(cluster: Lab) -> Iterator[Opened]:
    with on_hub(cluster.name):
        window = Opened(cluster.profile_path)
        try:
            question = window.dialog(QuestionDialog)
            assert "etcd's user nasadmin" in seen_texts(question)
            window.type(question.field, "lab-nasadmin")
            window.click(question.ok_button)
            window.wait_online()
            window.wait(lambda: window.controller.state.of(ETCD) is not None, "etcd to be read")
            yield window
        finally:
            window.close()


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """With a copy of the profile whose certificate is that of etcd's root: nobody can be asked for a password."""
    path = cluster.paths.root / "root.toml"
    if not path.exists():
        text = cluster.profile_path.read_text().replace("client.", "root.").replace('user = "nasadmin"', "")
        path.write_text(text)
    command = (sys.executable, "-m", "nasclustergui", "node", *words, "--cluster", str(path))
    done = cluster.hub(*command, check=False, timeout=180)
    return done.returncode, done.stdout, done.stderr


def password_file(cluster: Lab, password: str = "lab-nasadmin") -> tuple[str, ...]:
    """The words that give the heartbeat its login."""
    path = cluster.paths.root / "password"
    path.write_text(f"{password}\n")
    return ("--etcd-user", "nasadmin", "--password-file", str(path))


def keys(cluster: Lab, node: str = "node5") -> dict[str, str]:
    """What etcd has of the node."""
    lines = etcd.etcdctl(cluster.spec, "get", "--prefix", f"{PREFIX}{node}/").stdout.splitlines()
    return {key.rpartition("/")[2]: value for key, value in zip(lines[::2], lines[1::2], strict=True)}


def peers(cluster: Lab, node: int) -> dict[str, str]:
    """Name → state, as this very node sees the others."""
    lines = cluster.sh(node, f"{GLUSTER} pool list").stdout.splitlines()[1:]
    return {line.split()[1]: line.split()[2] for line in lines if line.split()[1] != "localhost"}


def open_add(window: Opened) -> AddNodeDialog:
    window.frame.show_page("nodes")
    assert window.opener.space is not None
    window.click(window.opener.space.nodes.add_button)
    return window.dialog(AddNodeDialog)


def describe(window: Opened, dialog: AddNodeDialog, host: str, name: str, user: str = "") -> None:
    for field, text in ((dialog.form.host, host), (dialog.form.name, name), (dialog.form.user, user)):
        window.type(field, text)


def said(dialog: AddNodeDialog | JoinDialog, check: Check) -> str:
    """Badge and texts of a check."""
    row = dialog.checks.rows[check]
    return f"{row.badge.word}: " + " | ".join(f"{f.text} {f.more} {f.fix}" for f in row.findings)


def checked(window: Opened, dialog: AddNodeDialog) -> None:
    window.wait(lambda: dialog.verdict is not None and not dialog.looker.running, "the end of the checks")


def looked_again(dialog: AddNodeDialog) -> Callable[[], bool]:
    """Whether a look later than the one so far has ended."""
    before = dialog.verdict
    return lambda: dialog.verdict is not None and dialog.verdict is not before and not dialog.looker.running


def answer_until(window: Opened, password: str, until: Callable[[], object]) -> None:
    """Give that password to whoever asks, as long as it is so."""

    def answered() -> object:
        for question in window.open_dialogs():
            if isinstance(question, QuestionDialog):
                question.share.setChecked(False)
                window.type(question.field, password)
                window.click(question.ok_button)
        return until()

    window.wait(answered, f"the end of questions for {password}")


def action(window: Opened, words: str) -> None:
    """As from the node's menu."""
    assert window.opener.space is not None
    window.opener.space.run_action(words)


def plan_of(window: Opened) -> PlanDialog:
    return window.dialog(PlanDialog)


def agree(window: Opened, dialog: PlanDialog) -> Job:
    if dialog.confirm_field is not None:
        assert window.opener.space is not None
        window.type(dialog.confirm_field, dialog.plan.confirm or window.opener.space.session.profile.name)
    before = {job.number for job in window.opener.jobs.all}
    window.click(dialog.run_button)
    window.wait(lambda: {job.number for job in window.opener.jobs.all} - before, "the job", 10)
    return window.opener.jobs.all[0]


def finished(window: Opened, job: Job) -> Job:
    window.wait(lambda: is_over(job), f"the end of {job.title}", 120)
    assert job.state is JobState.DONE, f"{job.title}: {job.state}, {job.error!r}, {job.output}"
    return job


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]
