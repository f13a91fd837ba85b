"""Shorthands for `etcdctl txn` commands."""

from collections.abc import Iterable

from nasclustergui.core.command import Command
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.txn import Txn, compare_mod_revision
from nasclustergui.remote.keyvalue.types import Compare, Delete, Put


def txn_command(compare: Iterable[Compare], success: Iterable[Put | Delete]) -> Command:
    """Build an `etcdctl txn` command with the transaction as its input. Keys and values may be arbitrary bytes."""
    return Txn(tuple(compare), tuple(success)).to_command(StoreKind.ETCD)


def put_if_unchanged_command(key: str | bytes, value: str | bytes, mod_revision: int, lease: int = 0) -> Command:
    """Build a transaction that writes the key if it is unchanged since `mod_revision` (0: if it does not exist)."""
    return txn_command([compare_mod_revision(key, mod_revision)], [Put(key, value, lease)])


def unconditional_txn_command(operations: Iterable[Put | Delete]) -> Command:
    """Build an unconditional transaction that applies all operations atomically."""
    return txn_command([], operations)
