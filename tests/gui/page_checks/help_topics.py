"""Check that F1 has a topic of the manual for every page and tab."""

from nasclustergui.core.manual import HOME_TOPIC, find_topic
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.window.help.topics import TAB_TOPICS, screen_topic
from nasclustergui.window.main_window import MainWindow
from tests.gui.page_checks.walker import PageChecker

SAMPLE_TOPICS = {("gluster", "peers"): "peers", ("docker", "scaling"): "scaling"}


class HelpTopicChecker(PageChecker):
    """Reports places without a topic of their own, and topics of tabs that do not exist."""

    includes_embedded_pages = True

    def __init__(self, window: MainWindow) -> None:
        super().__init__()
        self._topics = {(page_id, ""): screen_topic(page) for page_id, page in window.pages.items()}

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        self._topics[page_id, tabs.current_id] = screen_topic(page)

    def finish(self) -> None:
        for place, topic in self._topics.items():
            if topic == HOME_TOPIC or not find_topic(topic, "en"):
                self.faults.append(f"{place} has no topic")
        self.faults += [f"{place} is in TAB_TOPICS, but is no tab" for place in TAB_TOPICS if place not in self._topics]
        for place, expected in SAMPLE_TOPICS.items():
            if (topic := self._topics.get(place)) != expected:
                self.faults.append(f"{place} has the topic {topic}, not {expected}")
