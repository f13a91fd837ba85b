"""The list of recent events."""

from nasclustergui.core.events import Event, Severity
from nasclustergui.ui.widgets.event_list import EVENT_ROLE, EventList


def test_current_event_stays_when_a_new_one_displaces_the_oldest(qtbot) -> None:
    events = [Event(1000.0 - age, Severity.INFO, f"Event {age}") for age in range(4)]
    view = EventList()
    qtbot.addWidget(view)
    view.show_events(events[1:])
    view.setCurrentIndex(view.model().index(0))
    view.show_events(events[:-1])
    assert view.currentIndex().data(EVENT_ROLE) == events[1]
