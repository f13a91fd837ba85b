"""Requests to Consul, with fail-over between the agents of a datacenter.

Responses are not saved in recordings for playback.
"""

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from http import HTTPStatus
from typing import IO, Any
from urllib.parse import quote, urlencode

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.secret import Secret
from nasclustergui.remote.consul.agent import Agent, ConsulRequest, ConsulResponse
from nasclustergui.remote.consul.errors import AgentUnavailable, ConsulError, NoLeader, response_error
from nasclustergui.remote.consul.token import TokenSource

DEFAULT_TIMEOUT = 10.0  # Without a leader, Consul holds a request for 7 s before it says so.
PROBE_TIMEOUT = 4.0
DEFAULT_WAIT = 300.0
WAIT_JITTER = 1 / 16  # Consul extends a blocking query by up to this fraction.

QueryParameters = Mapping[str, object]


class ConsulClient:
    """Stays with one agent while it works, and otherwise fails over to the next. Thread-safe.

    Requests raise ConsulError, UnexpectedOutput or Cancelled. A write is only repeated if it certainly had no effect;
    otherwise its error has `outcome_unknown` set. `remote.consul.connect` creates clients.

    Attributes:
        current_agent: The node whose agent responded last, or "".
    """

    def __init__(
        self, candidates: Callable[[], Sequence[str]], find_agent: Callable[[str], Agent], token_source: TokenSource
    ) -> None:
        """`candidates` returns the names of the nodes to try, best first."""
        self._candidates = candidates
        self._find_agent = find_agent
        self.token_source = token_source
        self.current_agent = ""

    def for_node(self, node: str) -> ConsulClient:
        """Return a client for the agent on one node, which need not be a candidate. It never fails over."""
        return ConsulClient(lambda: (node,), self._find_agent, self.token_source)

    def with_token(self, token: Secret) -> ConsulClient:
        return ConsulClient(self._candidates, self._find_agent, TokenSource(token))

    def agent_names(self) -> list[str]:
        """Return the nodes in the order in which they are tried."""
        return sorted(self._candidates(), key=lambda name: name != self.current_agent)

    def token(self, job: Job | None) -> Secret:
        """Return the ACL token, which is empty if none is needed or given. May prompt."""
        return self.token_source.get(partial(self.has_acls, job))

    def get(self, path: str, job: Job | None, query: QueryParameters | None = None) -> Any:
        """Return the parsed response to a GET request."""
        return self.request("GET", path, job, query=query).json()

    def blocking_query(
        self,
        path: str,
        job: Job | None,
        *,
        index: int,
        query: QueryParameters | None = None,
        wait: float = DEFAULT_WAIT,
        allowed_statuses: Collection[int] = (),
    ) -> ConsulResponse:
        """Return the result once its index exceeds `index`, or after `wait` seconds. Index 0 returns at once."""
        if not index:
            return self.request("GET", path, job, query=query, allowed_statuses=allowed_statuses)
        query = {**(query or {}), "index": index, "wait": f"{max(1, round(wait * 1000))}ms"}
        timeout_seconds = wait * (1 + WAIT_JITTER) + DEFAULT_TIMEOUT
        return self.request(
            "GET", path, job, query=query, allowed_statuses=allowed_statuses, timeout_seconds=timeout_seconds
        )

    def request(
        self,
        method: str,
        path: str,
        job: Job | None,
        *,
        query: QueryParameters | None = None,
        body: object = None,
        allowed_statuses: Collection[int] = (),
        timeout_seconds: float = DEFAULT_TIMEOUT,
        idempotent: bool = False,
    ) -> ConsulResponse:
        """Send a request.

        Args:
            method: Any but GET is a write.
            path: Without percent-encoding, such as "/v1/kv/a b".
            job: Cancelling it ends the request at once.
            query: True is sent as "true". None, False and "" are omitted.
            body: Bytes, or an object to encode as JSON.
            allowed_statuses: Error statuses to return instead of raising.
            timeout_seconds: The time limit for each agent.
            idempotent: Whether it may be repeated like a read, as a session's renewal may.
        """
        request = ConsulRequest(
            method=method,
            target=request_target(path, query),
            timeout_seconds=timeout_seconds,
            is_write=method != "GET" and not idempotent,
            token=self.token(job),
            body=body if body is None or isinstance(body, bytes) else json.dumps(body).encode(),
        )
        return self._send(request, job, allowed_statuses=allowed_statuses, datacenter=_datacenter(query))

    def download(
        self, path: str, job: Job | None, sink: Callable[[bytes], object], *, query: QueryParameters | None = None
    ) -> ConsulResponse:
        """GET a response of any size, and pass its chunks to `sink`."""
        target = request_target(path, query)
        request = ConsulRequest("GET", target, timeout_seconds=DEFAULT_WAIT, token=self.token(job), sink=sink)
        return self._send_once(request, job, _datacenter(query))

    def upload(
        self,
        path: str,
        job: Job | None,
        source: IO[bytes],
        *,
        timeout_seconds: float,
        query: QueryParameters | None = None,
    ) -> ConsulResponse:
        """PUT a file of any size."""
        target = request_target(path, query)
        request = ConsulRequest("PUT", target, timeout_seconds, is_write=True, token=self.token(job), body=source)
        return self._send_once(request, job, _datacenter(query))

    def read_leader_address(self, job: Job | None) -> str:
        """Return the leader's Raft address, or "" if the agent knows none. Needs no token."""
        try:
            return str(self._send(ConsulRequest("GET", "/v1/status/leader", PROBE_TIMEOUT), job).json())
        except NoLeader:
            return ""

    def has_acls(self, job: Job | None) -> bool:
        """Return whether ACLs are enabled. Needs no token."""
        request = ConsulRequest("GET", "/v1/acl/token/self?stale", DEFAULT_TIMEOUT)
        statuses = (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.INTERNAL_SERVER_ERROR)
        return self._send(request, job, allowed_statuses=statuses).status != HTTPStatus.UNAUTHORIZED

    def _send_once(self, request: ConsulRequest, job: Job | None, datacenter: str) -> ConsulResponse:
        """Find a responding agent first, because a stream cannot be repeated."""
        self.read_leader_address(job)
        return self.for_node(self.agent_names()[0])._send(request, job, datacenter=datacenter)

    def _send(
        self, request: ConsulRequest, job: Job | None, *, allowed_statuses: Collection[int] = (), datacenter: str = ""
    ) -> ConsulResponse:
        errors: list[ConsulError] = []
        names = self.agent_names()
        for position, name in enumerate(names):
            try:
                # Another agent may be on the majority's side of a partition. The rest would each wait in vain.
                if any(isinstance(error, NoLeader) for error in errors) and not self.for_node(name).read_leader_address(
                    job
                ):
                    continue
                response = self._find_agent(name).send_request(request, job)
                self.current_agent = name
                if response.status // 100 == 2 or response.status in allowed_statuses:
                    return response
                raise response_error(
                    response.status,
                    response.body,
                    request_line=f"{name}: {request.request_line}",
                    is_write=request.is_write,
                    datacenter=datacenter,
                )
            except (AgentUnavailable, NoLeader) as error:
                if error.outcome_unknown:
                    self.current_agent = names[(position + 1) % len(names)]
                    raise
                errors.append(error)
        raise combined_error(errors)


def request_target(path: str, query: QueryParameters | None = None) -> str:
    parameters = {
        name: "true" if value is True else value
        for name, value in (query or {}).items()
        if value is not False and value not in (None, "")
    }
    encoded_path = quote(path, errors="surrogateescape")
    return f"{encoded_path}?{urlencode(parameters, doseq=True)}" if parameters else encoded_path


def combined_error(errors: Sequence[ConsulError]) -> ConsulError:
    """Return the error to report when every agent has failed."""
    for error in errors:
        if isinstance(error, NoLeader) or len(errors) == 1:
            return error
    return AgentUnavailable(
        join_sentences(_("No Consul agent responds."), *map(str, errors[:3])),
        hint=errors[0].hint if errors else "",
        details="\n".join(error.details for error in errors),
    ).with_settings_section(errors[0].settings_section if errors else "")


def _datacenter(query: QueryParameters | None) -> str:
    return str((query or {}).get("dc") or "")
