"""Login prompts and their answers, shared by the dialog and the terminal."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.command import Secret


class PromptKind(StrEnum):
    PASSPHRASE = "passphrase"  # For a private key file.
    PASSWORD = "password"  # For the SSH login.
    SUDO_PASSWORD = "sudo_password"
    ETCD_PASSWORD = "etcd_password"
    CONSUL_TOKEN = "consul_token"
    SERVER_SECRET = "server_secret"
    CA_PASSPHRASE = "ca_passphrase"  # For the key of the cluster's certificate authority.
    ANSWER = "answer"  # A one-time code or another keyboard-interactive challenge.


@dataclass(frozen=True)
class LoginPrompt:
    """A prompt for a secret.

    Attributes:
        subject: What it is for: "admin@10.0.0.1", a key's path, or an etcd user and cluster.
        is_retry: Whether the previous answer was wrong.
        can_remember: Whether the answer may be stored in the system keyring.
        cannot_remember_reason: Why it may not be stored.
    """

    kind: PromptKind
    text: str
    subject: str
    is_retry: bool = False
    can_remember: bool = False
    cannot_remember_reason: str = ""


@dataclass(frozen=True)
class PromptAnswer:
    """What the user typed, and whether to store it in the system keyring."""

    secret: Secret
    remember: bool = False


# Prompts the user and waits for the answer, or returns None if there is none. Must not be called in the GUI thread.
PromptHandler = Callable[[LoginPrompt], PromptAnswer | None]
