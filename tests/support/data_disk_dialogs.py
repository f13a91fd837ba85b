"""The dialog that replaces a disk, with made-up readings."""

from collections.abc import Callable
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.replace_disk.dialog import ReplaceDataDiskDialog
from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.support.data_disk_states import NEW, dead_osd, facts_of


class FactsReader(BackgroundReader[Any]):
    """Answers every reading at once with its `facts`."""

    def __init__(self, facts: DiskReplacementFacts) -> None:
        super().__init__()
        self.facts = facts

    def read(self, owner: Any, work: Any, on_done: Callable[..., object], on_failed: Any) -> Job:
        on_done(self.facts)
        return Job("read")


def replace_disk_dialog(window: QWidget | None) -> ReplaceDataDiskDialog:
    return ReplaceDataDiskDialog(dead_osd(), "", "", FactsReader(facts_of(dead_osd(), NEW)), window)
