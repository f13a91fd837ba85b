"""Format table rows as CSV that a spreadsheet shows as it is. No Qt."""

import csv
import io
import re
from collections.abc import Iterable, Iterator, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.ui.tables.cell import Row, cell_text

BYTE_ORDER_MARK = "\ufeff"  # Without it, Excel does not read the file as UTF-8
_FORMULA = re.compile(r"[\t\r\n]|\s*[=+\-@\uff1d\uff0b\uff0d\uff20]")
_PLAIN_INTEGER = re.compile(r"0|[1-9][0-9]{0,10}")  # Longer ones are shown with an exponent
_MONTH = r"(?:jan|feb|m[aä]r|apr|ma[iy]|jun|jul|aug|sep|o[ck]t|nov|de[cz])[a-z]{0,6}"
_NUMBER_OR_DATE = re.compile(rf"(?=.*\d)(?:[\d\W]|[et](?=[\d+-])|[ap]m|{_MONTH})+", re.IGNORECASE)
_MAX_CONVERTED_LENGTH = 40  # No number or date is longer
_BOOLEANS = frozenset({"true", "false", "wahr", "falsch"})


def spreadsheet_text(text: str) -> str:
    """Put an apostrophe before a text that a spreadsheet would run as a formula or turn into a number or date."""
    if _PLAIN_INTEGER.fullmatch(text):
        return text
    is_converted = len(text) <= _MAX_CONVERTED_LENGTH and (_NUMBER_OR_DATE.fullmatch(text) or text.lower() in _BOOLEANS)
    return f"'{text}" if is_converted or _FORMULA.match(text) else text


def format_csv(titles: Mapping[int, str], rows: Iterable[Row]) -> str:
    """Return these columns of the rows and their descendants. If there are any, a last column names the parent."""
    flattened = list(_with_parents(rows, parent=""))
    has_children = any(row.children for row, _parent in flattened)
    output = io.StringIO()
    writer = csv.writer(output, quoting=csv.QUOTE_ALL)
    header = [*titles.values(), _("Parent")] if has_children else titles.values()
    writer.writerow(map(spreadsheet_text, header))
    for row, parent in flattened:
        texts = [cell_text(row.cells[column]) if column < len(row.cells) else "" for column in titles]
        writer.writerow(map(spreadsheet_text, [*texts, parent] if has_children else texts))
    return BYTE_ORDER_MARK + output.getvalue()


def _with_parents(rows: Iterable[Row], parent: str) -> Iterator[tuple[Row, str]]:
    for row in rows:
        yield row, parent
        if row.children:
            yield from _with_parents(row.children, parent=row.cells[0].text)
