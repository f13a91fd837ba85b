"""The engine uses the Docker API version of the daemon, played here by a fake."""

import json
import socketserver
import sys
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import pytest

from nasclustergui.subsystems.scaling.health import problems
from tests.support import scaling_states
from tests.support.node_scripts import node_script


@pytest.mark.skipif(sys.platform != "linux", reason="a script for the nodes")
@pytest.mark.parametrize(("version", "path"), [("1.41", "/v1.41/info"), ("1.52", "/v1.52/info"), ("", "/info")])
def test_requests_use_the_daemons_api_version(
    version: str, path: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    class Daemon(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response_only(200)
            if version:
                self.send_header("Api-Version", version)
            self.end_headers()
            self.wfile.write(b"OK" if self.path == "/_ping" else json.dumps(self.path).encode())

    monkeypatch.chdir(tmp_path)
    with node_script("scaling", "engine") as engine, socketserver.UnixStreamServer("daemon.sock", Daemon) as daemon:
        monkeypatch.setattr(engine, "DOCKER_SOCKET", "daemon.sock")
        threading.Thread(target=daemon.serve_forever, args=(0.01,), daemon=True).start()
        try:
            assert engine.docker("/info") == path
        finally:
            daemon.shutdown()


def test_engines_that_fail_or_would_strip_settings_are_problems() -> None:
    titles = [
        problem.title for state in scaling_states.engine_problem_states().values() for problem in problems(state, ())
    ]
    assert "The scaling engine on node2 is running but not working" in titles
    assert "Update the scaling engine on node1" in titles
