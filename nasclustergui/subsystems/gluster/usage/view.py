"""The Usage tab of a volume."""

from nasclustergui.core.i18n import N_
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.usage.actions import usage_actions
from nasclustergui.subsystems.gluster.usage.target import gluster_usage_target
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.usage.browser import UsageBrowser
from nasclustergui.ui.widgets.parts import col, stretched


class UsageSection(GlusterSection):
    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self.browser = UsageBrowser(context, context.usage_scans)
        self.tree = self.browser.tree
        self.action_set = ActionSet(self, usage_actions(), self.tree, handlers={"scan": self.browser.start_scan})
        self.action_bar: ActionBar = ActionBar(self.action_set.bar_buttons(), left_widgets=self.browser.controls)
        self.setLayout(col(self.action_bar, stretched(self.browser), gap=0))
        self.setFocusProxy(self.tree)
        self.browser.status_changed.connect(self._show_status)
        self.browser.filter_reset_requested.connect(self.filter_reset_requested)

    def set_section_data(self, view: SectionData) -> None:
        is_first = self.section_data is None
        super().set_section_data(view)
        self.browser.set_target(gluster_usage_target(view.volume, view.state) if view.volume else None)
        if is_first:
            self.browser.load("/")

    def select(self, key: str) -> None:
        self.browser.open_directory(key)

    def action_reading(self) -> bool:
        return self.browser.scan is not None

    def _show_status(self, text: str) -> None:
        self.action_set.update()
        self.action_bar.set_status(text)
