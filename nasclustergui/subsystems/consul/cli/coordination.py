"""The parsers of `consul txn`, `consul lock` and `consul cluster-lock`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.cluster_lock.parser import add_cluster_lock_commands
from nasclustergui.keyvalue.locks.options import add_command_arguments
from nasclustergui.subsystems.consul.cli.options import add_datacenter_option


def add_coordination_commands(commands: CommandGroup) -> None:
    text = _("run a transaction from standard input, as plans and exported scripts show it")
    add_datacenter_option(commands.add_command("txn", text, "coordination.cli:transaction", runs_plan=True))
    text = _("hold a lock until Ctrl-C or until the command exits")
    lock = commands.add_command("lock", text, "coordination.cli:lock", {"name": _("lock name")})
    text = _("the session's TTL; the lock persists twice as long if this process is killed")
    lock.add_argument("--ttl", metavar="SECONDS", type=int, default=15, help=text)
    add_command_arguments(lock)
    elect = commands.add_command(
        "elect", _("campaign and stay leader until Ctrl-C or until the command exits"), "coordination.cli:elect"
    )
    observe = commands.add_command(
        "observe", _("show the leader of an election and follow changes"), "coordination.cli:observe"
    )
    for parser in (elect, observe):
        parser.add_argument("name", metavar="KEY", help=_("election name"))
    elect.add_argument(
        "value", metavar="VALUE", help=_("the value that observers see while this process is the leader")
    )
    add_command_arguments(elect)
    observe.add_argument("--once", action="store_true", help=_("show only the current leader"))
    unlock = commands.add_command("unlock", _("force the release of a lock"), "coordination.cli:unlock", runs_plan=True)
    unlock.add_argument("name", metavar="NAME", help=_("lock name"))
    add_cluster_lock_commands(commands)
