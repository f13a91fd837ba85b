"""Storing, prompting for and forgetting secrets, and loading damaged settings."""

import sys
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptKind
from nasclustergui.core.settings import THEMES, Settings, settings_from
from nasclustergui.local.secret_store import (
    SERVICE,
    SecretStore,
    StoreOrPromptCredentials,
    keyring_entry_name,
    system_keyring,
)
from nasclustergui.local.settings_store import load_settings, save_settings


@dataclass
class FakeKeyring:
    """An in-memory keyring. Set `broken` to make it raise like a D-Bus backend."""

    stored: dict[tuple[str, str], str] = field(default_factory=dict)
    broken: Exception | None = None
    call_count: int = 0

    def _use(self) -> None:
        self.call_count += 1
        if self.broken:
            raise self.broken

    def get_password(self, service: str, username: str) -> str | None:
        self._use()
        return self.stored.get((service, username))

    def set_password(self, service: str, username: str, password: str) -> None:
        self._use()
        self.stored[service, username] = password

    def delete_password(self, service: str, username: str) -> None:
        self._use()
        del self.stored[service, username]


@pytest.fixture
def keyring() -> FakeKeyring:
    return FakeKeyring()


@pytest.fixture
def store(keyring: FakeKeyring) -> SecretStore:
    return SecretStore(lambda: keyring)


def revealed(secret: Secret | None) -> str | None:
    return secret.reveal() if secret is not None else None


def test_secret_is_stored_in_memory_or_keyring(store: SecretStore, keyring: FakeKeyring) -> None:
    assert store.get("ssh:a@b") is None
    assert store.put("ssh:a@b", Secret("one"), remember=False)
    assert keyring.stored == {}
    assert store.put("sudo:a@b", Secret("two"), remember=True)
    assert keyring.stored == {(SERVICE, "sudo:a@b"): "two"}
    assert (revealed(store.get("ssh:a@b")), revealed(store.get("sudo:a@b"))) == ("one", "two")
    later = SecretStore(lambda: keyring)
    assert (later.get("ssh:a@b"), revealed(later.get("sudo:a@b"))) == (None, "two")
    assert store.keyring_error == ""
    assert "two" not in repr(store.get("sudo:a@b"))


def test_keyring_lookups_are_cached(store: SecretStore, keyring: FakeKeyring) -> None:
    keyring.stored[SERVICE, "key:/k"] = "pass"
    assert [revealed(store.get("key:/k")) for _time in range(3)] == ["pass"] * 3
    assert keyring.call_count == 1


def test_forget_removes_secret_from_memory_and_keyring(store: SecretStore, keyring: FakeKeyring) -> None:
    store.put("ssh:a@b", Secret("wrong"), remember=True)
    store.forget("ssh:a@b")
    store.forget("ssh:never@stored")
    assert keyring.stored == {}
    assert store.get("ssh:a@b") is None


def test_falls_back_to_memory_without_keyring() -> None:
    store = SecretStore(lambda: None)
    assert not store.put("ssh:a@b", Secret("one"), remember=True)
    assert revealed(store.get("ssh:a@b")) == "one"
    assert "no keyring" in store.keyring_error
    store.forget("ssh:a@b")
    assert store.get("ssh:a@b") is None


def test_failing_keyring_is_not_used_again(store: SecretStore, keyring: FakeKeyring) -> None:
    keyring.broken = RuntimeError("The collection is locked")
    assert store.get("ssh:a@b") is None
    assert "The collection is locked" in store.keyring_error
    assert not store.put("ssh:a@b", Secret("one"), remember=True)
    assert revealed(store.get("ssh:a@b")) == "one"
    store.forget("ssh:a@b")
    assert keyring.call_count == 1


def test_keyring_import_error_is_reported() -> None:
    def fail() -> Any:
        raise ImportError("no dbus")

    assert "no dbus" in SecretStore(fail).keyring_error


@pytest.mark.parametrize(
    ("module", "name", "usable"),
    [
        ("keyring.backends.SecretService", "Keyring", True),
        ("keyring.backends.fail", "Keyring", False),
        ("keyring.backends.null", "Keyring", False),
        ("keyrings.alt.file", "PlaintextKeyring", False),
    ],
)
def test_plain_text_keyrings_are_never_used(
    monkeypatch: pytest.MonkeyPatch, module: str, name: str, usable: bool
) -> None:
    backend = type(name, (), {"__module__": module})()
    for found in (backend, type("ChainerBackend", (), {"backends": [backend]})()):
        fake = ModuleType("keyring")
        fake.get_keyring = lambda found=found: found  # type: ignore[attr-defined]
        monkeypatch.setitem(sys.modules, "keyring", fake)
        assert system_keyring() is (backend if usable else None)


@dataclass
class FakePrompt:
    """A prompt callback that returns `answers` in order."""

    answers: list[PromptAnswer | None]
    questions: list[LoginPrompt] = field(default_factory=list)

    def __call__(self, question: LoginPrompt) -> PromptAnswer | None:
        self.questions.append(question)
        return self.answers.pop(0)


