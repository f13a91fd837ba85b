"""The real Prometheus and Alertmanager on the loopback interface, and servers that receive their notifications."""

import email.policy
import json
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import takewhile
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, NamedTuple

_PATIENCE = 60.0


class Message(NamedTuple):
    subject: str
    lines: tuple[str, ...]


def message(subject: str, text: str) -> Message:
    return Message(subject, tuple(filter(None, text.splitlines())))


def read_mail(data: bytes) -> Message:
    mail = email.message_from_bytes(data, policy=email.policy.default)
    (part,) = (part for part in mail.walk() if not part.is_multipart())
    assert part.get_content_type() == "text/plain"
    assert "Bcc" not in mail
    return message(str(mail["Subject"]), part.get_content())


def eventually[T](read: Callable[[], T]) -> T:
    """Return the first result that is true. A server may still be starting."""
    deadline = time.monotonic() + _PATIENCE
    while time.monotonic() < deadline:
        with suppress(OSError, ValueError):
            if result := read():
                return result
        time.sleep(0.2)
    raise TimeoutError


def request_json(address: str, path: str, body: object = None) -> Any:
    connection = HTTPConnection(address, timeout=30)
    try:
        data = None if body is None else json.dumps(body)
        connection.request("GET" if body is None else "POST", path, data, {"Content-Type": "application/json"})
        return json.loads(connection.getresponse().read() or "null")
    finally:
        connection.close()


@contextmanager
def running_server(*argv: str) -> Iterator[str]:
    """Run Prometheus or Alertmanager, and yield its address."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        address = f"127.0.0.1:{unused.getsockname()[1]}"
    with subprocess.Popen((*argv, f"--web.listen-address={address}", "--log.level=warn")) as process:
        try:
            yield address
        finally:
            process.kill()


@contextmanager
def _serving(server: ThreadingTCPServer | ThreadingHTTPServer) -> Iterator[str]:
    server.daemon_threads = True  # A client that was unplugged never closes its connection.
    with server:
        server.socket.listen(1024)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield "{}:{}".format(*server.socket.getsockname())
        finally:
            server.shutdown()


@contextmanager
def http_sink(calls: list[tuple[str, Any]]) -> Iterator[str]:
    """Append the first segment of each call's path, with its JSON. Yield the address."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            name = self.path.split("/")[1]
            calls.append((name, json.loads(self.rfile.read(int(self.headers["Content-Length"])))))
            self.send_response(200)
            self.end_headers()
            self.wfile.write(b"ok" if name == "slack" else b'{"ok":true,"result":{"chat":{"id":1}}}')

        def log_message(self, *_arguments: object) -> None:
            """Keep the output of a failed test short."""

    with _serving(ThreadingHTTPServer(("127.0.0.1", 0), Handler)) as address:
        yield address


@contextmanager
def smtp_sink(mails: list[bytes], host: str = "127.0.0.1") -> Iterator[str]:
    class Handler(StreamRequestHandler):
        def handle(self) -> None:
            self.wfile.write(b"220 sink\r\n")
            for line in self.rfile:
                if line.startswith(b"DATA"):
                    self.wfile.write(b"354 go on\r\n")
                    lines = takewhile(lambda line: line != b".\r\n", self.rfile)
                    mails.append(b"".join(line.removeprefix(b".") for line in lines))
                self.wfile.write(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 ok\r\n")

    with _serving(ThreadingTCPServer((host, 0), Handler)) as address:
        yield address
