"""Keep webhook URLs secret, because their user, path or query usually acts as a password.

Such a URL is stored only on the node that runs Alertmanager. Everywhere else it is replaced by a reference that shows
the host and ends with the name of the file on that node: https://hooks.example.org/***#3f2a9c01.
"""

from __future__ import annotations

import re
from hashlib import sha256

from nasclustergui.core.command import Secret
from nasclustergui.subsystems.monitoring.model import Receivers

LEGACY_ORIGIN = "stored"  # The origin of URLs that earlier releases wrote to etcd
_URL_PATTERN = re.compile(r"(?P<scheme>\w+://)?(?P<login>[^/?#]*@)?(?P<host>[^/?#]*)(?P<rest>.*)", re.DOTALL)
_REFERENCE_PATTERN = re.compile(r"https?://[^/]*/\*\*\*#([0-9a-f]{8})")


class PendingWebhook(str):
    """A reference whose URL has yet to be stored on the node.

    It is printed, compared and serialized as the reference.
    """

    url: Secret


def file_name(hook: str) -> str:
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


def conceal_urls(receivers: Receivers, origin: str = LEGACY_ORIGIN) -> Receivers:
    """Replace each secret URL with a `PendingWebhook`.

    File names are hashed from the text `origin`, such as the time of the change, and never from the secret.
    """
    hooks = tuple(_reference(hook, f"{origin} {index}") for index, hook in enumerate(receivers.webhooks))
    return receivers._replace(webhooks=hooks)


def _reference(hook: str, seed: str) -> str:
    if file_name(hook):
        return hook
    masked = mask_url(hook)
    if masked == hook:
        return masked
    reference = PendingWebhook(f"{masked}#{sha256(seed.encode()).hexdigest()[:8]}")
    reference.url = Secret(hook)
    return reference


def pending_webhooks(receivers: Receivers) -> list[PendingWebhook]:
    """Return the webhooks whose URL has not been moved to the node yet."""
    return [hook for hook in conceal_urls(receivers).webhooks if isinstance(hook, PendingWebhook)]
