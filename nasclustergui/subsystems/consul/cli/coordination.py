"""The parsers of `consul txn`, `consul lock` and `consul cluster-lock`."""

from __future__ import annotations

from nasclustergui.console.commands import CommandGroup
from nasclustergui.console.parser import COMMAND_METAVAR
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.cluster_lock.parser import add_cluster_lock_commands
from nasclustergui.subsystems.consul.cli.options import add_datacenter_option


def add_coordination_commands(commands: CommandGroup) -> None:
    text = _("run a transaction from standard input, as plans and exported scripts show it")
    add_datacenter_option(commands.add_command("txn", text, "coordination.cli:transaction", change=True))
    text = _("hold a lock until Ctrl-C or until the command exits")
    lock = commands.add_command("lock", text, "coordination.cli:lock", {"name": _("lock name")})
    text = _("the session's TTL; the lock persists twice as long if this process is killed")
    lock.add_argument("--ttl", metavar="SECONDS", type=int, default=15, help=text)
    lock.add_argument("--dry-run", action="store_true", help=_("show the plan without running it"))
    lock.add_argument("argv", nargs="*", metavar=COMMAND_METAVAR, help=_("a local command to run in the meantime"))
    add_cluster_lock_commands(commands)
