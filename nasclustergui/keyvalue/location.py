"""Names the store that a view, a command or a plan works on."""

from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import format_size
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import to_bytes


@dataclass(frozen=True)
class StoreIdentity:
    """The cluster's etcd, or one Consul datacenter. A `datacenter` of "" is the cluster's own."""

    kind: StoreKind
    datacenter: str = ""

    @property
    def is_consul(self) -> bool:
        return self.kind is StoreKind.CONSUL

    @property
    def label(self) -> str:
        return f"{self.kind.label} ({self.datacenter})" if self.datacenter else self.kind.label

    @property
    def keys_resource(self) -> str:
        """The resource path that locks the keys against other plans."""
        return f"{self.kind.value}/keys"

    def choose_text(self, *, etcd: str, consul: str) -> str:
        """Choose the text in the store's own terms, such as "lease" or "session"."""
        return consul if self.is_consul else etcd

    def full_key(self, typed: str | bytes) -> bytes:
        """Return a key or prefix as the user typed it. For Consul, the leading "/" is optional."""
        key = to_bytes(typed)
        return b"/" + key.removeprefix(b"/") if self.is_consul else key

    def rejection_reason(self, key: bytes, value: bytes, *, is_new_name: bool = False) -> str:
        """Return why Consul would not accept this key or value, or "". etcd accepts any bytes.

        A name that the user has just chosen must also be one that Consul's own tools can read.
        """
        if not self.is_consul:
            return ""
        from nasclustergui.remote.consul import kv_format  # not loaded for etcd

        require_valid = (
            kv_format.require_url_addressable_key if is_new_name else kv_format.require_valid_transaction_key
        )
        try:
            require_valid(key)
        except InvalidInput as error:
            return error.message_with_hint
        if len(value) > self.kind.max_value_bytes:
            text = _("The value is {size}; Consul accepts at most {maximum}.")
            return text.format(size=format_size(len(value)), maximum=format_size(self.kind.max_value_bytes))
        return ""

    def write_step(self, title: str, change: Txn, *, undo: Txn | None = None, undo_text: str, risk: Risk) -> Step:
        return store_write_step(
            self.kind, title, change, undo=undo, undo_text=undo_text, risk=risk, datacenter=self.datacenter
        )

    def plan_title(self, title: str) -> str:
        """Add the datacenter to a plan's title, unless it is the cluster's own."""
        return f"{title} ({self.datacenter})" if self.datacenter else title

    def no_history_reason(self) -> str:
        """Return why earlier values cannot be shown, or "" if they can."""
        if self.kind.has_history:
            return ""
        return _("Consul keeps no history of keys. Export them to keep their current values.")


ETCD_LOCATION = StoreIdentity(StoreKind.ETCD)
