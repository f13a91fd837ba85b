"""Checks for a new version in a signed manifest at the URL that the package was built with. Installs nothing.

The manifest is the JSON object {"signed": TEXT, "signature": BASE64}, signed with Ed25519. TEXT is itself JSON; see
`Release`. `packaging/manifest.py` writes it.
"""

import json
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from nasclustergui import __version__
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, language
from nasclustergui.core.resources import bundled_path
from nasclustergui.local.files import DEFAULT_MAX_FILE_BYTES, read_limited, write_private
from nasclustergui.local.toml_files import read_toml

MAX_MANIFEST_BYTES = 64 * 1024
REQUEST_TIMEOUT = 10.0  # In seconds.
DAY = 86_400.0
PRODUCT = "nasclustergui"
_VERSION_PATTERN = re.compile(r"\d{1,6}(\.\d{1,6}){1,3}")


class UpdateCheckFailed(NasError):
    """The manifest is unavailable or cannot be trusted."""


@dataclass(frozen=True)
class UpdateChannel:
    """The update source, set by the packager in `resources/updates.toml`.

    `key` is the 32-byte public key in Base64.
    """

    address: str
    key: str

    @property
    def host(self) -> str:
        return self.address.partition("://")[2].partition("/")[0]


@dataclass(frozen=True)
class Release:
    """A signed release announcement.

    Attributes:
        notes: One or two sentences on what is new.
        address: The URL of the download page.
        issued_at: The Unix time of signing. A manifest older than one seen before is rejected.
        expires_at: The Unix time after which it is rejected.
    """

    version: str
    notes: str
    address: str
    issued_at: float
    expires_at: float

    @property
    def is_newer(self) -> bool:
        return _version_tuple(self.version) > _version_tuple(__version__)


def update_channel() -> UpdateChannel | None:
    """Return the update channel, or None if the package was built without one."""
    file = bundled_path("updates.toml")
    if not file.is_file():
        return None
    data = read_toml(file)
    return UpdateChannel(str(data["address"]), str(data["key"]))


class UpdateChecker:
    """Fetches and verifies the manifest, and remembers the newest one it accepted. Use it in a worker thread."""

    def __init__(self, channel: UpdateChannel, state_file: Path, now: Callable[[], float] = time.time) -> None:
        self.channel = channel
        self._state_file = state_file
        self._now = now

    def is_due(self) -> bool:
        """Return whether the last check was at least a day ago."""
        return not 0 <= self._now() - self._load_state().get("looked", 0.0) < DAY

    def check(self) -> Release:
        """Return the latest release.

        Raises UpdateCheckFailed if the manifest is unavailable, malformed, too large, forged, outdated or expired.
        """
        state = self._load_state()
        self._save_state({**state, "looked": self._now()})
        release = verify_manifest(_fetch(self.channel.address), self.channel.key)
        if release.issued_at < state.get("issued", 0.0) or release.expires_at < self._now():
            raise UpdateCheckFailed(_("The update information is out of date."))
        self._save_state({"looked": self._now(), "issued": release.issued_at})
        return release

    def _load_state(self) -> dict[str, float]:
        """Return the Unix times of the last check ("looked") and of the newest accepted manifest ("issued")."""
        try:
            data = json.loads(read_limited(self._state_file, DEFAULT_MAX_FILE_BYTES))
            return {key: float(data[key]) for key in ("looked", "issued") if key in data}
        except OSError, ValueError, TypeError, RecursionError:
            return {}

    def _save_state(self, state: Mapping[str, float]) -> None:
        try:
            write_private(self._state_file, json.dumps(state))
        except OSError as error:  # Without this record, an old manifest could be replayed.
            raise UpdateCheckFailed(_("The update check cannot save its state."), details=repr(error)) from error


def verify_manifest(response: bytes, key: str) -> Release:
    """Verify the manifest's signature and return its release. Raises UpdateCheckFailed."""
    import base64

    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

    try:
        manifest = json.loads(response)
        text = manifest["signed"].encode()
        signature = base64.b64decode(manifest["signature"], validate=True)
        Ed25519PublicKey.from_public_bytes(base64.b64decode(key)).verify(signature, text)
        return _parse_release(json.loads(text))
    except InvalidSignature as error:
        raise UpdateCheckFailed(_("The update information has an invalid signature and was ignored.")) from error
    except (ValueError, TypeError, KeyError, AttributeError, RecursionError) as error:
        raise UpdateCheckFailed(_("The update information could not be parsed."), details=repr(error)) from error


def _parse_release(data: Mapping[str, Any]) -> Release:
    """Parse the signed data. Raises ValueError, TypeError or KeyError if it is invalid."""
    version = str(data["version"])
    address = str(data["address"])
    notes = data["notes"]
    if data["product"] != PRODUCT or not _VERSION_PATTERN.fullmatch(version) or not address.startswith("https://"):
        raise ValueError(version)
    localized_notes = notes.get(language(), notes["en"])
    issued, expires = (datetime.fromisoformat(data[key]).timestamp() for key in ("issued", "expires"))
    return Release(version=version, notes=str(localized_notes), address=address, issued_at=issued, expires_at=expires)


def _version_tuple(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", version))


def _fetch(address: str) -> bytes:
    from http.client import HTTPException
    from urllib.error import HTTPError, URLError
    from urllib.request import Request, urlopen

    from nasclustergui.local.system_trust import system_tls_context

    if not address.startswith(("https://", "http://")):
        raise UpdateCheckFailed(_("The update URL is invalid: {address}").format(address=address))
    try:
        request = Request(address, headers={"User-Agent": PRODUCT})  # The version is not disclosed.
        with urlopen(request, timeout=REQUEST_TIMEOUT, context=system_tls_context()) as response:
            data: bytes = response.read(MAX_MANIFEST_BYTES + 1)
    except (OSError, ValueError, HTTPException) as error:
        if isinstance(error, HTTPError):
            error.close()  # It holds the response.
        reason = error.reason if isinstance(error, URLError) else error
        raise UpdateCheckFailed(_("Could not check for updates: {reason}").format(reason=reason)) from error
    if len(data) > MAX_MANIFEST_BYTES:
        raise UpdateCheckFailed(_("The update information is too large."))
    return data
