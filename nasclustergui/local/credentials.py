"""The source of login secrets, and an in-memory cache for them."""

import threading
from collections.abc import Callable

from nasclustergui.core.command import Secret


class Credentials:
    """Provides login secrets from the keyring or a dialog. A method returns None if the user gives no answer.

    Methods are called from worker threads, one at a time, and each question is asked once unless its answer is
    rejected. Jump hosts ask with their own user and host. This base class has no secrets, so only the SSH agent and
    keys without a passphrase work.
    """

    def passphrase(self, key_path: str) -> Secret | None:
        """Return the passphrase of a private key file."""
        return None

    def ca_passphrase(self, key_path: str) -> Secret | None:
        """Return the passphrase of a certificate authority's key."""
        return None

    def new_ca_passphrase(self, key_path: str, min_length: int) -> Secret | None:
        """Return the passphrase with which a certificate authority's key is to be encrypted."""
        return None

    def password(self, user: str, host: str) -> Secret | None:
        return None

    def sudo_password(self, user: str, host: str) -> Secret | None:
        return None

    def server_secret(self, user: str, url: str, cluster: str) -> Secret | None:
        """Return the password for an HTTP server, or its token if `user` is empty."""
        return None

    def consul_token(self, cluster: str) -> Secret | None:
        return None

    def replace_consul_token(self, cluster: str, verify: Callable[[Secret], object]) -> Secret | None:
        """Ask for another token, and keep it unless `verify` raises."""
        return None

    def answer(self, user: str, host: str, prompt: str) -> Secret | None:
        """Answer another prompt from the server, such as for a one-time code."""
        return None

    def forget_rejected(self, kind: str, *subject: str) -> None:
        """Forget a rejected secret. `kind` is the name of the method that provided it, and `subject` its arguments."""


class CredentialCache:
    """Serializes prompts and caches their answers in memory."""

    def __init__(self, credentials: Credentials) -> None:
        self._credentials = credentials
        self._cache: dict[tuple[str, ...], Secret | None] = {}
        self._prompt_lock = threading.Lock()

    def get_or_prompt(self, kind: str, *subject: str) -> Secret | None:
        """Return a cached secret or ask for it.

        `kind` is the name of a `Credentials` method, and `subject` its arguments.
        """
        with self._prompt_lock:
            if (kind, *subject) not in self._cache:
                self._cache[kind, *subject] = getattr(self._credentials, kind)(*subject)
            return self._cache[kind, *subject]

    def prompt_uncached(self, user: str, host: str, prompt: str) -> Secret | None:
        """Answer a prompt from the server without caching the answer."""
        with self._prompt_lock:
            return self._credentials.answer(user, host, prompt)

    def forget_rejected(self, kind: str, *subject: str) -> None:
        """Forget a rejected secret."""
        self._cache.pop((kind, *subject), None)
        self._credentials.forget_rejected(kind, *subject)

    def reset_dismissed_prompts(self) -> None:
        """Allow prompts that the user dismissed to be shown again."""
        for question in [q for q, answer in self._cache.items() if answer is None]:
            self._cache.pop(question, None)
