"""The commands of Consul's plan steps.

They are commands of this program, which knows the token and reaches the agents through SSH. An exported script
therefore needs neither a token nor certificates.
"""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import Command

DRIVER = "consul"
REQUEST_ARGV = ("nasclustergui", "consul", "request")
LOCK_ARGV = ("nasclustergui", "consul", "lock")
ELECT_ARGV = ("nasclustergui", "consul", "elect")
LIST_FAILING_CHECKS_ARGV = ("nasclustergui", "consul", "check", "list", "--failing")


def app_cli_command(*words: str, **options: str) -> Command:
    """Return a command with `--name=value` for each option that is not empty."""
    flags = (f"--{name}={value}" for name, value in options.items() if value)
    return Command((*words, *flags, "--yes"), needs_root=False)


def options_of(command: Command) -> dict[str, str]:
    """Return the options of an `app_cli_command`."""
    return parse_parameters(word.removeprefix("--") for word in command.argv if word.startswith("--"))


def parse_parameters(words: Iterable[str]) -> dict[str, str]:
    return {name: value for name, _equals, value in (word.partition("=") for word in words)}


@dataclass(frozen=True)
class ApiWriteRequest:
    """A request that changes something. `agent` is the profile node whose agent must receive it, or "" for any."""

    path: str
    query: Mapping[str, str] = field(default_factory=dict)
    body: object = None
    agent: str = ""
    method: str = "PUT"

    @property
    def command(self) -> Command:
        parameters = (f"{name}={value}" for name, value in self.query.items() if value)
        data = "" if self.body is None else json.dumps(self.body, ensure_ascii=False)
        return app_cli_command(*REQUEST_ARGV, self.method, self.path, *parameters, agent=self.agent, data=data)

    @classmethod
    def from_command(cls, command: Command) -> ApiWriteRequest:
        method, path, *parameters = (word for word in command.argv[len(REQUEST_ARGV) :] if not word.startswith("--"))
        options = options_of(command)
        body = json.loads(options.get("data", "null"))
        return cls(path, parse_parameters(parameters), body=body, agent=options.get("agent", ""), method=method)
