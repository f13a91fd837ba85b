"""A real Prometheus with the managed configuration sees the metrics of fake nodes whose clocks are wrong."""

import json
import shutil
import socket
import subprocess
import threading
import time
from contextlib import suppress
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml

from nasclustergui.subsystems.monitoring import commands
from tests.lab.procs import wait_until

pytestmark = pytest.mark.skipif(not shutil.which("prometheus"), reason="no Prometheus here")
OFFSETS = {"punctual": 0, "slow": -900, "fast": 3600}  # Seconds


class Federate(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; version=0.0.4")
        self.end_headers()
        for node, offset in OFFSETS.items():
            stamp = int(1000 * (time.time() + offset))
            self.wfile.write(f'gluster_brick_up{{node="{node}",job="node"}} 0 {stamp}\n'.encode())


def nodes_seen(port: int) -> set[str]:
    connection = HTTPConnection("127.0.0.1", port, timeout=10)
    try:
        with suppress(OSError, ValueError):
            connection.request("GET", "/api/v1/query?query=gluster_brick_up")
            return {each["metric"]["node"] for each in json.load(connection.getresponse())["data"]["result"]}
        return set()
    finally:
        connection.close()


def test_metrics_of_nodes_with_wrong_clocks_are_current(tmp_path: Path) -> None:
    settings = yaml.safe_load(commands.prometheus_settings("top", 1, 0, listen_publicly=False, keep_data=False).config)
    federate = [job for job in settings["scrape_configs"] if job["job_name"] == "federate"]
    (tmp_path / "config.yml").write_text(json.dumps({"global": {"scrape_interval": "1s"}, "scrape_configs": federate}))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with ThreadingHTTPServer(("127.0.0.1", 0), Federate) as nodes:
        threading.Thread(target=nodes.serve_forever, args=(0.05,), daemon=True).start()
        (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"127.0.0.1:{nodes.server_port}"]}]))
        options = ("--config.file=config.yml", "--storage.tsdb.path=data", f"--web.listen-address=127.0.0.1:{port}")
        with subprocess.Popen(("prometheus", *options), cwd=tmp_path, stderr=subprocess.DEVNULL) as prometheus:
            try:
                wait_until(lambda: nodes_seen(port), 120, pause=0.5)
                assert nodes_seen(port) == set(OFFSETS)
            finally:
                prometheus.kill()
                nodes.shutdown()
