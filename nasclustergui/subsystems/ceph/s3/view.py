"""The tabs for buckets and S3 users."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.text import printable
from nasclustergui.core.unchanged import LastResultCache
from nasclustergui.subsystems.ceph.gateways.actions import setup_action
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import columns, user_plans
from nasclustergui.subsystems.ceph.s3.client_settings import client_access
from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
from nasclustergui.subsystems.ceph.s3.model import BUCKETS_TAB, AccessKey, Bucket, ExpiryRule, ObjectStore, S3User
from nasclustergui.subsystems.ceph.s3.texts import rule_text
from nasclustergui.subsystems.ceph.table import CephTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import Column, build_rows
from nasclustergui.ui.widgets.parts import as_widget, row

_CHILD_SEPARATOR = "\t"  # Between the keys of a row and its child; neither a user nor a bucket can contain it.


def create_table(tab: str, reader: BackgroundReader[CephManager], profile: Profile) -> CephTable:
    return BucketTable(reader, profile, tab) if tab == BUCKETS_TAB else UserTable(reader, profile, tab)


def _child_row(parent: Row, item: AccessKey | ExpiryRule, icon: str, remark: str) -> Row:
    name = Cell(printable(item.id), CellKind.NAME, icon=icon, secondary_text=remark, tip=remark)
    return Row(f"{parent.key}{_CHILD_SEPARATOR}{item.id}", (name,), data=item)


def _bucket_rows(store: ObjectStore, stale: bool) -> list[Row]:
    rows = build_rows(columns.bucket_columns(store), store.buckets, lambda bucket: bucket.name, stale)
    return [
        each._replace(children=tuple(_child_row(each, rule, "timer", rule_text(rule)) for rule in bucket.rules))
        for each, bucket in zip(rows, store.buckets, strict=True)
    ]


def _user_rows(store: ObjectStore, stale: bool) -> list[Row]:
    rows = build_rows(columns.user_columns(store), store.users, lambda user: user.id, stale)
    return [
        each._replace(children=tuple(_child_row(each, key, "key-round", columns.key_remark(key)) for key in user.keys))
        for each, user in zip(rows, store.users, strict=True)
    ]


class _ObjectStoreTable(CephTable):
    """A table with the details of the selected row. Its rows are built again only for a new listing."""

    def __init__(
        self,
        reader: BackgroundReader[CephManager],
        profile: Profile,
        tab: str,
        table_columns: Sequence[Column[Any]],
        build: Callable[[ObjectStore, bool], list[Row]],
    ) -> None:
        cache = LastResultCache[list[Row]]()

        def build_cached(state: CephState, stale: bool) -> list[Row]:
            store = state.object_store
            is_stale = stale or bool(store.error or store.usage_error)
            return cache.get_or_compute((store, is_stale), partial(build, store, is_stale))

        super().__init__(
            reader, profile, tab=tab, table_columns=table_columns, build_rows=build_cached, is_tree=True, has_pane=True
        )
        self.action_set.handlers["connect"] = self._show_connection

    def status_text(self) -> str:
        store = self.state.object_store if self.state else ObjectStore()
        if store.other_zones and store.zone and not (store.error or store.usage_error):
            text = _("Zone {zone}. Not shown: {zones}.")
            return text.format(zone=store.zone.name, zones=summarize_names(store.other_zones))
        return store.error or store.usage_error

    def placeholder_text(self, state: CephState) -> str:
        store = state.object_store
        if not store.is_loaded:
            return _("Listing the users and buckets…")
        return join_sentences(_("The users and buckets have not been read."), store.error) if store.error else ""

    def _show_connection(self, item: Bucket | S3User) -> None:
        user_id, bucket = (item.owner, item.name) if isinstance(item, Bucket) else (item.id, "")
        try:
            access = client_access(self.state, self._profile.name, user_id, bucket=bucket)
        except NasError as error:
            self.report_error(error)
        else:
            self.show_dialog(ConnectionDialog(access, user_id, self._profile, self.window()))


class BucketTable(_ObjectStoreTable):
    """The buckets with their expiry rules. While there are none, it offers the next step towards the first."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile, tab: str) -> None:
        super().__init__(reader, profile, tab, columns.bucket_columns(ObjectStore()), _bucket_rows)
        self.next_step_buttons = [
            self.action_set.create_button(action_id, "primary")
            for action_id in (setup_action().id, "create-user", "create")
        ]
        self._button_row = as_widget(row(*self.next_step_buttons))

    def row_arguments(self, key: str) -> Sequence[object]:
        return key.split(_CHILD_SEPARATOR, 1)

    def empty_state(self) -> tuple[str, str, str, Sequence[Any]] | None:
        store = self.state.object_store
        if not store.is_loaded or store.error:
            return None
        steps = (
            (_("S3 is not set up"), _("Gateways offer Ceph's storage to S3 clients, such as backup programs.")),
            (_("No S3 users yet"), _("Each bucket belongs to a user, whose key gives access to it.")),
            (_("No buckets yet"), _("Create one here, or with an S3 client.")),
        )
        position = 0 if store.zone is None else 1 + bool(store.users)
        for index, step_button in enumerate(self.next_step_buttons):
            step_button.setHidden(index != position)
        return ("boxes", *steps[position], [self._button_row])


class UserTable(_ObjectStoreTable):
    """The users with their access keys."""

    def __init__(self, reader: BackgroundReader[CephManager], profile: Profile, tab: str) -> None:
        super().__init__(reader, profile, tab, columns.user_columns(ObjectStore()), _user_rows)
        self.action_set.handlers["create-key"] = partial(self._propose_new_key, user_plans.plan_create_key)
        self.action_set.handlers["rotate"] = partial(self._propose_new_key, user_plans.plan_rotate_key)

    def row_arguments(self, key: str) -> Sequence[object]:
        return key.split(_CHILD_SEPARATOR, 1)[-1:]

    def placeholder_text(self, state: CephState) -> str:
        return super().placeholder_text(state) or _("No S3 users yet")

    def _propose_new_key(self, plan_function: Callable[..., Plan], item: S3User | AccessKey) -> None:
        self.start_action(plan_function, item.id, user_plans.new_key_id())
