"""The Geo-replication section of a volume: its sessions, their workers, and the actions on them."""

from collections.abc import Callable, Mapping, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.geo_replication import plans
from nasclustergui.subsystems.gluster.geo_replication.actions import geo_replication_actions
from nasclustergui.subsystems.gluster.geo_replication.dialogs import NewSessionDialog, SessionSettingDialog
from nasclustergui.subsystems.gluster.geo_replication.model import (
    GeoPrerequisites,
    GeoSession,
    SecondaryVolume,
    WorkerStatus,
)
from nasclustergui.subsystems.gluster.geo_replication.read import (
    GsyncdNotInstalled,
    read_config,
    read_prerequisites,
    read_sessions,
)
from nasclustergui.subsystems.gluster.geo_replication.view.rows import geo_rows, geo_tree, session_badge
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.page.selection_card import SelectionCard
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.parts import ContentStack, as_widget, col, stretched


class GeoReplicationSection(GlusterSection):
    """Shows the sessions and a card for the selected one, or an introduction if there are none."""

    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.tree = geo_tree()
        self.action_set = ActionSet(
            self,
            geo_replication_actions(),
            self.tree,
            handlers={"new": self._open_new_session, "settings": self._open_settings},
        )
        self.empty_state_button = self.action_set.create_button("new")
        self.install_button = InstallButton("primary")
        self.details_pane = self.card = SelectionCard(self)
        self.action_bar: ActionBar = self.action_set.create_bar(self.create_refresh_button())
        self.content_stack = ContentStack(
            as_widget(col(self.action_bar, stretched(self.tree), gap=0)), _("Loading sessions…")
        )
        self.setLayout(col(self.content_stack, gap=0))
        self.tree.current_row_changed.connect(lambda _key: self._show_card())
        # Not refreshed automatically: reading the status holds the volume lock for seconds, which makes other commands
        # fail.
        self.reading = self.add_polled_query(self._read_sessions, self._show, self.content_stack)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Geo-replication"), self.action_set)

    def set_section_data(self, view: SectionData) -> None:
        before = self.volume
        super().set_section_data(view)
        if before is None or (view.volume is not None and before.status is not view.volume.status):
            self.reading.refresh()
        self._show()

    def _read_sessions(self, pool: Pool, job: Job) -> tuple[GeoSession, ...] | GsyncdNotInstalled:
        try:
            return read_sessions(pool, self.volume.name, job) if self.volume is not None else ()
        except GsyncdNotInstalled as error:  # shown as an empty state, not as an error
            return error

    # ---- Display

    @property
    def sessions(self) -> tuple[GeoSession, ...]:
        return self.reading.value if isinstance(self.reading.value, tuple) else ()

    def blocked_reason(self) -> str:
        if self.reading.error is not None:
            return _("The geo-replication status is currently unavailable.")
        return super().blocked_reason()

    def _show_empty(self, title: str, text: str, missing: MissingPackages | None) -> None:
        self.content_stack.show_empty("send", title, text, [self.install_button, self.empty_state_button])
        self.install_button.offer(missing)

    def _show(self) -> None:
        volume = self.volume
        result = self.reading.value
        is_stale = self.reading.error is not None
        self._show_rows(is_stale)
        self.action_set.update()
        if is_stale or volume is None or result is None:
            return
        if self.sessions:
            self.content_stack.show_content()
            self.action_bar.set_status(
                _("as of {time}, not refreshed automatically").format(time=short_time(self.reading.read_at))
            )
        elif isinstance(result, GsyncdNotInstalled):
            self._show_empty(_("Geo-replication is not installed"), result.hint, result.missing_packages)
        else:
            text = _(
                "Geo-replication copies every change to a volume in another pool, in the background over "
                "SSH. This volume is not replicated to any other pool."
            )
            self._show_empty(_("No geo-replication sessions"), text, missing=None)

    def _show_rows(self, is_stale: bool) -> None:
        self.tree.update_rows(geo_rows(self.sessions, is_stale))
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._show_card()

    def _show_card(self) -> None:
        session = self.selected_item(GeoSession)
        if session is None:
            self.card.hide()
            return
        facts = [_("user {user}").format(user=session.target.user)]
        if session.last_synced:
            facts.append(_("last synced {time} (node time)").format(time=session.last_synced))
        self.card.show_item(
            name=str(session.target),
            badge=session_badge(session),
            summary=" · ".join(facts),
            note=_session_note(session),
        )

    # ---- Actions

    def action_reading(self) -> object:
        return self.reading.value

    def action_target(self) -> GeoSession | None:
        return self.selected_item(GeoSession)

    def _open_new_session(self) -> None:
        volume = self.volume
        if volume is None:
            return

        def check_nodes(
            target: SecondaryVolume,
            done: Callable[[Sequence[GeoPrerequisites]], object],
            failed: Callable[[NasError], object],
        ) -> Job:
            state = self.state
            return self.reader.read(
                dialog, lambda pool, job: read_prerequisites(pool, target, state, job), done, failed
            )

        def plan(target: SecondaryVolume, ready: Sequence[GeoPrerequisites], start: bool) -> Plan:
            latest = self.volume or volume
            return plans.plan_create(latest, target, ready, self.sessions, self.state, self.reader.cluster_name, start)

        dialog = self.open_form(NewSessionDialog, volume.name, check_nodes, plan)

    def _open_settings(self, session: GeoSession) -> None:
        def opened(config: Mapping[str, str]) -> None:
            def plan(option: str, value: str, current: str) -> Plan:
                return plans.plan_config(session, option, value, current, self.state, self.reader.cluster_name)

            title = _("Settings for the session from {volume} to {target}").format(
                volume=session.volume, target=session.target
            )
            self.open_form(SessionSettingDialog, title, config, plan)

        self.reader.read(self, lambda pool, job: read_config(pool, session, job), opened, self.report_error)


def _session_note(session: GeoSession) -> str:
    faulty = [f"{worker.node}:{worker.brick}" for worker in session.workers if worker.status is WorkerStatus.FAULTY]
    if faulty:
        text = _(
            "The workers for {bricks} keep failing, so changes on these bricks are not replicated. "
            "Common causes are a failed login to the secondary or an unavailable secondary volume. "
            "See /var/log/glusterfs/geo-replication for the reason."
        )
        return text.format(bricks=", ".join(faulty))
    if session.started and not session.paused and WorkerStatus.ACTIVE in session.statuses:
        return _("One brick in each set replicates (active); the others take over if it fails (passive).")
    return ""
