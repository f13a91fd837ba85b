"""Transactions in the input format of `etcdctl txn` (etcdctl/README.md, "TXN").

The input has three parts, each ended by a blank line: the comparisons, the success operations, and the failure
operations, which are always empty here. Consul's command line has no transactions, and its API takes values in Base64,
which could be neither reviewed nor masked. `nasclustergui consul txn` therefore reads the same format.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.command import DEFAULT_TIMEOUT, Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, Put, to_bytes

KEYS_WRITTEN_VERIFIER = "keys.written"  # The name of the verifier that reads back the keys of a transaction.
TXN_ARGV = {
    StoreKind.ETCD: ("etcdctl", "txn"),
    StoreKind.CONSUL: ("nasclustergui", "consul", "txn", "--yes"),
}
_QUOTED_STRING = r'("(?:[ !#-\[\]-~]|\\(?:["\\nrt]|x[0-9a-f]{2}))*")'
_COMPARE_PATTERN = re.compile(rf"({'|'.join(CompareTarget)})\({_QUOTED_STRING}\) = {_QUOTED_STRING}")
_PUT_PATTERN = re.compile(
    rf"put (?:--lease=([0-9a-f]+) )?(?:--flags=([0-9]{{1,20}}) )?-- {_QUOTED_STRING} {_QUOTED_STRING}"
)
_DELETE_LINE = re.compile(rf"del (--prefix )?-- {_QUOTED_STRING}")
_TRANSACTION_SECTIONS = re.compile(r"((?:.+\n)*)\n((?:.+\n)*)\n\n")


class Txn(NamedTuple):
    """A transaction that runs `success` if all comparisons hold, and otherwise does nothing."""

    compare: Sequence[Compare]
    success: Sequence[Put | Delete]

    @classmethod
    def unconditional(cls, *operations: Put | Delete) -> Txn:
        return cls((), operations)

    @classmethod
    def if_unchanged(cls, operation: Put | Delete, mod_revision: int) -> Txn:
        """Apply the operation if its key is unchanged since `mod_revision` (0: if it does not exist)."""
        return cls((compare_mod_revision(operation.key, mod_revision),), (operation,))

    def to_command(self, store: StoreKind, datacenter: str = "") -> Command:
        """Build the command that has this transaction as its input. Only Consul has datacenters."""
        argv = (*TXN_ARGV[store], "--datacenter", datacenter) if datacenter else TXN_ARGV[store]
        parts = (map(_format_compare, self.compare), map(_format_operation, self.success), ())
        text = "".join("".join(f"{line}\n" for line in part) + "\n" for part in parts)
        return Command(argv, timeout=DEFAULT_TIMEOUT, needs_root=False, stdin=text.encode("ascii"))


def datacenter_of(command: Command) -> str:
    """Return the datacenter that was passed to `Txn.to_command`."""
    return command.argv[-1] if command.argv[-2] == "--datacenter" else ""


def keys_written_postcondition(store: StoreKind = StoreKind.ETCD) -> Postcondition:
    """Return a transaction's postcondition. Reads are linearizable, so only a failed read is worth retrying."""
    description = _("The keys in {store} have the expected values").format(store=store.label)
    return Postcondition(description, KEYS_WRITTEN_VERIFIER, timeout=5.0)


def parse_txn(text: str) -> Txn:
    """Parse the input that `Txn.to_command` builds. Raises InvalidInput."""
    if (parts := _TRANSACTION_SECTIONS.fullmatch(text)) is None:
        raise _invalid_txn(text)
    compare, success = (part.splitlines() for part in parts.groups())
    return Txn(tuple(map(_parse_compare, compare)), tuple(map(_parse_operation, success)))


def _invalid_txn(text: str) -> InvalidInput:
    return InvalidInput(_("Invalid transaction: {text}").format(text=text))


def _format_compare(compare: Compare) -> str:
    base = "x" if compare.target is CompareTarget.LEASE else "d"
    operand = compare.operand if isinstance(compare.operand, bytes) else format(compare.operand, base)
    return f"{compare.target}({quoted(compare.key)}) = {quoted(operand)}"


def _format_operation(operation: Put | Delete) -> str:
    if isinstance(operation, Put):
        lease = f"--lease={operation.lease:x} " if operation.lease else ""
        flags = f"--flags={operation.flags} " if operation.flags else ""
        return f"put {lease}{flags}-- {quoted(operation.key)} {quoted(operation.value)}"
    return f"del {'--prefix ' if operation.prefix else ''}-- {quoted(operation.key)}"


def _parse_compare(line: str) -> Compare:
    if (match := _COMPARE_PATTERN.fullmatch(line)) is None:
        raise _invalid_txn(line)
    target = CompareTarget(match[1])
    operand = unquoted(match[3])
    number = operand if target is CompareTarget.VALUE else int(operand, 16 if target is CompareTarget.LEASE else 10)
    return Compare(unquoted(match[2]), target, number)


def _parse_operation(line: str) -> Put | Delete:
    if match := _PUT_PATTERN.fullmatch(line):
        return Put(unquoted(match[3]), unquoted(match[4]), lease=int(match[1] or "0", 16), flags=int(match[2] or "0"))
    if match := _DELETE_LINE.fullmatch(line):
        return Delete(unquoted(match[2]), bool(match[1]))
    raise _invalid_txn(line)


def quoted(text: str | bytes) -> str:
    r"""Quote bytes for Go's strconv.Unquote, escaping everything but printable ASCII as \\xNN."""
    escaped = to_bytes(text).decode("latin-1").encode("unicode_escape").decode("ascii")
    return '"' + escaped.replace('"', '\\"') + '"'


def unquoted(text: str) -> bytes:
    """Reverse `quoted`. Raises InvalidInput for any other text."""
    if re.fullmatch(_QUOTED_STRING, text) is None:
        raise InvalidInput(_("Expected a double-quoted string: {text}").format(text=text))
    return text[1:-1].encode("ascii").decode("unicode_escape").encode("latin-1")


def compare_mod_revision(key: str | bytes, mod_revision: int) -> Compare:
    """Return the condition that the key was last modified at `mod_revision`, or does not exist if that is 0."""
    return Compare(key, CompareTarget.MOD_REVISION, mod_revision)
