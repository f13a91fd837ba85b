"""What the user has changed about the columns of a table."""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class ColumnChoices:
    """Columns that are not listed are sized and shown automatically.

    Attributes:
        widths: Pixels at 100 % text size, by column number.
        visible: Whether the column is always or never shown, by column number.
    """

    widths: dict[int, int] = field(default_factory=dict)
    visible: dict[int, bool] = field(default_factory=dict)

    def __bool__(self) -> bool:
        return bool(self.widths or self.visible)
