"""The cluster's keys in both stores."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.keyspace import hidden_keys_warning
from nasclustergui.keyvalue.prefixes.model import ImportPreview
from nasclustergui.keyvalue.store_marker import other_store
from nasclustergui.remote.keyvalue.types import KeyValue, printable

CLUSTER_PREFIX = b"/cluster/"
DRIVER = "store"


@dataclass(frozen=True)
class StoreComparison:
    """The keys of the source store, compared with those of the target."""

    preview: ImportPreview  # its archive holds the source's keys
    is_source_retired: bool = False  # the cluster has switched away from the source
    target_moved_marker: KeyValue | None = None  # left by an earlier switch away from the target
    is_target_locked: bool = False  # somebody holds the cluster lock in the target
    acls_may_hide_keys: bool = False  # ACLs may hide some of Consul's keys
    etcd_services: tuple[str, ...] = ()  # their registrations stay in etcd, as Consul has its catalog instead

    @property
    def target(self) -> StoreKind:
        return self.preview.store.kind

    @property
    def source(self) -> StoreKind:
        return other_store(self.target)

    @property
    def store_labels(self) -> dict[str, str]:
        """The values for {source} and {target} in texts."""
        return {"source": self.source.label, "target": self.target.label}

    def differing_keys(self, *, include_extra_keys: bool) -> list[str]:
        """Return the keys that the target lacks or that differ there and, if `include_extra_keys`, its extra keys."""
        return [
            *(edit.name for edit in self.preview.edits(include_extra_keys)),
            *map(printable, self.preview.leased_keys),
        ]

    def summary(self, *, include_extra_keys: bool) -> str:
        if differing := self.differing_keys(include_extra_keys=include_extra_keys):
            text = _("These keys differ between {source} and {target}: {keys}.")
            return text.format(keys=summarize_names(differing), **self.store_labels)
        n = self.preview.unchanged_count
        text = ngettext("{target} has the {n} key of {source}.", "{target} has all {n} keys of {source}.", n)
        summary = text.format(n=format_count(n), **self.store_labels)
        return join_sentences(summary, hidden_keys_warning()) if self.acls_may_hide_keys else summary
