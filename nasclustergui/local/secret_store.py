"""Stores passwords and passphrases in the system keyring if there is one, otherwise in memory, but never in a file.

The keyring may open its own dialog and block, so never call this module from the GUI thread.
"""

import threading
from collections.abc import Callable
from typing import TYPE_CHECKING

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.prompts import LoginPrompt, PromptAnswer, PromptHandler, PromptKind
from nasclustergui.local.credentials import Credentials

if TYPE_CHECKING:
    from keyring.backend import KeyringBackend

SERVICE = "nasclustergui"


def system_keyring() -> KeyringBackend | None:
    """Return the system keyring, or None if there is none or it would store plain text."""
    import keyring  # Slow to import, and only needed for passwords.

    backend = keyring.get_keyring()
    for candidate in getattr(backend, "backends", [backend]):
        kind = type(candidate)
        is_real = kind.__module__ not in ("keyring.backends.fail", "keyring.backends.null")
        if is_real and "Plaintext" not in kind.__name__:
            return candidate  # type: ignore[no-any-return]
    return None


class SecretStore:
    """Secrets by key, such as "ssh:admin@10.0.0.1", kept for the session and optionally in the keyring.

    Thread-safe. `load_keyring` is called on first use to find the keyring.
    """

    def __init__(self, load_keyring: Callable[[], KeyringBackend | None] = system_keyring) -> None:
        self._load = load_keyring
        self._cache: dict[str, Secret] = {}
        self._lock = threading.RLock()
        self._keyring: KeyringBackend | None = None
        self._loaded = False
        self._keyring_error = ""

    @property
    def keyring_error(self) -> str:
        """A sentence on why secrets cannot be stored permanently, or "" if the keyring works."""
        with self._lock:
            self._find_keyring()
            return self._keyring_error

    def get(self, key: str) -> Secret | None:
        with self._lock:
            if key not in self._cache:
                text = self._call_keyring(lambda keyring: keyring.get_password(SERVICE, key))
                if text is None:
                    return None
                self._cache[key] = Secret(text)
            return self._cache[key]

    def put(self, key: str, secret: Secret, *, remember: bool) -> bool:
        """Store a secret for the session and, with `remember`, in the keyring.

        Return False if that failed; see `keyring_error`.
        """
        with self._lock:
            self._cache[key] = secret
            if remember:
                self._call_keyring(lambda keyring: keyring.set_password(SERVICE, key, secret.reveal()))
            return not remember or self._keyring is not None

    def forget(self, key: str) -> None:
        """Remove a secret from memory and from the keyring."""
        with self._lock:
            self._cache.pop(key, None)
            if self._call_keyring(lambda keyring: keyring.get_password(SERVICE, key)) is not None:
                self._call_keyring(lambda keyring: keyring.delete_password(SERVICE, key))

    def _call_keyring[T](self, operation: Callable[[KeyringBackend], T]) -> T | None:
        """Call the keyring and return the result, or None if there is no keyring or it fails."""
        keyring = self._find_keyring()
        try:
            return None if keyring is None else operation(keyring)
        except Exception as error:  # Backends raise many different types: D-Bus, Win32, Keychain …
            self._disable_keyring(error)
            return None

    def _find_keyring(self) -> KeyringBackend | None:
        if not self._loaded:
            self._loaded = True
            try:
                self._keyring = self._load()
            except Exception as error:
                self._disable_keyring(error)
            if self._keyring is None and not self._keyring_error:
                self._keyring_error = _(
                    "This system has no keyring. Passwords are kept only until the application exits."
                )
        return self._keyring

    def _disable_keyring(self, error: Exception) -> None:
        """Stop using the keyring, which would otherwise fail or prompt every time."""
        self._keyring = None
        self._keyring_error = _(
            "The system keyring is unavailable ({reason}). Passwords are kept only until the application exits."
        ).format(reason=str(error) or type(error).__name__)


