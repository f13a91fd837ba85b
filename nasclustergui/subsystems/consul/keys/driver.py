"""Runs the steps that back up and delete a prefix."""

from __future__ import annotations

from pathlib import Path

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.prefixes import driver
from nasclustergui.keyvalue.prefixes.plans import DELETE_COMMANDS, EXPORT_COMMANDS, KEYS_DELETED_VERIFIER, PROGRAM
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.manager import ConsulManager


def _keyspace_of(manager: ConsulManager, command: Command) -> ConsulKeySpace:
    options = command.argv[: command.argv.index("--")]
    return ConsulKeySpace(manager, options[options.index("--datacenter") + 1] if "--datacenter" in options else "")


def _run_export(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    return driver.run_export(_keyspace_of(manager, command), command, job)


def _run_delete(manager: ConsulManager, _node: str, command: Command, job: Job) -> Result:
    return driver.run_delete(_keyspace_of(manager, command), command, job)


def _verify_deleted(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    keyspace = ConsulKeySpace(manager, condition.args["datacenter"])
    return driver.verify_deleted(keyspace, Path(condition.args["backup"]), job)


COMMAND_RUNNERS = {
    (PROGRAM, *EXPORT_COMMANDS[StoreKind.CONSUL]): _run_export,
    (PROGRAM, *DELETE_COMMANDS[StoreKind.CONSUL]): _run_delete,
}
VERIFIERS = {KEYS_DELETED_VERIFIER: _verify_deleted}
