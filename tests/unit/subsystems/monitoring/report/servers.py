"""The real Prometheus and Alertmanager on the loopback interface, and servers that take their mail and calls."""

import email
import email.policy
import json
import shutil
import socketserver
import subprocess
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from email.message import Message
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import ProxyHandler, build_opener

import pytest

from tests.support.etcd_cluster import free_ports, wait_for

PROGRAMS = ("prometheus", "promtool", "prometheus-alertmanager")
needs_programs = pytest.mark.skipif(not all(map(shutil.which, PROGRAMS)), reason="Prometheus is not installed")
History = Mapping[str, Mapping[int, float]]  # Series → age in seconds → value


def get(port: int, path: str, **query: str) -> Any:
    with build_opener(ProxyHandler({})).open(f"http://127.0.0.1:{port}{path}?{urlencode(query)}") as response:
        return json.load(response)


@contextmanager
def running(argv: list[str], port: int, path: str) -> Iterator[subprocess.Popen[bytes]]:
    def responds() -> bool:
        try:
            return bool(get(port, path))
        except HTTPError as error:
            error.close()
        except OSError:
            pass
        return False

    with subprocess.Popen([*argv, f"--web.listen-address=127.0.0.1:{port}", "--log.level=warn"]) as process:
        try:
            wait_for(responds, 60)
            yield process
        finally:
            process.kill()


@contextmanager
def prometheus(folder: Path, history: History, rules: str, alertmanagers: tuple[int, ...] = ()) -> Iterator[int]:
    """Yield the port of a Prometheus that has collected `history`."""
    folder.mkdir(exist_ok=True)
    now = int(time.time())
    samples = [
        f"{series} {value} {now - age}\n"
        for series in sorted(history)
        for age, value in sorted(history[series].items(), reverse=True)
    ]
    (folder / "history").write_text("".join(samples) + "# EOF\n", "utf-8")
    if samples:
        backfill = ["promtool", "tsdb", "create-blocks-from", "openmetrics", "history", "data"]
        subprocess.run(backfill, cwd=folder, check=True, capture_output=True)
    (folder / "rules.yml").write_text(rules, "utf-8")
    targets = [{"static_configs": [{"targets": [f"127.0.0.1:{port}" for port in alertmanagers]}]}]
    (folder / "config.yml").write_text(
        json.dumps({"rule_files": ["rules.yml"], "alerting": {"alertmanagers": targets}})
    )
    (port,) = free_ports(1)
    argv = ["prometheus", f"--config.file={folder}/config.yml", f"--storage.tsdb.path={folder}/data"]
    with running([*argv, "--rules.alert.resend-delay=1s"], port, "/api/v1/rules"):
        yield port


@contextmanager
def alertmanager(
    folder: Path, config: str, port: int, gossip: tuple[int, ...] = ()
) -> Iterator[subprocess.Popen[bytes]]:
    """`gossip` has its own port for that, and then its peer's."""
    folder.mkdir(exist_ok=True)
    (folder / "config.yml").write_text(config, "utf-8")
    cluster = ["--cluster.listen-address="]
    if gossip:
        own, peer = (f"127.0.0.1:{number}" for number in gossip)
        cluster = [f"--cluster.listen-address={own}", f"--cluster.advertise-address={own}", f"--cluster.peer={peer}"]
        cluster.append("--cluster.peer-timeout=5s")
    argv = ["prometheus-alertmanager", f"--config.file={folder}/config.yml", f"--storage.path={folder}", *cluster]
    with running(argv, port, "/api/v2/status") as process:
        yield process


class Sink(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, handler: type[socketserver.BaseRequestHandler]) -> None:
        super().__init__(("127.0.0.1", 0), handler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.mails: list[Message] = []
        self.calls: list[str] = []


class MailHandler(socketserver.StreamRequestHandler):
    server: Sink

    def handle(self) -> None:
        self.wfile.write(b"220 sink\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go\r\n")
                content = b"".join(iter(self.rfile.readline, b".\r\n"))
                self.server.mails.append(email.message_from_bytes(content, policy=email.policy.default))
            self.wfile.write(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 ok\r\n")


class CallHandler(BaseHTTPRequestHandler):
    server: Sink

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.calls.append(self.path)
        self.send_response(404 if "unknown" in self.path else 200)
        self.end_headers()


@contextmanager
def sink(handler: type[socketserver.BaseRequestHandler]) -> Iterator[Sink]:
    with Sink(handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
