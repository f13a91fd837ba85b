"""Runs and verifies the steps that `remote.keyvalue.steps` builds."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.remote.keyvalue.txn import Txn, parse_txn
from nasclustergui.remote.keyvalue.types import CompareTarget, Delete, Get, KeyValue, Put, printable, to_bytes


def run_txn(store: KeyValueStore, command: Command, job: Job) -> Result:
    """Run the transaction in the command's input. Raises PlanOutdated, without changes, if a condition fails."""
    transaction = parse_txn(command.stdin.decode("ascii", "replace"))
    result = store.txn(transaction.compare, transaction.success, job=job)
    if not result.succeeded:
        names = ", ".join(dict.fromkeys(printable(compare.key) for compare in transaction.compare))
        text = _("Changed by another client in the meantime: {key}.").format(key=names)
        raise PlanOutdated(text, hint=_("Nothing was written. Refresh, then review the change again."))
    if not result.revision:
        return Result(0, "SUCCESS\n")
    return Result(0, f"SUCCESS {_('revision {n}').format(n=result.revision)}\n")


def verify_txn(store: KeyValueStore, step: Step, job: Job) -> str:
    """Read back the keys of the step's transaction. Return "" if they are as written, otherwise which differ."""
    transaction = parse_txn(step.command.stdin.decode("ascii"))
    prefixes = [op for op in transaction.success if isinstance(op, Delete) and op.prefix]
    single_key_operations = [op for op in transaction.success if op not in prefixes]
    mismatched_keys = [op.key for op in prefixes if store.count_and_revision(op.key, job=job)[0]]
    if single_key_operations:
        results = store.txn([], [Get(op.key) for op in single_key_operations], job=job).results
        for operation, keys in zip(single_key_operations, results, strict=True):
            if not _is_in_effect(operation, keys[0] if keys else None, transaction):
                mismatched_keys.append(operation.key)
    return overwritten_text(store, mismatched_keys)


def _is_in_effect(operation: Put | Delete, current: KeyValue | None, transaction: Txn) -> bool:
    if isinstance(operation, Put):
        return current is not None and current.value == to_bytes(operation.value)
    if current is None:
        return True
    # A lock is deleted by its creation revision, and the next waiter may recreate the key immediately.
    return any(
        compare.target is CompareTarget.CREATE_REVISION
        and to_bytes(compare.key) == current.key
        and compare.operand != current.create_revision
        for compare in transaction.compare
    )


def overwritten_text(store: KeyValueStore, keys: list[str | bytes]) -> str:
    if not keys:
        return ""
    return _("Another client has written to {store} since then: {keys}.").format(
        store=store.kind.label, keys=summarize_names(map(printable, keys))
    )
