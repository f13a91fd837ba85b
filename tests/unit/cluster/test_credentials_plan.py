"""The order of a replacement, how it resumes, and what it refuses."""

from dataclasses import replace
from itertools import groupby

import pytest

from nasclustergui.cluster.credentials.cli import parse_step
from nasclustergui.cluster.credentials.model import NodeLogins, ReplacementRecord, ReplacementSpec
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.credentials.read import describe_authority_error
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.script import to_script
from nasclustergui.local.certificates import parse_certificate
from nasclustergui.subsystems.etcd.certificates.read import replaced_authority_hint
from tests.support.authority import example_authority
from tests.support.credential_facts import (
    NAMES,
    OTHER_KEY,
    OWN_KEY,
    PROFILE,
    credential_facts,
    facts_without_node3,
    member_nodes,
)


def plan(facts, **choices):
    return plan_replace_credentials(facts, ReplacementSpec(**choices))


def phases(facts, **choices):
    actions = ("restart" if step.node else step.command.argv[3] for step in plan(facts, **choices).steps)
    return " ".join(action for action, _steps in groupby(actions))


def with_authority(**changes):
    facts = credential_facts()
    return replace(facts, authority=replace(facts.authority, **changes))


def interrupted(*, issuer, trusted, accepts_old, accepts_new, is_switched):
    authorities = {"old": example_authority(), "new": example_authority("new")}
    facts = with_authority(
        new=authorities["new"].certificate,
        nodes=member_nodes(authorities[issuer], b"".join(authorities[name].certificate for name in trusted.split())),
        accepts_old=dict.fromkeys(NAMES, accepts_old),
        accepts_new=dict.fromkeys(NAMES, accepts_new),
        is_switched=is_switched,
    )
    record = ReplacementRecord("20260102-030405", (OTHER_KEY.fingerprint,), old_authority=facts.authority.old.decode())
    return replace(facts, record=record)


def test_nothing_is_removed_before_its_successor_is_everywhere():
    facts = credential_facts()
    assert phases(facts) == "begin create-ca authorize revoke trust restart switch reissue distrust restart finish"
    assert phases(facts, keep_ca=True) == "begin authorize revoke finish"


@pytest.mark.parametrize(
    ("issuer", "trusted", "accepts_old", "accepts_new", "is_switched", "rest"),
    [
        ("old", "old new", True, False, False, "restart switch reissue distrust restart finish"),
        ("old", "old new", True, True, False, "switch reissue distrust restart finish"),
        ("old", "old new", None, None, True, "reissue distrust restart finish"),
        ("new", "new", True, True, True, "restart finish"),
        ("new", "new", None, None, True, "restart finish"),
        ("new", "new", False, True, True, "finish"),
    ],
)
def test_it_resumes_from_what_the_members_answer(issuer, trusted, accepts_old, accepts_new, is_switched, rest):
    facts = interrupted(
        issuer=issuer, trusted=trusted, accepts_old=accepts_old, accepts_new=accepts_new, is_switched=is_switched
    )
    assert phases(facts) == f"begin authorize revoke {rest}"
    assert plan(facts).steps[0].command.argv[4:-1] == (facts.record.stamp, OTHER_KEY.fingerprint)
    with pytest.raises(InvalidInput, match="must be finished"):
        plan(facts, keep_ca=True)


def test_exported_steps_keep_their_preconditions():
    whole = plan(credential_facts())
    assert "cluster replacement-step revoke node2" in to_script(whole, PROFILE)
    for step in whole.steps:
        if not step.node:
            parsed = parse_step(step.command.argv[3:-1], PROFILE)
            assert (parsed.command, parsed.precondition) == (step.command, step.precondition)
    for words in (["begin"], ["revoke"], ["revoke", "node9"], ["finish", "node1"]):
        with pytest.raises(InvalidInput):
            parse_step(words, PROFILE)


def test_it_names_what_stays():
    texts = {line.title: line.text for line in plan(credential_facts()).consequences}
    assert OWN_KEY.fingerprint in texts["These SSH keys are removed"]
    assert "anna@desk (anna@node1" in texts["These SSH keys stay valid"]
    assert {"Other administrators lose access to etcd", "Passwords and tokens are not replaced"} <= texts.keys()


def test_it_never_finishes_without_a_node():
    with pytest.raises(InvalidInput, match="node3"):
        plan(facts_without_node3())
    assert phases(facts_without_node3(), without=("node3",)) == "begin authorize revoke"


@pytest.mark.parametrize(
    ("changes", "choices", "message"),
    [
        ({}, {"revoke": ("SHA256:typo",)}, "No node has"),
        ({}, {"revoke": (OWN_KEY.fingerprint,), "keep": (OWN_KEY.fingerprint,)}, "both removed and kept"),
        ({"stranded_jump_nodes": ("node1",)}, {}, "also a jump host"),
        ({"logins": {"node1": NodeLogins((replace(OWN_KEY, file=""),))}}, {}, "not through an authorized_keys"),
        ({"authority": None, "authority_error": "YAML."}, {}, "YAML"),
    ],
)
def test_refusals(changes, choices, message):
    with pytest.raises(InvalidInput, match=message):
        plan(replace(credential_facts(), **changes), **choices)


def test_the_key_can_be_replaced_when_the_ca_cannot():
    nodes = credential_facts().authority.nodes
    shared = {**nodes, "node2": replace(nodes["node2"], other_uses=("/etc/docker/ca.pem",))}
    for message, facts in {
        "3 of 4": with_authority(member_count=4),
        "has not accepted": with_authority(accepts_old=dict.fromkeys(NAMES)),
        "does not verify": with_authority(old=example_authority("other").certificate),
        "Other programs": with_authority(nodes=shared),
    }.items():
        with pytest.raises(InvalidInput, match=message):
            plan(facts)
        assert plan(facts, keep_ca=True)
    assert "node2:/etc/docker/ca.pem" in plan(with_authority(nodes=shared), ignore_other_uses=True).consequences[0].text


def test_an_unreadable_etcd_is_explained(tmp_path, monkeypatch):
    error = NasError("Unreachable.", hint="Start it.")
    assert describe_authority_error(error, EtcdProfile()) == "Unreachable. Start it."
    file = tmp_path / "ca.crt"
    file.write_bytes(example_authority().certificate)
    monkeypatch.setattr("nasclustergui.subsystems.etcd.certificates.read.wall_time", lambda: float("inf"))
    assert "ca.crt has expired. Renew it" in describe_authority_error(error, EtcdProfile(ca=str(file)))


@pytest.mark.parametrize(("issuer", "is_replaced"), [("example", False), ("successor", True)])
def test_a_workstation_with_the_replaced_ca_is_advised_to_ask_for_a_certificate(
    tmp_path, monkeypatch, issuer, is_replaced
):
    file = tmp_path / "ca.crt"
    file.write_bytes(example_authority("example").certificate)
    served = parse_certificate(example_authority(issuer).issue("node1", ["node1"]).certificate)
    monkeypatch.setattr("nasclustergui.remote.etcd.certs.fetch_served_certificate", lambda _url: served)
    hint = replaced_authority_hint(EtcdProfile(("https://node1:2379",), ca=str(file), cert="client.crt"))
    assert ("certificates add-admin" in hint) is is_replaced
