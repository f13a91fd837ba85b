"""Which SSH keys a new node gets from the others, and which it must not get."""

import subprocess
from dataclasses import replace

import pytest

from nasclustergui.cluster.administrators.drift import key_drifts
from nasclustergui.cluster.administrators.keys import admit_administrators, plan_authorize_key
from nasclustergui.cluster.credentials.authorized_keys import (
    authorization_command,
    is_authorized_command,
    parse_logins,
    parse_public_key,
    record_revocation_command,
)
from nasclustergui.cluster.credentials.model import REVOKED_KEYS_FILE
from nasclustergui.cluster.rebuild.plans import plan_rebuild
from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from tests.support.administrators import host_key, key_facts, user_key
from tests.support.platforms import needs_linux
from tests.support.rebuild_facts import REBUILD, rebuild_facts

OWN = user_key("own")
ANNA = user_key("anna", options='from="192.0.2.0/24"')


def added_lines(facts, node="new"):
    return [step.command.argv[-1] for step in admit_administrators(facts, [node]).steps]


def test_new_node_gets_the_key_with_its_restrictions_and_the_plan_names_it():
    facts = key_facts(a=(OWN, ANNA), b=(OWN, ANNA), c=(OWN,), new=())
    assert added_lines(facts) == [f'from="192.0.2.0/24" {host_key("anna")} anna']
    (warning,) = admit_administrators(facts, ["new"]).consequences
    assert warning.severity is Severity.WARN
    assert ANNA.fingerprint in warning.text


def test_key_of_a_single_node_is_named_but_not_copied():
    admission = admit_administrators(key_facts(a=(ANNA, ANNA), b=(), new=()), ["new"])
    assert not admission.steps
    assert ANNA.fingerprint in admission.consequences[0].text


def test_one_node_cannot_lift_the_restrictions_of_a_key():
    facts = key_facts(a=(replace(ANNA, options=""),), b=(ANNA,), c=(ANNA,), new=())
    assert [line.partition(" ")[0] for line in added_lines(facts)] == [ANNA.options]


@pytest.mark.parametrize(
    "key",
    [
        user_key("anna", user="anna"),
        user_key("anna", file="/root/.ssh/authorized_keys2"),
        user_key("backup", options='no-pty,command="rrsync /srv"'),
        user_key("ca", options="cert-authority"),
    ],
    ids=["other-account", "file-that-sshd-ignores", "forced-command", "ssh-ca"],
)
def test_other_keys_are_not_copied(key):
    assert not added_lines(key_facts(a=(key,), b=(key,), new=()))


def test_revoked_key_does_not_come_back_from_nodes_that_missed_the_revocation():
    facts = replace(key_facts(a=(ANNA,), b=(ANNA,), new=()), revoked=frozenset({ANNA.fingerprint}))
    assert not added_lines(facts)
    assert [(drift.node, drift.desired_value) for drift in key_drifts(facts)] == [("a", "revoked"), ("b", "revoked")]
    with pytest.raises(InvalidInput, match="was revoked"):
        plan_authorize_key(facts, ANNA, ["new"], "office")


def test_drift_repairs_a_node_that_an_earlier_release_has_rebuilt():
    (drift,) = key_drifts(key_facts(a=(OWN, ANNA), b=(OWN, ANNA), c=(OWN,)))
    assert [step.node for step in drift.enforce_plan_factory("office").steps] == ["c"]


def test_rebuild_is_not_complete_without_the_keys():
    complete = rebuild_facts(REBUILD)
    node = complete.target.machine.name
    admission = admit_administrators(key_facts(a=(ANNA,), **{node: ()}), [node])
    with pytest.raises(AlreadyInEffect):
        plan_rebuild(complete)
    assert admission.steps[0] in plan_rebuild(replace(complete, administrator_keys=admission)).steps


def test_comment_of_a_key_cannot_activate_a_file():
    lines = ["@revoked SHA256:x", "@file root:root:/a", "@active /a", f"@line {host_key('anna')} c\r@active /b", "@end"]
    logins = parse_logins("a", Result(0, "\n".join(lines)))
    assert (logins.active_files, logins.revoked) == ({"/a"}, {"SHA256:x"})


@pytest.mark.parametrize("text", ["", "-----BEGIN OPENSSH PRIVATE KEY-----", f"{host_key('a')}\n{host_key('b')}"])
def test_file_without_exactly_one_public_key_is_refused(text):
    assert parse_public_key(text) is None


@pytest.mark.parametrize("has_other_key", [False, True])
@needs_linux("the tools of a node")
def test_key_is_appended_as_a_line_of_its_own(tmp_path, has_other_key):
    file = tmp_path / ".ssh" / "authorized_keys"
    file.parent.mkdir()
    file.write_text("# no newline")
    like = replace(OWN, file=str(file)) if has_other_key else None

    def succeeds(command):
        return subprocess.run(command.argv, env={"HOME": str(tmp_path)}, input=b"", check=False).returncode == 0

    assert not succeeds(is_authorized_command(ANNA, in_file_of=like))
    assert succeeds(authorization_command(ANNA, in_file_of=like))
    assert succeeds(is_authorized_command(ANNA, in_file_of=like))
    assert file.read_text() == f"# no newline\n{ANNA.options} {host_key('anna')} anna\n"


@needs_linux("the tools of a node")
def test_revocations_add_up(tmp_path):
    file = tmp_path / "nascluster" / "revoked"
    for fingerprints in (["SHA256:b"], ["SHA256:b", "SHA256:a"]):
        argv = [
            str(file) if word == REVOKED_KEYS_FILE else word for word in record_revocation_command(fingerprints).argv
        ]
        subprocess.run(argv, input=b"", check=True)
    assert file.read_text() == "SHA256:a\nSHA256:b\n"
