"""One kind of storage to choose, with its space and its speed."""

from typing import NamedTuple

from PySide6.QtWidgets import QRadioButton

from nasclustergui.core.i18n import _
from nasclustergui.core.units import NBSP, format_decimal
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, col


class SmbSpeed(NamedTuple):
    """Rates over SMB as fractions of a single server's, from the section Performance of README.md."""

    list_folders: float
    read_small_files: float
    create_small_files: float


FAILOVER_SPEED = SmbSpeed(list_folders=0.79, read_small_files=0.69, create_small_files=0.03)
GLUSTER_SPEED = SmbSpeed(list_folders=0.003, read_small_files=0.014, create_small_files=0.011)


def speed_note() -> str:
    """The figures are from the results in docs/bench.md."""
    return _(
        "Full speed is that of a single server without copies, in a test lab rather than on these machines. "
        "Creating small files is slow with both kinds, since each file waits until its copies are safely stored. "
        "Side by side, a failover volume created 29 a second, 1.5 times as many as GlusterFS, "
        "and read them 25 times as fast."
    )


class StorageCard(Panel):
    def __init__(self, title: str, summary: str, speed: SmbSpeed) -> None:
        self.radio = QRadioButton(title)
        self.facts = FactGrid()
        self._summary = summary
        self._speed = speed
        text = Label(summary, "caption", "text_secondary", wrap=True)
        super().__init__(col(self.radio, self.facts, text, FLEXIBLE_SPACE, gap=8, margins=(14, 12, 14, 12)))
        self.radio.toggled.connect(lambda is_chosen: self.set_colors(border="accent" if is_chosen else "line"))

    def show_space(self, space: str) -> None:
        facts = (
            Fact(_("Usable space"), space),
            Fact(_("Listing folders"), _percent_text(self._speed.list_folders)),
            Fact(_("Reading small files"), _percent_text(self._speed.read_small_files)),
            Fact(_("Creating small files"), _percent_text(self._speed.create_small_files)),
        )
        self.facts.show_facts(facts, stale=not self.radio.isEnabled())
        lines = (f"{fact.name}: {fact.value}." for fact in facts)
        self.radio.setAccessibleDescription(" ".join((*lines, self._summary)))


def _percent_text(fraction: float) -> str:
    percent = round(100 * fraction, 1)
    number = format_decimal(percent, digits=0 if percent.is_integer() else 1)
    return _("{percent} of full speed").format(percent=f"{number}{NBSP}%")
