"""Runs transactions, exports of a prefix, and deletions of the keys in a backup."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.keyvalue import transactions
from nasclustergui.keyvalue.prefixes.driver import (
    run_delete,
    run_export,
)
from nasclustergui.subsystems.etcd.store import EtcdHandle


def run_txn(store: EtcdHandle, command: Command, job: Job) -> Result:
    return transactions.run_txn(store.client, command, job)


# The functions that run a step's command, selected by its first arguments.
COMMAND_RUNNERS = {("txn",): run_txn, ("etcd", "export"): run_export, ("etcd", "delete-prefix"): run_delete}
