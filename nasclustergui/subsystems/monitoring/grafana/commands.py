"""The commands that need a password or token. `driver` asks for it when they run, so no plan holds one."""

from nasclustergui.core.command import Command
from nasclustergui.core.profile import ServerProfile
from nasclustergui.subsystems.monitoring.grafana.model import CONFIG_FOLDER, UNIT

_HOME = "/usr/share/grafana"
_CLI = ("runuser", "-u", UNIT, "--", "env", "-C", _HOME, f"{_HOME}/bin/grafana", "cli", f"--homepath={_HOME}")
SET_PASSWORD_COMMAND = Command(
    (*_CLI, f"--config={CONFIG_FOLDER}/grafana.ini", "admin", "reset-admin-password", "--password-from-stdin"),
    timeout=300.0,
    include_in_recording=False,
)
_PUSH = ("nasclustergui", "monitoring", "grafana", "push", "--yes")


def push_command(server: ServerProfile) -> Command:
    options = (f"--{name}={value}" for name, value in (("node", server.node), ("ca", server.ca)) if value)
    return Command((*_PUSH, server.url, *options), needs_root=False)


def parse_push_command(command: Command) -> ServerProfile:
    url, *arguments = command.argv[len(_PUSH) :]
    options = dict(argument.split("=", 1) for argument in arguments)
    return ServerProfile(url, node=options.get("--node", ""), ca=options.get("--ca", ""), token=True)
