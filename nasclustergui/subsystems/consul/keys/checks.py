"""Checks of the keys that a step has written or deleted."""

from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core.check import Check
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.prefixes import driver
from nasclustergui.keyvalue.prefixes.plans import KEYS_DELETED_VERIFIER
from nasclustergui.keyvalue.transactions import verify_txn
from nasclustergui.remote.keyvalue.txn import KEYS_WRITTEN_VERIFIER, datacenter_of
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.manager import ConsulManager


@dataclass(frozen=True)
class ConsulKeysWritten(Check[ConsulManager], postcondition=KEYS_WRITTEN_VERIFIER):
    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        return verify_txn(manager.key_value_store(datacenter_of(step.command)), step, job)


@dataclass(frozen=True)
class ConsulKeysDeleted(Check[ConsulManager], postcondition=KEYS_DELETED_VERIFIER):
    backup: str
    datacenter: str

    def find_difference(self, manager: ConsulManager, step: Step, job: Job) -> str:
        keyspace = ConsulKeySpace(manager, self.datacenter)
        return driver.verify_deleted(keyspace, Path(self.backup), job)
