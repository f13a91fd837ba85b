"""Send the requests of plan steps. The features' drivers verify them."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.remote.keyvalue.errors import translate_ambiguous_errors
from nasclustergui.subsystems.consul.commands import REQUEST_ARGV, ApiWriteRequest
from nasclustergui.subsystems.consul.manager import ConsulManager

CHANGE_TIMEOUT = 45.0  # An agent responds only after it has tried to update the catalog, even during an election.


def run_request(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    change = ApiWriteRequest.from_command(command)
    client = manager.client.for_node(change.agent) if change.agent else manager.client
    with translate_ambiguous_errors():
        response = client.request(
            change.method, change.path, job, query=change.query, body=change.body, timeout_seconds=CHANGE_TIMEOUT
        )
    return Result(0, f"{response.agent_node}: HTTP {response.status}\n")


COMMAND_RUNNERS = {REQUEST_ARGV: run_request}
