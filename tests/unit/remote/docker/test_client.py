"""How the application connects to Docker on a node."""

from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import CommandTimeout, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.docker import client
from nasclustergui.remote.docker.client import DockerNotInstalled, NodeDockerClient
from nasclustergui.remote.ssh.channel import ChannelRefused
from nasclustergui.remote.ssh.tunnel import request_deadline


def test_missing_socket_is_not_retried_every_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each attempt makes sshd log an error on the node. Docker is still detected as soon as it is installed."""
    results = [Result(127, "", "sh: docker: not found")]
    attempts: list[object] = []

    def direct(*about: Any) -> str:
        attempts.append(about)
        if results[0].status:
            raise ChannelRefused("open failed")
        return "a line"

    monkeypatch.setattr(client, "open_forwarded", direct)
    docker = NodeDockerClient(SimpleNamespace(name="node1", run=lambda _command, _job: results[0]))  # type: ignore[arg-type]
    with request_deadline(5.0, Job("ask")):
        for _time in range(3):
            with pytest.raises(DockerNotInstalled):
                docker._open()
        assert len(attempts) == 1
        results[0] = Result(0, "")
        assert docker._open() == "a line"  # type: ignore[comparison-overlap]


def test_timeout_does_not_blame_docker_where_none_was_found() -> None:
    """An overloaded node without Docker must not be reported as a Docker that is not responding."""
    docker = NodeDockerClient(SimpleNamespace(name="node1"))
    docker._client = Mock(**{"send_versioned.side_effect": DeadlineExceeded})
    with pytest.raises(CommandTimeout, match="node1: no response within"):
        docker.request("/info", Job("ask"))


def test_unresponsive_daemon_gets_shorter_timeout_except_for_slow_requests(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(client, "open_forwarded", Mock())
    docker = NodeDockerClient(SimpleNamespace(name="node1"))
    with request_deadline(5.0, Job("ask")):
        docker._open()
    docker._client = Mock(**{"send_versioned.side_effect": DeadlineExceeded})
    for seconds, given in ((client.DEFAULT_TIMEOUT, "5.0"), (client.DEFAULT_TIMEOUT, "1.5"), (30.0, "30")):
        with pytest.raises(ServiceDown, match=rf"did not respond within {given}\ss"):
            docker.request("/info", Job("ask"), seconds)


class FakeDaemon:
    """A fake Docker that accepts a range of API versions and records the requested paths."""

    def __init__(self, oldest: str, newest: str) -> None:
        self.oldest = oldest
        self.newest = newest
        self.paths: list[str] = []

    def __call__(self, path: str, body: object) -> SimpleNamespace:
        self.paths.append(path)
        version = path.split("/")[1].removeprefix("v")
        refusal = "too old" if version < self.oldest else "too new" if version > self.newest else ""
        status = 400 if refusal and path != "/_ping" else 200
        text = f"client version {version} is {refusal}"
        return SimpleNamespace(status_code=status, text=text, content=b"", headers={"Api-Version": self.newest})


@pytest.mark.parametrize(
    ("oldest", "newest", "used"), [("1.12", "1.41", "1.41"), ("1.44", "1.53", "1.51"), ("1.60", "1.62", "1.62")]
)
def test_api_version_is_negotiated_once(oldest: str, newest: str, used: str) -> None:
    library = client.load_client_class()(Mock())
    library._send = daemon = FakeDaemon(oldest, newest)
    assert [library.send_versioned(path, None).status_code for path in ("/info", "/nodes")] == [200, 200]
    assert daemon.paths[-2:] == [f"/v{used}/info", f"/v{used}/nodes"]
    assert daemon.paths.count("/_ping") == 1


def test_api_version_follows_upgrade_and_downgrade() -> None:
    library = client.load_client_class()(Mock())
    for oldest, newest in (("1.12", "1.41"), ("1.44", "1.50"), ("1.12", "1.43")):
        library._send = daemon = FakeDaemon(oldest, newest)
        assert library.send_versioned("/info", None).status_code == 200
        assert daemon.paths[-1] == f"/v{newest}/info"
