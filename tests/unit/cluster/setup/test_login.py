"""Sharing one password between new machines, and choosing the key to install on them."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.setup.login import SetupCredentials
from nasclustergui.cluster.setup.login_keys import prepare_ssh_key_steps
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import SshDefaults
from nasclustergui.core.script import to_script
from nasclustergui.remote.ssh.user_keys import create_key
from nasclustergui.session.session import Session
from tests.support.setup_surveys import DESCRIPTION

FIRST = Secret("first password")
SECOND = Secret("second password")


def answering(*answers: Secret | None) -> SetupCredentials:
    credentials = SetupCredentials(Mock(password=Mock(side_effect=answers)))
    credentials.machine_hosts = {"a", "b"}
    return credentials


def test_password_is_shared_with_machines_and_sudo_but_not_with_jump_hosts() -> None:
    credentials = answering(FIRST, SECOND)
    assert credentials.password("admin", "a") is FIRST
    assert credentials.password("admin", "jump") is SECOND
    assert credentials.password("admin", "b") is FIRST
    assert credentials.sudo_password("admin", "b") is FIRST


def test_rejected_password_is_replaced_only_where_it_was_rejected() -> None:
    credentials = answering(FIRST, SECOND)
    credentials.password("admin", "a")
    credentials.password("admin", "b")
    credentials.forget_rejected("password", "admin", "b")
    assert credentials.password("admin", "b") is SECOND
    assert credentials.password("admin", "a") is FIRST


def test_dismissed_prompt_is_not_repeated_for_each_machine() -> None:
    credentials = answering(None, FIRST)
    assert [credentials.password("admin", host) for host in "ab"] == [None, None]
    credentials.forget_dismissed()
    assert credentials.password("admin", "b") is FIRST


@pytest.mark.parametrize("has_key", [False, True])
def test_key_steps_are_exportable_and_create_a_key_only_if_there_is_none(has_key: bool) -> None:
    key = Path.home() / ".ssh" / "id_ed25519"
    if has_key:
        create_key(key)
    profile = replace(DESCRIPTION.ssh_only_profile, ssh=SshDefaults(user="admin", port=2222, config=""))
    credentials = SetupCredentials()
    credentials.password_logins.add(("admin", "192.0.2.2"))
    with closing(Session(profile)) as session:
        script = to_script(Plan("Keys", profile.name, prepare_ssh_key_steps(session, credentials)), profile)
    assert script.count("ssh-copy-id") == 1
    assert "-p 2222 admin@192.0.2.2" in script
    assert ("ssh-keygen" in script) != has_key
    assert key.exists() == has_key


def test_existing_key_is_never_replaced(tmp_path: Path) -> None:
    (tmp_path / "key").write_text("mine")
    with pytest.raises(InvalidInput, match="already exists"):
        create_key(tmp_path / "key")
    assert (tmp_path / "key").read_text() == "mine"
