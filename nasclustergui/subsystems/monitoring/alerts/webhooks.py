"""Keep webhook URLs secret, because their user, path or query usually acts as a password.

Such a URL is stored only on the node that runs Alertmanager. Everywhere else it is replaced by a reference that shows
the host and ends with the name of the file on that node: https://hooks.example.org/***#3f2a9c01.
Tokens are stored and referred to in the same way.
"""

import re
from collections.abc import Iterable
from hashlib import sha256

from nasclustergui.core.command import Secret
from nasclustergui.subsystems.monitoring.model import NamedReceiver, Receivers

LEGACY_ORIGIN = "stored"  # The origin of URLs that earlier releases wrote to etcd
_URL_PATTERN = re.compile(r"(?P<scheme>\w+://)?(?P<login>[^/?#]*@)?(?P<host>[^/?#]*)(?P<rest>.*)", re.DOTALL)
_REFERENCE_PATTERN = re.compile(r"https?://[^/]*/\*\*\*#([0-9a-f]{8})")


class SecretRefWithValue(str):
    """A reference whose URL has yet to be stored on the node.

    It is printed, compared and serialized as the reference.
    """

    url: Secret


def secret_file_name(hook: str) -> str:
    """Return the name of the file that a reference stands for, or "" for a plain URL."""
    match = _REFERENCE_PATTERN.fullmatch(hook)
    return match[1] if match else ""


def mask_url(url: str) -> str:
    """Return the URL without anything that may be secret. It need not be valid."""
    parts = _URL_PATTERN.fullmatch(url)
    assert parts is not None
    if not parts["login"] and parts["rest"] in ("", "/"):
        return parts.string[:]  # the slice is a plain str, even if `url` is of a subclass
    host = "" if "@" in parts["rest"] and not re.fullmatch(r"(\[.*\]|[^:]*)(:\d+)?", parts["host"]) else parts["host"]
    return f"{parts['scheme'] or ''}{host}/***"


def is_valid_url(url: str) -> bool:
    """Return whether the text is an HTTP(S) URL on a single line."""
    return re.fullmatch(r"https?://[^\s/?#]\S*", url) is not None and url.isprintable()


def with_secret_references(receivers: Receivers, file_name_seed: str = LEGACY_ORIGIN) -> Receivers:
    """Replace each secret URL with an `SecretRefWithValue`.

    File names are hashed from `file_name_seed`, such as the time of the change, and never from the secret.
    """
    hooks = tuple(url_to_reference(hook, f"{file_name_seed} {index}") for index, hook in enumerate(receivers.webhooks))
    return receivers._replace(webhooks=hooks)


def url_to_reference(hook: str, seed: str) -> str:
    """Return a reference for a secret URL. `seed` determines the name of its file."""
    if secret_file_name(hook):
        return hook
    masked = mask_url(hook)
    if masked == hook:
        return masked
    return _pending_reference(masked, hook, seed)


def token_to_reference(token: str, url: str, seed: str) -> str:
    """Return a reference for the token that is sent to this URL, or "" if there is no token."""
    if not token or secret_file_name(token):
        return token
    return _pending_reference(mask_url(url + "/token"), token, seed)


def _pending_reference(masked_url: str, secret: str, seed: str) -> SecretRefWithValue:
    reference = SecretRefWithValue(f"{masked_url}#{sha256(seed.encode()).hexdigest()[:8]}")
    reference.url = Secret(secret)
    return reference


def secret_references(receivers: Iterable[NamedReceiver]) -> list[str]:
    """Return the references to the secrets of these receivers."""
    return [value for receiver in receivers for value in (receiver.url, receiver.token) if secret_file_name(value)]


def secret_file_names(receivers: Receivers) -> set[str]:
    """Return the names of the files that hold the receivers' secrets."""
    return set(map(secret_file_name, secret_references(with_secret_references(receivers).destinations)))


def unstored_secret_refs(receivers: Receivers) -> list[SecretRefWithValue]:
    """Return the references whose secret has not been moved to the node yet."""
    return [
        item
        for item in secret_references(with_secret_references(receivers).destinations)
        if isinstance(item, SecretRefWithValue)
    ]
