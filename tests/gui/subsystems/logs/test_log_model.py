"""The model of the filtered log entries."""

from nasclustergui.subsystems.logs.model import LogEntry, LogPosition, LogSeverity
from nasclustergui.subsystems.logs.page.log_model import LogModel
from nasclustergui.subsystems.logs.read.timeline import text_filter


def file_entry(text: str) -> LogEntry:
    position = LogPosition("", 5, 100)
    return LogEntry(node="a", source="x.log", at=1, severity=LogSeverity.INFO, unit="x", text=text, position=position)


def test_entry_appears_when_a_later_line_matches_the_filter() -> None:
    model = LogModel()
    model.set_filter(text_filter("signal", is_regex=False))
    model.add_new_entries([file_entry("crash")])
    assert model.visible_entries == []
    model.add_new_entries([file_entry("crash\nsignal 11")])
    assert [entry.text for entry in model.visible_entries] == ["crash\nsignal 11"]
