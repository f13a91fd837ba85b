"""Fail-over and the outcome of writes, with agents that send canned bytes."""

from io import BytesIO

import pytest

from nasclustergui.console.exit_codes import error_code
from nasclustergui.core.secret import Secret
from nasclustergui.remote.consul.agent import Agent
from nasclustergui.remote.consul.client import ConsulClient, request_target
from nasclustergui.remote.consul.errors import ConsulError
from nasclustergui.remote.consul.token import TokenSource
from nasclustergui.remote.ssh.tunnel import Tunnel

OK = b"HTTP/1.1 200 OK\r\n\r\ntrue"
TRUNCATED = b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n1234"
LEADER_DIED = b"HTTP/1.1 500 Error\r\n\r\nrpc error making call: EOF"
NO_LEADER = b"HTTP/1.1 500 Error\r\n\r\nNo cluster leader"


class CannedAgent(Tunnel):
    """Sends the same response on every connection, or refuses it if there is none."""

    def __init__(self, response: bytes | None) -> None:
        self.response = response
        self.received = b""
        self._stream = BytesIO()

    def connect(self) -> Tunnel:
        if self.response is None:
            raise ConnectionRefusedError
        self._stream = BytesIO(self.response)
        return self

    def sendall(self, data: bytes) -> None:
        self.received += data

    def receive(self, max_bytes: int) -> bytes:
        return self._stream.read(max_bytes)

    def close_underlying(self) -> None:
        pass


def client_for(token: str = "", **agents: CannedAgent) -> ConsulClient:
    return ConsulClient(
        lambda: list(agents), lambda name: Agent(name, agents[name].connect), TokenSource(Secret(token))
    )


@pytest.mark.parametrize("response", [None, NO_LEADER])
def test_write_without_effect_is_sent_to_the_next_agent(response: bytes | None) -> None:
    client = client_for(first=CannedAgent(response), second=CannedAgent(OK))
    assert client.request("PUT", "/v1/kv/a", None).agent_node == "second"
    assert client.agent_names() == ["second", "first"]


@pytest.mark.parametrize("response", [b"", TRUNCATED, LEADER_DIED])
def test_interrupted_write_is_not_repeated_but_a_read_is(response: bytes) -> None:
    agents = {"first": CannedAgent(response), "second": CannedAgent(OK)}
    with pytest.raises(ConsulError, match="may or may not") as raised:
        client_for(**agents).request("PUT", "/v1/kv/a", None)
    assert raised.value.outcome_unknown
    assert agents["second"].received == b""
    assert client_for(**agents).get("/v1/kv/a", None) is True


def test_token_is_a_header_and_in_no_error() -> None:
    agent = CannedAgent(b"HTTP/1.1 403 Forbidden\r\n\r\nnot with s3cret-token")
    with pytest.raises(ConsulError) as raised:
        client_for("\ufeffs3cret-token\r\n", node1=agent).get("/v1/agent/self", None)
    assert b"\r\nX-Consul-Token: s3cret-token\r\n" in agent.received
    assert "s3cret" not in str(vars(raised.value))
    assert error_code(raised.value) == "consul-failed"
    with pytest.raises(ConsulError, match="invalid characters"):
        client_for("two\nlines", node1=agent).get("/v1/agent/self", None)


def test_target_keeps_zero_and_encodes_the_key() -> None:
    query = {"cas": 0, "recurse": True, "stale": False, "dc": ""}
    assert request_target("/v1/kv/a b?#%", query) == "/v1/kv/a%20b%3F%23%25?cas=0&recurse=true"
