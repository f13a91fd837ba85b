"""Send the requests of plan steps. The features' drivers verify them."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import OutcomeUnknown, StoreError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.consul.commands import REQUEST_ARGV, ApiWriteRequest
from nasclustergui.subsystems.consul.manager import ConsulManager

CHANGE_TIMEOUT = 45.0  # An agent responds only after it has tried to update the catalog, even during an election.


@contextmanager
def translate_ambiguous_errors() -> Iterator[None]:
    try:
        yield
    except StoreError as error:
        if error.outcome_unknown:
            raise OutcomeUnknown(str(error), hint=error.hint, details=error.details) from error
        raise


def run_request(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    change = ApiWriteRequest.from_command(command)
    client = manager.client.for_node(change.agent) if change.agent else manager.client
    with translate_ambiguous_errors():
        response = client.request(
            change.method, change.path, job, query=change.query, body=change.body, timeout_seconds=CHANGE_TIMEOUT
        )
    return Result(0, f"{response.agent_node}: HTTP {response.status}\n")


COMMAND_RUNNERS = {REQUEST_ARGV: run_request}
