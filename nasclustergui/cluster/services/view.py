"""The table of the services that are registered in etcd. Those of Consul are on its own page."""

from collections.abc import Callable, Sequence
from functools import partial

from nasclustergui.cluster.services import plans
from nasclustergui.cluster.services.actions import service_actions
from nasclustergui.cluster.services.columns import instance_columns
from nasclustergui.cluster.services.dialogs import RegisterInEtcdDialog
from nasclustergui.cluster.services.model import ServiceCatalog, ServiceInstance
from nasclustergui.cluster.services.read import read_catalog
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.objects import (
    node_paths,
    registered_service_path,
)
from nasclustergui.core.services import FOLLOW_SERVICE_ACTION
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button

POLL_INTERVAL_MS = 5000
READ_TIMEOUT_MS = 60_000


class ServicesSection(ActionTable):
    """`cluster_state` returns the window's latest state."""

    filter_placeholder = N_("Filter services")
    state: ServiceCatalog

    def __init__(self, reader: BackgroundReader[Session], cluster_state: Callable[[], ClusterState]) -> None:
        self._cluster_state = cluster_state
        profile = cluster_state().profile
        super().__init__(
            reader,
            profile,
            loading_text=_("Loading services…"),
            tree=build_table(_("Services"), instance_columns(), flat=True),
            rows_factory=_instance_rows,
            actions=service_actions(),
        )
        self._first_buttons = [self.action_set.create_button("create")]
        self.action_set.handlers = {"create": self._register, "follow": self._follow, "remove": self._deregister}
        self.catalog_query = self.add_polled_query(
            self._read, self._show, interval_ms=POLL_INTERVAL_MS, timeout_ms=READ_TIMEOUT_MS
        )
        self.stack.retry_requested.connect(self.catalog_query.refresh)

    def create_new(self) -> None:
        self.trigger_action("create")

    def status_text(self) -> str:
        instance = self.selected_item(ServiceInstance)
        balancers = self._cluster_state().state_of(BALANCER)
        if instance is None or balancers is None:
            return ""
        names = {
            follower.balancer
            for follower in balancers.service_followers
            if follower.settings is not None
            and (follower.settings.store, follower.settings.service) == (instance.store, instance.service)
        }
        return _("Used by: {balancers}").format(balancers=", ".join(sorted(names))) if names else ""

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("Programs and load balancers find a registered service by its name.")
        return "route", _("No services are registered"), text, self._first_buttons

    def _read(self, session: Session, job: Job) -> ServiceCatalog:
        return read_catalog(session, job, stores=[StoreKind.ETCD])

    def _show(self) -> None:
        self.show_state(self.catalog_query.value, self.catalog_query.error)

    def describe_row(self, row: Row) -> RowDescription:
        instance = row.data
        assert isinstance(instance, ServiceInstance)
        path = registered_service_path(instance.store, instance.service)
        return RowDescription(_("Instance"), path, depends_on=node_paths([instance.node]))

    def _register(self) -> None:
        assert self.state.etcd is not None
        self.open_plan_dialog(RegisterInEtcdDialog(self.state.etcd, self._cluster_state().profile, self.window()))

    def _follow(self, instance: ServiceInstance) -> None:
        self.command_requested.emit(f"{FOLLOW_SERVICE_ACTION}:{instance.store}/{instance.service}")

    def _deregister(self, instance: ServiceInstance) -> None:
        etcd = self.state.etcd
        assert etcd is not None
        nodes = (instance.node,)
        self.propose(
            partial(plans.plan_deregister, etcd, instance.service, nodes, self._profile, instance_id=instance.id)
        )


def _instance_rows(catalog: ServiceCatalog, is_stale: bool) -> list[Row]:
    def key(instance: ServiceInstance) -> str:
        return f"{instance.store}/{instance.service}/{instance.node}/{instance.id}"

    return build_rows(instance_columns(), catalog.instances, key, stale=is_stale)
