"""The Quotas section of a volume: a tree of limits with their usage, and the actions on them."""

from collections.abc import Callable
from functools import partial

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, is_quota_enabled
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quota import plans
from nasclustergui.subsystems.gluster.quota import text as quota_text
from nasclustergui.subsystems.gluster.quota.actions import quota_actions
from nasclustergui.subsystems.gluster.quota.dialogs import QuotaLimitDialog, QuotaSettingDialog
from nasclustergui.subsystems.gluster.quota.model import QUOTA_SETTINGS, DirectoryQuota, VolumeQuota
from nasclustergui.subsystems.gluster.quota.read import read_directories, read_quota
from nasclustergui.subsystems.gluster.volumes.plans import plan_start
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    Banner,
    ContentStack,
    as_widget,
    col,
    row,
    state_column_width,
    stretched,
)

READ_TIMEOUT_MS = 90_000  # while a node is offline, gluster takes ten seconds for each list


class QuotaSection(GlusterSection):
    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.tree = build_table(_("Directories with limits"), quota_text.quota_columns(), sort_by_severity=False)
        self.tree.set_width(1, state_column_width([word for _state, word in quota_text.status_labels().values()]))
        start = partial(plan_start, force=True)  # starts any missing processes of the volume, including quota daemons
        self.action_set = ActionSet(
            self,
            quota_actions(),
            self.tree,
            handlers={
                "limit": self.open_limit_dialog,
                "edit": self.open_limit_dialog,
                "settings": self.change_settings,
                "start-daemon": lambda: self.propose_with_state(start, self.volume),
            },
        )
        self.first_limit_button = self.action_set.create_button("limit", "primary")
        self.enable_button = self.action_set.create_button("enable", "primary")
        self.start_daemon_button = self.action_set.create_button("start-daemon", small=True)
        self.refresh_button = self.create_refresh_button()
        self.banner = Banner(DisplayState.WARNING, title="", text="", buttons=[self.start_daemon_button])
        self.list_stack = ContentStack(self.tree, loading_text="")
        self.action_bar: ActionBar = self.action_set.create_bar(self.refresh_button)
        self._banner_row = as_widget(row(stretched(self.banner), margins=(12, 8, 12, 8)))
        content = as_widget(col(self.action_bar, self._banner_row, stretched(self.list_stack), gap=0))
        self.stack = ContentStack(content, _("Loading quotas…"))
        self.setLayout(col(self.stack, gap=0))
        # Not refreshed automatically: listing holds the volume lock, which makes other clients' commands fail.
        self.reading = self.add_polled_query(self._read_quota, self._show, self.stack, timeout_ms=READ_TIMEOUT_MS)
        self.setFocusProxy(self.tree)
        self.row_details = RowDetails(self.tree, _("Quota"), self.action_set)

    # ---- Called by the page

    def set_section_data(self, view: SectionData) -> None:
        """Show a new state, and reload the limits if quotas were enabled or disabled."""
        before = self.volume
        super().set_section_data(view)
        if before is not None and view.volume is not None and _reload_key(before) != _reload_key(view.volume):
            self.reading.refresh()
        self._show()

    def select(self, key: str) -> None:
        self.tree.select_key(key)

    # ---- Reading and display

    def _read_quota(self, pool: Pool, job: Job) -> VolumeQuota:
        """Read the quotas in a worker thread.

        No limits are requested if quotas are disabled or the volume is stopped.
        """
        volume = self.volume
        fresh = pool.read_volumes_and_peers(job).volume(volume.name) if volume is not None else None
        return read_quota(pool, fresh, job) if fresh is not None else VolumeQuota(enabled=False)

    def _show(self) -> None:
        volume = self.volume
        quota = self.reading.value
        is_stale = self.reading.error is not None
        if volume is None:
            return
        started = volume.status is VolumeStatus.STARTED
        if not started or not is_quota_enabled(volume.options):
            title, text = _unavailable_text(started)
            self.stack.show_empty("gauge", title.format(volume=volume.name), text, [self.enable_button])
            self.enable_button.setVisible(started)
        elif quota is not None and quota.enabled:
            if not is_stale:
                self.stack.show_content()
            self._show_limits(quota, volume, is_stale)
        elif not is_stale:
            self.stack.show_loading()
        self.action_set.update()

    def _show_limits(self, quota: VolumeQuota, volume: Volume, is_stale: bool) -> None:
        self.action_bar.set_status(quota_text.summary_line(quota, volume.options))
        self.tree.update_rows(quota_text.quota_rows(quota, is_stale))
        if quota.limits:
            self.list_stack.show_content()
        else:
            text = _("Any directory can grow until the volume is full.")
            self.list_stack.show_empty("gauge", _("No limits yet"), text, [self.first_limit_button])
        problem = quota_text.worst_problem(quota) if not is_stale else None
        self._banner_row.setVisible(problem is not None)
        if problem is not None:
            self.banner.set_message(problem.state, problem.title, problem.text)
            self.start_daemon_button.setVisible(problem.can_start_daemon)

    # ---- Actions

    def action_reading(self) -> VolumeQuota | None:
        return self.reading.value

    def row_arguments(self, key: str) -> tuple[str]:
        return (key,)  # The directory

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        return plan_function(self._target(), *arguments)

    def change_settings(self) -> QuotaSettingDialog:
        volume = self._target().volume
        current = {
            setting: volume.options.get(option, default) for setting, (option, default) in QUOTA_SETTINGS.items()
        }
        planner = partial(self.build_action_plan, plans.plan_setting)
        return self.open_form(QuotaSettingDialog, volume.name, current, planner)

    def open_limit_dialog(self, limit: DirectoryQuota | None = None) -> QuotaLimitDialog:
        """Open the dialog for a new limit, or for editing the given one."""
        target = self._target()

        def load_subdirectories(directory: str) -> None:
            self.reader.read(
                dialog,
                lambda pool, job: read_directories(pool, target.volume, directory, job),
                lambda names: dialog.set_listing(directory, names),
                lambda _error: None,
            )

        planner = partial(self.build_action_plan, plans.plan_limit)
        dialog = self.open_form(QuotaLimitDialog, target.volume.name, target.quota.limits, planner)
        dialog.listing_requested.connect(load_subdirectories)
        if limit is not None:
            dialog.prefill(limit, is_object_limit=limit.size_limit is None)
        return dialog

    def _target(self) -> plans.QuotaTarget:
        assert self.volume is not None
        return plans.QuotaTarget(
            self.volume, self.reading.value or VolumeQuota(enabled=False), self.state, self.reader.cluster_name
        )


def _reload_key(volume: Volume) -> tuple[object, ...]:
    """Return the values that determine whether there are limits to read."""
    return volume.status, is_quota_enabled(volume.options)


def _unavailable_text(started: bool) -> tuple[str, str]:
    if not started:
        return _("Volume {volume} is not started"), _(
            "Quotas can only be viewed and changed while the volume is started."
        )
    text = _(
        "Quotas limit the size of a directory or the number of files in it. "
        "When they are enabled, all files are counted first."
    )
    return _("Quotas are disabled on {volume}"), text
