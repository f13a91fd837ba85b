"""Tests of the promote and demote dialogs."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.etcd.node_roles.certificates import CertificateChoice, CertificateSource
from nasclustergui.subsystems.etcd.node_roles.dialogs import DemoteDialog, PromoteDialog
from nasclustergui.subsystems.etcd.node_roles.model import (
    EtcdInstallation,
    PreflightFinding,
    PromotionCandidate,
    PromotionStage,
)
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, plan_demote, plan_promote
from nasclustergui.subsystems.etcd.node_roles.read import assess_promotion
from nasclustergui.subsystems.etcd.node_roles.settings import KeyPairPaths
from nasclustergui.ui.theme import manager as theme

PROFILE = Profile(
    "lab",
    tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, 5)),
    etcd=EtcdProfile(("https://10.0.0.1:2379",)),
)
MEMBERS = tuple(Member(n, f"node{n}", f"node{n}", healthy=True, is_leader=n == 1) for n in (1, 2, 3))
STATE = EtcdState(MEMBERS)
INSTALLATION = EtcdInstallation("3.4.23", load_state="loaded", data_dir="/var/lib/etcd/default")
CANDIDATE = PromotionCandidate(
    "node4",
    STATE,
    installation=INSTALLATION,
    listen_host="10.0.0.4",
    settings={"ETCD_DATA_DIR": "/d", "ETCD_INITIAL_ADVERTISE_PEER_URLS": "https://10.0.0.4:2380"},
    peer_url="https://10.0.0.4:2380",
    client_url="https://10.0.0.4:2379",
    key_pairs=(KeyPairPaths("both", "/a.crt", "/a.key"),),
    findings=(
        PreflightFinding(Severity.WARN, "/d contains old etcd data.", "The plan renames the directory."),
        PreflightFinding(Severity.OK, "etcd 3.4.23 is installed"),
    ),
    quorum_assessment=assess_promotion(STATE, "node4", None),
)
MISSING = PreflightFinding(Severity.CRITICAL, "node4 has no file /a.crt.", "Name certificate and key.", "certificates")


class FakeInspector:
    """An inspector whose result the test delivers."""

    def __init__(self) -> None:
        self.asked: list[CertificateChoice] = []
        self.answer: Callable[[object], object] = lambda _found: None
        self.fail: Callable[[NasError], object] = lambda _error: None

    def __call__(
        self, choice: CertificateChoice, done: Callable[[object], object], failed: Callable[[NasError], object]
    ) -> None:
        self.asked.append(choice)
        self.answer = done
        self.fail = failed


def open_promote_dialog(qtbot: Any) -> tuple[PromoteDialog, FakeInspector, list[Plan]]:
    nodes = FakeInspector()
    plans: list[Plan] = []
    dialog = PromoteDialog("node4", nodes, lambda found: plan_promote(found, "worker", PROFILE), PROFILE)
    dialog.plan_ready.connect(plans.append)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: bool(nodes.asked))
    return dialog, nodes, plans


def test_shows_quorum_and_findings_and_proposes_plan(qtbot: Any) -> None:
    dialog, nodes, plans = open_promote_dialog(qtbot)
    assert not dialog.review_button.isEnabled()
    assert dialog.validation_error() == "Checking etcd and the nodes…"
    nodes.answer(CANDIDATE)
    assert dialog.review_button.isEnabled()
    assert "Voting members 3 → 4; Quorum 2 → 3; Failures tolerated 1 → 1" in (dialog.quorum_table.accessibleName())
    assert not dialog.undo_button.isVisible()
    dialog.review_button.click()
    assert [plan.title for plan in plans] == ["Promote node4 to manager"]


def test_blocking_finding_disables_the_button(qtbot: Any) -> None:
    dialog, nodes, plans = open_promote_dialog(qtbot)
    nodes.answer(replace(CANDIDATE, findings=(MISSING, *CANDIDATE.findings)))
    assert not dialog.review_button.isEnabled()
    assert dialog.validation_error() == MISSING.text
    dialog.accept()
    assert plans == []


def test_changing_certificates_discards_earlier_results(qtbot: Any) -> None:
    dialog, nodes, _plans = open_promote_dialog(qtbot)
    nodes.answer(CANDIDATE)
    late = nodes.answer
    dialog.form.source_buttons[CertificateSource.ISSUE].click()
    assert not dialog.review_button.isEnabled()
    assert dialog.findings.current_view_name() == "loading"
    late(CANDIDATE)  # a late result for the previous choice
    assert not dialog.review_button.isEnabled()
    dialog.form.ca.edit.setText("/pki/ca.crt")
    dialog.form.ca_key.edit.setText("/pki/ca.key")
    qtbot.waitUntil(lambda: len(nodes.asked) == 2)
    assert nodes.asked[-1] == CertificateChoice(CertificateSource.ISSUE, ca="/pki/ca.crt", ca_key="/pki/ca.key")
    wrong = PreflightFinding(Severity.CRITICAL, "/pki/ca.key status is unavailable: no such file.", "", "ca_key")
    nodes.answer(replace(CANDIDATE, findings=(wrong,)))
    assert dialog.form.ca_key.error_text == wrong.text


def test_unfinished_promotion_can_be_undone(qtbot: Any) -> None:
    dialog, nodes, _plans = open_promote_dialog(qtbot)
    own = Member(4, "node4", "node4", is_learner=True)
    state = replace(STATE, members=(*MEMBERS, own))
    nodes.answer(replace(CANDIDATE, state=state, member=own, stage=PromotionStage.LEARNER))
    assert dialog.undo_button.isVisible()
    with qtbot.waitSignal(dialog.undo_requested):
        dialog.undo_button.click()
    assert not dialog.isVisible()


def test_etcd_error_is_shown_and_can_be_retried(qtbot: Any) -> None:
    dialog, nodes, _plans = open_promote_dialog(qtbot)
    nodes.fail(StoreError("etcd has no leader."))
    assert dialog.findings.current_view_name() == "failed"
    assert not dialog.review_button.isEnabled()
    dialog.recheck_button.click()
    assert len(nodes.asked) == 2
    nodes.answer(CANDIDATE)
    assert dialog.review_button.isEnabled()


def open_demote_dialog(qtbot: Any, found: DemotionCandidate) -> DemoteDialog:
    dialog = DemoteDialog("node1", lambda done, _failed: done(found), lambda it: plan_demote(it, PROFILE), PROFILE)
    qtbot.addWidget(dialog)
    dialog.show()
    qtbot.waitUntil(lambda: dialog.candidate is not None)
    return dialog


def test_demotion_that_breaks_quorum_is_blocked(qtbot: Any) -> None:
    state = EtcdState((*MEMBERS[:2], replace(MEMBERS[2], healthy=False)))
    dialog = open_demote_dialog(qtbot, DemotionCandidate("node1", state, MEMBERS[0], INSTALLATION))
    assert not dialog.review_button.isEnabled()
    assert "all changes would be blocked" in dialog.validation_error()
    fine = open_demote_dialog(qtbot, DemotionCandidate("node1", STATE, MEMBERS[0], INSTALLATION))
    assert fine.review_button.isEnabled()


def test_clean_up_requires_leftovers(qtbot: Any) -> None:
    dialog = open_demote_dialog(qtbot, DemotionCandidate("node1", STATE, None, INSTALLATION))
    assert not dialog.review_button.isEnabled()
    assert open_demote_dialog(
        qtbot, DemotionCandidate("node1", STATE, None, replace(INSTALLATION, data_dir_entries=("member",)))
    ).review_button.isEnabled()


@pytest.mark.parametrize("name", ["light", "dark"])
def test_screenshots(qtbot: Any, output: Path, name: str) -> None:
    theme.apply_theme(name)
    try:
        dialog, nodes, _plans = open_promote_dialog(qtbot)
        dialog.form.source_buttons[CertificateSource.FILES].click()
        qtbot.waitUntil(lambda: len(nodes.asked) == 2)
        nodes.answer(replace(CANDIDATE, findings=(MISSING, *CANDIDATE.findings)))
        qtbot.wait(50)
        assert dialog.grab().save(str(output / f"roles-promote-{name}.png"))
        nodes.fail(StoreError("etcd has no leader: nothing can be read for certain.", hint="Start the others."))
        dialog.run_checks()
        nodes.fail(StoreError("etcd has no leader: nothing can be read for certain.", hint="Start the others."))
        qtbot.wait(50)
        assert dialog.grab().save(str(output / f"roles-failed-{name}.png"))
    finally:
        theme.apply_theme("light")