def test_user_is_prompted_once(store: SecretStore, keyring: FakeKeyring) -> None:
    prompt = FakePrompt([PromptAnswer(Secret("pw"), remember=True)])
    credentials = StoreOrPromptCredentials(store, prompt)
    assert [revealed(credentials.password("admin", "node1")) for _time in range(2)] == ["pw", "pw"]
    (question,) = prompt.questions
    assert (question.text, question.subject) == ("Password for admin on node1", "admin@node1")
    assert (question.is_retry, question.can_remember) == (False, True)
    assert keyring.stored == {(SERVICE, "ssh:admin@node1"): "pw"}


def test_prompt_after_wrong_password_is_marked_as_retry(store: SecretStore, keyring: FakeKeyring) -> None:
    prompt = FakePrompt([PromptAnswer(Secret("bad"), remember=True), PromptAnswer(Secret("good"))])
    credentials = StoreOrPromptCredentials(store, prompt)
    credentials.sudo_password("admin", "node1")
    credentials.forget_rejected("sudo_password", "admin", "node1")
    assert keyring.stored == {}
    assert revealed(credentials.sudo_password("admin", "node1")) == "good"
    assert [question.is_retry for question in prompt.questions] == [False, True]


def test_each_secret_kind_has_own_keyring_key(store: SecretStore) -> None:
    for kind, who in (
        (PromptKind.PASSPHRASE, ("/home/a/.ssh/id",)),
        (PromptKind.PASSWORD, ("a", "h")),
        (PromptKind.SUDO_PASSWORD, ("a", "h")),
        (PromptKind.ETCD_PASSWORD, ("root", "lab")),
    ):
        store.put(keyring_entry_name(kind, *who), Secret(kind), remember=False)
    credentials = StoreOrPromptCredentials(store)
    assert revealed(credentials.passphrase("/home/a/.ssh/id")) == "passphrase"
    assert revealed(credentials.password("a", "h")) == "password"
    assert revealed(credentials.sudo_password("a", "h")) == "sudo_password"
    assert revealed(credentials.etcd_password("root", "lab")) == "etcd_password"


def test_returns_none_without_prompt_or_answer(store: SecretStore) -> None:
    assert StoreOrPromptCredentials(store).password("a", "b") is None
    assert StoreOrPromptCredentials(store).answer("a", "b", "Code:") is None
    prompt = FakePrompt([None, None])
    assert StoreOrPromptCredentials(store, prompt).password("a", "b") is None
    assert StoreOrPromptCredentials(store, prompt).answer("a", "b", "Code:") is None


def test_one_time_codes_are_never_stored(store: SecretStore, keyring: FakeKeyring) -> None:
    prompt = FakePrompt([PromptAnswer(Secret("123"), remember=True), PromptAnswer(Secret("456"), remember=True)])
    credentials = StoreOrPromptCredentials(store, prompt)
    assert [revealed(credentials.answer("a", "h", "Code:\x1b[2J")) for _time in range(2)] == ["123", "456"]
    assert keyring.stored == {}
    assert prompt.questions[0].text == "h asks a: Code:[2J"


def test_settings_round_trip(tmp_path: Path) -> None:
    path = tmp_path / "new" / "settings.toml"
    assert load_settings(path) == (Settings(), None)
    chosen = Settings(
        theme="dark",
        text_scale=120,
        language="de",
        reduce_motion=True,
        poll_seconds=10,
        last_cluster='/x/"y".toml',
        geometry="AbC=",
    )
    save_settings(chosen, path)
    assert load_settings(path) == (chosen, None)
    save_settings(Settings(), path)
    assert path.read_text().strip() == ""


def test_damaged_settings_fall_back_to_defaults(tmp_path: Path) -> None:
    path = tmp_path / "settings.toml"
    path.write_bytes(b"\xff")
    settings, problem = load_settings(path)
    assert settings == Settings()
    assert "not encoded in UTF-8" in str(problem)
    path.write_text('theme = "pink"\ntext_scale = 9000\npoll_seconds = true\nunknown = 1\nlanguage = "de"')
    assert load_settings(path) == (Settings(text_scale=200, language="de"), None)


def test_unwritable_settings_file_is_reported(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    with pytest.raises(InvalidInput, match="cannot be written"):
        save_settings(Settings(theme="dark"), tmp_path / "file" / "settings.toml")


@given(
    st.dictionaries(
        st.sampled_from(["theme", "text_scale", "language", "poll_seconds", "geometry", "x"]),
        st.none() | st.booleans() | st.integers() | st.floats() | st.text() | st.lists(st.integers()),
    )
)
def test_any_input_yields_valid_settings(data: dict[str, Any]) -> None:
    settings = settings_from(data)
    assert settings.theme in THEMES
    assert 90 <= settings.text_scale <= 200
    assert 1 <= settings.poll_seconds <= 300
