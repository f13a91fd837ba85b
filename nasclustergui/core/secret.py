"""Passwords and passphrases that were typed or read from the keyring."""

import re
import shlex
from weakref import WeakValueDictionary

_MIN_SUBSTRING_LENGTH = 4  # Shorter secrets are only masked as whole words.


class Secret(str):
    """A string that prints as *** everywhere. Use `reveal()` only to transmit it."""

    __slots__ = ("__weakref__",)

    def __new__(cls, text: str = "") -> Secret:
        secret = super().__new__(cls, str.__str__(text))
        if secret:  # Empty defaults live forever, and would keep `hide_secrets` busy.
            _live_secrets[id(secret)] = secret
        return secret

    def __repr__(self) -> str:
        return "***"

    def __str__(self) -> str:
        return "***"

    def __format__(self, spec: str) -> str:
        return format("***", spec)

    def reveal(self) -> str:
        """Return the plain text. Only the I/O layer may call this."""
        return str.__str__(self)

    def quoted(self, prefix: str = "") -> Secret:
        """Return the secret shell-quoted and with an optional prefix such as "PASSWORD=", still as a Secret."""
        return Secret(prefix + shlex.quote(str.__str__(self)))


# Keyed by id, because equal secrets have different lifetimes.
_live_secrets: WeakValueDictionary[int, Secret] = WeakValueDictionary()


def secrets_held() -> bool:
    """Return whether any Secret currently exists."""
    return bool(_live_secrets)


def hide_secrets(text: str) -> str:
    """Replace every secret that is still in memory with *** in external text, such as a library's exception."""
    if not _live_secrets:
        return text
    alive = (ref() for ref in _live_secrets.valuerefs())
    known = {secret.reveal() for secret in alive if secret is not None}
    for plain in sorted(filter(str.strip, known), key=len, reverse=True):
        for form in {plain, repr(plain)[1:-1], shlex.quote(plain)}:
            if len(form) < _MIN_SUBSTRING_LENGTH:  # Avoid masking parts of other words.
                text = re.sub(rf"(?<!\w){re.escape(form)}(?!\w)", "***", text)
            else:
                text = text.replace(form, "***")
    return text
