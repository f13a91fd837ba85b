"""The update check, against a local test server."""

import base64
import importlib.util
import json
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from nasclustergui.remote import updates
from nasclustergui.remote.updates import DAY, MAX_MANIFEST_BYTES, UpdateChannel, UpdateChecker, UpdateCheckFailed

_spec = importlib.util.spec_from_file_location("manifest", Path(__file__).parents[3] / "packaging" / "manifest.py")
assert _spec is not None
assert _spec.loader is not None
maker = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(maker)

KEY = Ed25519PrivateKey.generate()
NOTES = {"en": "Faster.", "de": "Schneller."}
PAGE = "https://example.org/new"


class Server(ThreadingHTTPServer):
    """Sends the same response to every request and records the requests."""

    answer = b""
    status = 200

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.requests: list[tuple[str, str]] = []
        self.address = f"http://127.0.0.1:{self.server_port}/manifest.json"

    def publish(self, version: str, **more: Any) -> bytes:
        self.answer = maker.sign(KEY, version, PAGE, NOTES, **more).encode()
        return self.answer


class Handler(BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        self.server.requests.append((self.path, self.headers["User-Agent"]))
        if self.server.status:  # otherwise the response is not valid HTTP
            self.send_response(self.server.status)
            self.end_headers()
        self.wfile.write(self.server.answer)

    def log_message(self, *_args: object) -> None:
        """Suppress request logging."""


@pytest.fixture
def server() -> Iterator[Server]:
    http_server = Server()
    threading.Thread(target=http_server.serve_forever, args=(0.01,), daemon=True).start()
    yield http_server
    http_server.shutdown()
    http_server.server_close()


@pytest.fixture
def known(server: Server, tmp_path: Path) -> UpdateChecker:
    return UpdateChecker(UpdateChannel(server.address, maker.public(KEY)), tmp_path / "updates.json")


def test_newer_version_is_reported_without_sending_local_data(server: Server, known: UpdateChecker) -> None:
    server.publish("99.0.1")
    result = known.check()
    assert (result.version, result.notes, result.address, result.is_newer) == ("99.0.1", "Faster.", PAGE, True)
    assert server.requests == [("/manifest.json", "nasclustergui")]
    server.publish("0.0.9")
    assert not known.check().is_newer


def test_replayed_or_expired_manifest_is_rejected(server: Server, known: UpdateChecker) -> None:
    old = server.publish("98.0")
    server.publish("99.0")
    known.check()
    server.answer = old
    with pytest.raises(UpdateCheckFailed, match="out of date"):
        known.check()
    server.publish("99.0", days=-1)
    with pytest.raises(UpdateCheckFailed, match="out of date"):
        known.check()


def _forged(answer: bytes) -> bytes:
    document = json.loads(answer)
    return json.dumps({**document, "signed": document["signed"].replace("99.0", "99.1")}).encode()


def _signed(text: str) -> bytes:
    signature = base64.b64encode(KEY.sign(text.encode())).decode()
    return json.dumps({"signed": text, "signature": signature}).encode()


@pytest.mark.parametrize(
    ("answer", "why"),
    [
        (b"", "could not be parsed"),
        (b"\xff\x00", "could not be parsed"),
        (b"[]", "could not be parsed"),
        (b"[" * 60_000, "could not be parsed"),
        (b'{"signed": 3, "signature": "x"}', "could not be parsed"),
        (_signed("{}"), "could not be parsed"),
        (
            _signed(json.dumps({"product": "another", "version": "99.0", "address": PAGE, "notes": NOTES})),
            "could not be parsed",
        ),
        (_forged(maker.sign(KEY, "99.0", PAGE, NOTES).encode()), "invalid signature"),
        (maker.sign(Ed25519PrivateKey.generate(), "99.0", PAGE, NOTES).encode(), "invalid signature"),
        (maker.sign(KEY, "99.0", "http://127.0.0.1/unsafe", NOTES).encode(), "could not be parsed"),
        (b" " * (MAX_MANIFEST_BYTES + 1), "too large"),
    ],
)
def test_invalid_manifest_is_rejected(server: Server, known: UpdateChecker, answer: bytes, why: str) -> None:
    server.answer = answer
    with pytest.raises(UpdateCheckFailed, match=why):
        known.check()


def test_unreachable_server_is_reported(server: Server, known: UpdateChecker, tmp_path: Path) -> None:
    server.status = 404
    with pytest.raises(UpdateCheckFailed, match="Could not check for updates"):
        known.check()
    server.status = 0
    with pytest.raises(UpdateCheckFailed, match="Could not check for updates"):
        known.check()
    file = tmp_path / "manifest.json"
    file.write_bytes(server.publish("99.0"))
    with pytest.raises(UpdateCheckFailed, match="URL is invalid"):
        UpdateChecker(UpdateChannel(file.as_uri(), maker.public(KEY)), tmp_path / "x").check()


def test_check_is_due_once_a_day(server: Server, known: UpdateChecker, tmp_path: Path) -> None:
    assert known.is_due()
    server.publish("99.0")
    known.check()
    assert not known.is_due()
    later = UpdateChecker(known.channel, tmp_path / "updates.json", lambda: time.time() + DAY + 1)
    assert later.is_due()
    (tmp_path / "updates.json").write_text("[broken")
    assert known.is_due()


def test_only_packages_with_update_address_check(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(updates, "bundled_path", tmp_path.joinpath)
    assert updates.update_channel() is None
    (tmp_path / "updates.toml").write_text('address = "https://example.org/m.json"\nkey = "AAAA"\n')
    result = updates.update_channel()
    assert result == UpdateChannel("https://example.org/m.json", "AAAA")
    assert result.host == "example.org"
