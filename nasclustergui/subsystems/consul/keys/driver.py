"""Runs the steps that back up and delete a prefix."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.prefixes import driver
from nasclustergui.keyvalue.prefixes.plans import DELETE_COMMANDS, EXPORT_COMMANDS, PROGRAM
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.manager import ConsulManager


def _keyspace_of(manager: ConsulManager, command: Command) -> ConsulKeySpace:
    options = command.argv[: command.argv.index("--")]
    return ConsulKeySpace(manager, options[options.index("--datacenter") + 1] if "--datacenter" in options else "")


def _run_export(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    return driver.run_export(_keyspace_of(manager, command), command, job)


def _run_delete(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    return driver.run_delete(_keyspace_of(manager, command), command, job)


COMMAND_RUNNERS = {
    (PROGRAM, *EXPORT_COMMANDS[StoreKind.CONSUL]): _run_export,
    (PROGRAM, *DELETE_COMMANDS[StoreKind.CONSUL]): _run_delete,
}
