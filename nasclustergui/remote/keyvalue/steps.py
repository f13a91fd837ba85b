"""Plan steps that write keys to either store."""

from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.txn import Txn, keys_written_postcondition


def store_write_step(
    store: StoreKind,
    title: str,
    change: Txn,
    *,
    undo: Txn | None = None,
    undo_text: str = "",
    risk: Risk = Risk.SAFE,
    datacenter: str = "",
) -> Step:
    """Return a step that sends a transaction from this workstation and reads its keys back."""
    return Step(
        title=title,
        node="",
        command=change.to_command(store, datacenter),
        driver=store.value,
        risk=risk,
        undo_text=undo_text,
        undo_command=undo.to_command(store, datacenter) if undo else None,
        postconditions=(keys_written_postcondition(store),),
        undo_postconditions=(keys_written_postcondition(store),) if undo else (),
    )
