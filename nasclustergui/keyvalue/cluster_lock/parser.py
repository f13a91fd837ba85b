"""The parser of the `cluster-lock` commands, which both `etcd` and `consul` have."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_cluster_lock_commands(store_commands: CommandGroup) -> None:
    commands = store_commands.with_handlers_in("nasclustergui.keyvalue.cluster_lock")
    lock = commands.subgroup("cluster-lock", _("show or break the cluster lock, which allows one change at a time"))
    lock.add_command("show", _("show who holds the lock"), "cli:show")
    lock.add_command("break", _("break another administrator's lock"), "cli:break_lock", runs_plan=True)
