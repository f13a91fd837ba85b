"""The dialogs for creating and changing a pool."""

import re
from dataclasses import replace

from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.pools.model import (
    APPLICATIONS,
    MAX_CHUNKS,
    MAX_PG_COUNT,
    MAX_REPLICAS,
    MIN_REPLICAS,
    ErasureCoding,
    FailureDomain,
    PoolChanges,
    PoolSpec,
)
from nasclustergui.subsystems.ceph.pools.plans import plan_change_pool, plan_create_pool
from nasclustergui.subsystems.ceph.validation import format_exact_size, parse_quota, require_pool
from nasclustergui.ui.widgets.parts import as_widget, combo, side_by_side


class CreatePoolDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Create pool"), _("Replication is faster; erasure coding needs less space."))
        self.name = QLineEdit()
        self.application = combo((name, name) for name in APPLICATIONS)
        self.erasure_coded = combo(((_("Replicated"), False), (_("Erasure-coded"), True)))
        pg_counts = (2**exponent for exponent in range(MAX_PG_COUNT.bit_length()))
        self.pg_count = combo(((_("Autoscaler"), None), *((str(count), count) for count in pg_counts)))
        self.replicas = QSpinBox(minimum=MIN_REPLICAS, maximum=MAX_REPLICAS, value=3)
        self.data_chunks = QSpinBox(minimum=2, maximum=MAX_CHUNKS, value=2)
        self.coding_chunks = QSpinBox(minimum=1, maximum=MAX_CHUNKS, value=2)
        self.failure_domain = combo((domain.value, domain.value) for domain in FailureDomain)
        self._coding_fields = as_widget(
            side_by_side(
                self.add_field("data_chunks", _("Data chunks (k)"), self.data_chunks),
                self.add_field("coding_chunks", _("Coding chunks (m)"), self.coding_chunks),
                self.add_field("failure_domain", _("Failure domain"), self.failure_domain),
            )
        )
        self.build_form(
            side_by_side(
                self.add_field("name", _("Name"), self.name),
                self.add_field("application", _("Application"), self.application),
            ),
            side_by_side(
                self.add_field("type", _("Type"), self.erasure_coded),
                self.add_field("pg_count", _("Placement groups"), self.pg_count),
            ),
            self.add_field("size", _("Replicas"), self.replicas),
            self._coding_fields,
        )

    def refresh(self) -> None:
        self._coding_fields.setVisible(self.erasure_coded.currentData())
        self.fields["size"].setHidden(self.erasure_coded.currentData())
        super().refresh()

    def make_plan(self) -> Plan:
        coding = ErasureCoding(
            data_chunks=self.data_chunks.value(),
            coding_chunks=self.coding_chunks.value(),
            failure_domain=FailureDomain(self.failure_domain.currentData()),
        )
        spec = PoolSpec(
            name=self.name.text().strip(),
            replicas=self.replicas.value(),
            erasure_coding=coding if self.erasure_coded.currentData() else None,
            pg_count=self.pg_count.currentData(),
            application=self.application.currentData(),
        )
        return plan_create_pool(self._state, spec, self._cluster_name)


class EditPoolDialog(CephForm):
    """Plans only the settings that were edited, so that it does not revert another administrator's changes."""

    def __init__(self, context: CephDialogContext, name: str) -> None:
        pool = require_pool(context.state, name)
        super().__init__(
            context,
            _("Change pool {pool}").format(pool=name),
            _("A pool stops I/O below min_size copies, and stops writes at its quota."),
        )
        self._pool = pool
        self.replicas = QSpinBox(minimum=1, maximum=max(MAX_REPLICAS, pool.size), value=pool.size)
        self.replicas.setEnabled(not pool.is_erasure_coded)
        self.min_size = QSpinBox(minimum=1, maximum=self.replicas.maximum(), value=pool.min_size)
        self._initial_quota = format_exact_size(pool.quota_bytes) if pool.quota_bytes else ""
        self.quota = QLineEdit(self._initial_quota)
        self.object_quota = QLineEdit(str(pool.quota_objects or ""))
        for editor in (self.quota, self.object_quota):
            editor.setPlaceholderText(_("No limit"))
        size_title = _("Chunks (k + m)") if pool.is_erasure_coded else _("Replicas")
        self.build_form(
            side_by_side(
                self.add_field("size", size_title, self.replicas), self.add_field("min_size", "min_size", self.min_size)
            ),
            side_by_side(
                self.add_field("quota", _("Quota"), self.quota, _("For example 500G")),
                self.add_field("objects", _("Maximum number of objects"), self.object_quota),
            ),
        )

    def make_plan(self) -> Plan:
        pool = self._pool
        objects = self.object_quota.text().strip() or "0"
        if not re.fullmatch(r"[0-9]{1,18}", objects):
            raise InvalidInput(_("“{text}” is not a whole number").format(text=objects), field="objects")
        changes = PoolChanges(
            quota_bytes=None if self.quota.text() == self._initial_quota else parse_quota(self.quota.text()),
            quota_objects=None if int(objects) == pool.quota_objects else int(objects),
        )
        if (self.replicas.value(), self.min_size.value()) != (pool.size, pool.min_size):
            changes = replace(changes, size=self.replicas.value(), min_size=self.min_size.value())
        return plan_change_pool(self._state, pool.name, changes, self._cluster_name)
