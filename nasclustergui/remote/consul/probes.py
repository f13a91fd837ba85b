"""The probes' requests. Each goes to the agent on one node, never prompts, and raises ProbeFailed or Cancelled."""

from collections.abc import Iterator
from contextlib import contextmanager

from nasclustergui.core.errors import NodeError
from nasclustergui.core.job import Job
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.core.store_probes import PROBE_KEY, PROBE_VALUE
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.errors import AgentUnavailable, ConsulError

_READ_PATH = "/v1/catalog/node/nascluster-probe"  # Any token may look up a node that does not exist.
_UNREACHABLE_INDEX = 2**63


def probe_read(client: ConsulClient, node: str, timeout: float, job: Job) -> None:
    """Read consistently: the agent asks the leader, which asks a majority."""
    with _probed_agent(client, node) as agent:
        agent.request("GET", _READ_PATH, job, query={"consistent": True}, timeout_seconds=timeout)


def probe_write(client: ConsulClient, node: str, timeout: float, job: Job) -> None:
    """Commit a write that stores nothing."""
    with _probed_agent(client, node) as agent:
        agent.request(
            "PUT",
            f"/v1/kv{PROBE_KEY}",
            job,
            query={"cas": _UNREACHABLE_INDEX},
            body=PROBE_VALUE,
            timeout_seconds=timeout,
            idempotent=True,
        )


@contextmanager
def _probed_agent(client: ConsulClient, node: str) -> Iterator[ConsulClient]:
    try:
        yield client.with_token(client.token_source.last_token).for_node(node)
    except ConsulError as error:
        raise _failure(error) from error


def _failure(error: ConsulError) -> ProbeFailed:
    if error.login_failed or error.permission_denied or isinstance(error.__cause__, NodeError):
        return ProbeFailed(FailureKind.CANNOT_RUN, str(error))
    if isinstance(error.__cause__, DeadlineExceeded):
        return ProbeFailed(FailureKind.NO_RESPONSE)
    if isinstance(error, AgentUnavailable):
        return ProbeFailed(FailureKind.UNREACHABLE, str(error))
    return ProbeFailed(FailureKind.BAD_RESPONSE, error.reason or str(error))
