"""The parser of the `cluster-lock` commands, which both `etcd` and `consul` have."""

from __future__ import annotations

from collections.abc import Sequence

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_cluster_lock_commands(store_commands: CommandGroup, aliases: Sequence[str] = ()) -> None:
    commands = store_commands.with_handlers_in("nasclustergui.keyvalue.cluster_lock")
    text = _("show or break the cluster lock, which allows one change at a time")
    commands.add_nested_command(
        "cluster-lock", "show", _("show who holds the lock"), "cli:show", group_help=text, group_aliases=aliases
    )
    commands.add_nested_command(
        "cluster-lock", "break", _("break another administrator's lock"), "cli:break_lock", runs_plan=True
    )