class StoreOrPromptCredentials(Credentials):
    """Provides login secrets from the store, or else by prompting the user with `ask`."""

    def __init__(self, store: SecretStore, ask: PromptHandler | None = None) -> None:
        self.store = store
        self._ask = ask
        self._rejected: set[str] = set()

    def passphrase(self, key_path: str) -> Secret | None:
        text = _("Passphrase for the key {path}").format(path=key_path)
        return self._get_or_prompt(PromptKind.PASSPHRASE, (key_path,), text)

    def ca_passphrase(self, key_path: str) -> Secret | None:
        return self._get_or_prompt(PromptKind.CA_PASSPHRASE, (key_path,), _("Passphrase of the CA key"))

    def new_ca_passphrase(self, key_path: str, min_length: int) -> Secret | None:
        """Prompt until the same passphrase was typed twice, since a typing error would make the key useless."""
        kind = PromptKind.CA_PASSPHRASE
        request = _("Choose a passphrase of at least {n} characters for the CA key").format(n=min_length)
        text = request
        while first := self._prompt(kind, (key_path,), text):
            if len(first.secret.reveal()) < min_length:
                text = f"{_('The passphrase is too short.')} {request}"
                continue
            second = self._prompt(kind, (key_path,), _("Repeat the passphrase"))
            if second is None:
                break
            if first.secret.reveal() == second.secret.reveal():
                self.store.put(
                    keyring_entry_name(kind, key_path), first.secret, remember=first.remember or second.remember
                )
                return first.secret
            text = f"{_('The passphrases do not match.')} {request}"
        return None

    def password(self, user: str, host: str) -> Secret | None:
        text = _("Password for {user} on {host}").format(user=user, host=host)
        return self._get_or_prompt(PromptKind.PASSWORD, (user, host), text)

    def sudo_password(self, user: str, host: str) -> Secret | None:
        text = _("sudo password for {user} on {host}").format(user=user, host=host)
        return self._get_or_prompt(PromptKind.SUDO_PASSWORD, (user, host), text)

    def etcd_password(self, user: str, cluster: str) -> Secret | None:
        text = _("Password for etcd user {user} in {cluster}").format(user=user, cluster=cluster)
        return self._get_or_prompt(PromptKind.ETCD_PASSWORD, (user, cluster), text)

    def server_secret(self, user: str, url: str, cluster: str) -> Secret | None:
        text = _("Password for {user} on {host}") if user else _("Token for {host}")
        return self._get_or_prompt(PromptKind.SERVER_SECRET, (user, url, cluster), text.format(user=user, host=url))

    def consul_token(self, cluster: str) -> Secret | None:
        return self._get_or_prompt(PromptKind.CONSUL_TOKEN, (cluster,), _consul_token_text(cluster))

    def replace_consul_token(self, cluster: str, verify: Callable[[Secret], object]) -> Secret | None:
        answer = self._prompt(PromptKind.CONSUL_TOKEN, (cluster,), _consul_token_text(cluster))
        if answer is None:
            return None
        verify(answer.secret)
        self.store.put(keyring_entry_name(PromptKind.CONSUL_TOKEN, cluster), answer.secret, remember=answer.remember)
        return answer.secret

    def answer(self, user: str, host: str, prompt: str) -> Secret | None:
        """Prompt for the answer to a server's challenge. It is never stored."""
        if self._ask is None:
            return None
        printable = "".join(char for char in prompt if char.isprintable())
        text = _("{host} asks {user}: {prompt}").format(host=host, user=user, prompt=printable)
        answer = self._ask(LoginPrompt(PromptKind.ANSWER, text, f"{user}@{host}"))
        return answer.secret if answer else None

    def forget_rejected(self, kind: str, *identity: str) -> None:
        """Forget a rejected secret. `kind` is the name of the method that provided it, and `identity` its arguments."""
        key = keyring_entry_name(PromptKind(kind), *identity)
        self._rejected.add(key)
        self.store.forget(key)

    def _get_or_prompt(self, kind: PromptKind, identity: tuple[str, ...], text: str) -> Secret | None:
        key = keyring_entry_name(kind, *identity)
        stored = self.store.get(key)
        if stored is not None:
            return stored
        answer = self._prompt(kind, identity, text)
        if answer is None:
            return None
        self.store.put(key, answer.secret, remember=answer.remember)
        return answer.secret

    def _prompt(self, kind: PromptKind, identity: tuple[str, ...], text: str) -> PromptAnswer | None:
        if self._ask is None:
            return None
        problem = self.store.keyring_error
        question = LoginPrompt(
            kind=kind,
            text=text,
            subject="@".join(identity),
            is_retry=keyring_entry_name(kind, *identity) in self._rejected,
            can_remember=not problem,
            cannot_remember_reason=problem,
        )
        return self._ask(question)


def _consul_token_text(cluster: str) -> str:
    return _("Consul ACL token for {cluster}").format(cluster=cluster)


def keyring_entry_name(kind: PromptKind, *identity: str) -> str:
    """Return the keyring entry's name, such as "key:/path", "ca:/path", "ssh:user@host" or "etcd:user@cluster"."""
    prefix = {
        PromptKind.PASSPHRASE: "key",
        PromptKind.PASSWORD: "ssh",
        PromptKind.SUDO_PASSWORD: "sudo",
        PromptKind.ETCD_PASSWORD: "etcd",
        PromptKind.CONSUL_TOKEN: "consul",
        PromptKind.SERVER_SECRET: "http",
        PromptKind.CA_PASSPHRASE: "ca",
        PromptKind.ANSWER: "answer",
    }[kind]
    return f"{prefix}:{'@'.join(identity)}"
