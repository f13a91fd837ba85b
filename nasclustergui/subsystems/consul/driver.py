"""Send the requests of plan steps. The features' drivers verify them."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import OutcomeUnknown, StoreError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.consul.commands import REQUEST, ApiChange
from nasclustergui.subsystems.consul.manager import ConsulManager

CHANGE_TIMEOUT = 45.0  # An agent responds only after it has tried to update the catalog, even during an election.


@contextmanager
def unknown_if_ambiguous() -> Iterator[None]:
    try:
        yield
    except StoreError as error:
        if error.ambiguous:
            raise OutcomeUnknown(str(error), hint=error.hint, details=error.details) from error
        raise


def run_request(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    change = ApiChange.from_command(command)
    client = manager.client.on(change.agent) if change.agent else manager.client
    with unknown_if_ambiguous():
        response = client.request(
            change.method, change.path, job, query=change.query, body=change.body, seconds=CHANGE_TIMEOUT
        )
    return Result(0, f"{response.agent}: HTTP {response.status}\n")


RUNS = {REQUEST: run_request}
