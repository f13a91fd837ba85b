"""Checks of the keys that a step has written or deleted."""

from pathlib import Path

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.prefixes.driver import verify_deleted
from nasclustergui.keyvalue.prefixes.plans import KEYS_DELETED_VERIFIER
from nasclustergui.keyvalue.transactions import verify_txn
from nasclustergui.remote.keyvalue.txn import KEYS_WRITTEN_VERIFIER
from nasclustergui.subsystems.etcd.checks import EtcdCheck
from nasclustergui.subsystems.etcd.store import EtcdHandle


class KeysWritten(EtcdCheck, postcondition=KEYS_WRITTEN_VERIFIER):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        return verify_txn(store.client, step, job)


class KeysDeleted(EtcdCheck, postcondition=KEYS_DELETED_VERIFIER):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        argv = step.command.argv
        return verify_deleted(store, Path(argv[argv.index("--backed-up") + 1]), job)
