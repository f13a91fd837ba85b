"""Read a list of users from CSV, as spreadsheets save it."""

import csv
import io
import re
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.text_encoding import decode_text, has_byte_order_mark
from nasclustergui.subsystems.share.users.list_columns import (
    ListColumn,
    can_form_logins,
    find_columns,
    full_name_of,
    is_blocked,
    login_of,
    normalize,
)
from nasclustergui.subsystems.share.users.validation import parse_full_name, validate_account_name

MAX_FILE_BYTES = 2**20
MAX_USERS = 500
_SEPARATORS = ",;\t|"
_MAX_TITLE_LINES = 50
_WORKBOOK_SIGNATURES = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")
# What a spreadsheet makes of a long number, or of a text that starts with "=".
_CONVERTED_VALUE = re.compile(r"\d([.,]\d+)?E\+\d+|#(NAME\?|VALUE!|WERT!|REF!|N/A)")
# What Google and PowerShell export in place of a password
_HIDDEN_PASSWORD = re.compile(r"\*+|System\.Security\.SecureString")


@dataclass(frozen=True)
class ListedUser:
    """One row. If it has an `error`, the other values may be missing."""

    line: int
    name: str
    password: Secret | None = None
    groups: tuple[str, ...] = ()
    uid: int | None = None
    error: str = ""
    full_name: str = ""


@dataclass(frozen=True)
class UserList:
    """The rows of a file.

    Attributes:
        has_guessed_passwords: Whether the file is not in Unicode, and that matters for a password.
        has_formed_logins: Whether it has no column for them, so that they are formed from first and last names.
    """

    users: tuple[ListedUser, ...]
    ignored_columns: tuple[str, ...] = ()
    has_guessed_passwords: bool = False
    has_formed_logins: bool = False
    has_password_column: bool = True


@dataclass(frozen=True)
class _Header:
    line: int
    separator: str
    titles: Sequence[str]
    indexes: Mapping[ListColumn, int]
    is_padded: bool


def parse_user_list(content: bytes) -> UserList:
    """Raises InvalidInput if the file as a whole is unusable. A bad row is returned with its error."""
    if content.startswith(_WORKBOOK_SIGNATURES):
        raise InvalidInput(_("This file is a workbook."), hint=_("Save it as CSV."), field="file")
    text = decode_text(content, _("The user list"), allow_windows_1252=True)
    is_windows_1252 = not has_byte_order_mark(content) and text.encode() != content
    text = text.replace("\n\N{BYTE ORDER MARK}", "\n")  # of joined files
    lines = io.StringIO(text.rstrip("\x1a"), newline=None).readlines()
    header = _find_header(lines)
    users = tuple(_parse_row(line, cells, header) for line, cells in _rows(lines, header))
    if not 0 < len(users) <= MAX_USERS:
        raise InvalidInput(_("The list must have 1 to {n} users.").format(n=MAX_USERS), field="file")
    ignored = (title for index, title in enumerate(header.titles) if title and index not in header.indexes.values())
    has_special_characters = any(user.password and not user.password.isascii() for user in users)
    return UserList(
        users,
        tuple(ignored),
        has_guessed_passwords=has_special_characters and is_windows_1252,
        has_formed_logins=ListColumn.USER not in header.indexes,
        has_password_column=ListColumn.PASSWORD in header.indexes,
    )


def _find_header(lines: Sequence[str]) -> _Header:
    message = ""
    for number, line in enumerate(lines[:_MAX_TITLE_LINES], start=1):
        for separator in _SEPARATORS:
            cells = next(csv.reader([line[: csv.field_size_limit()]], delimiter=separator, skipinitialspace=True))
            indexes = find_columns(cells)
            titles = [cell.strip() for cell in cells]
            if ListColumn.USER in indexes or can_form_logins(indexes):
                return _Header(number, separator, titles, indexes, is_padded=f"{separator} " in line)
            if indexes:
                message = _("The header in line {line} has no column for the user name.").format(line=number)
    if message:
        raise InvalidInput(message, hint=columns_hint(), field="file")
    hint = join_sentences(_("Add a first line that names the columns, with the same separator."), columns_hint())
    raise InvalidInput(_("The file has no header row."), hint=hint, field="file")


def columns_hint() -> str:
    return _("The columns are User, Password, and optionally Full name, Groups and UID.")


def _rows(lines: Sequence[str], header: _Header) -> Iterator[tuple[int, list[str]]]:
    """Yield the first line number and the cells of each row that is neither empty nor the header again."""
    rows = csv.reader(lines[header.line :], delimiter=header.separator, skipinitialspace=header.is_padded, strict=True)
    line = header.line + 1
    try:
        for cells in rows:
            stripped = [cell.strip() for cell in cells]
            if any(stripped) and stripped != header.titles:
                yield line, cells
            line = header.line + rows.line_num + 1
    except csv.Error:
        text = _("The quotation marks in line {line} do not enclose a whole cell.")
        raise InvalidInput(text.format(line=line), field="file") from None


def _parse_row(line: int, cells: Sequence[str], header: _Header) -> ListedUser:
    values = {column: cells[index] for column, index in header.indexes.items() if index < len(cells)}
    name = login_of(values, is_formed=ListColumn.USER not in header.indexes)
    if any(cell.strip() for cell in cells[len(header.titles) :]):
        return ListedUser(line, name="", error=_("The row has more cells than the header."))
    if any(separator in name for separator in _SEPARATORS):  # The name is not shown, since it includes the password.
        return ListedUser(line, name="", error=_("The row has another separator than the header."))
    entries = (normalize(entry).removeprefix("@") for entry in re.split(r"[,;|\n]", values.get(ListColumn.GROUPS, "")))
    groups = tuple(dict.fromkeys(filter(None, entries)))
    if not name:
        return ListedUser(line, name, error=_("Enter a name."))
    for column, accounts in ((ListColumn.USER, (name,)), (ListColumn.GROUPS, groups)):
        try:
            for account in accounts:
                validate_account_name(account)
        except InvalidInput as error:  # It is not quoted: a stray separator can move part of the password there.
            text = _("No user name can be formed from this name. Add a column User.")
            if column in header.indexes:
                title = header.titles[header.indexes[column]]
                text = _("The column “{title}” has an invalid name.").format(title=title)
            return ListedUser(line, "" if column is ListColumn.USER else name, error=join_sentences(text, error.hint))
    if is_blocked(values):
        return ListedUser(line, name, error=_("The list marks this account as disabled. Remove the row."))
    if values.get(ListColumn.PASSWORD_HASH, "").strip():
        return ListedUser(line, name, error=_("The password is a hash, which Samba cannot use."))
    try:
        password = _parse_password(values.get(ListColumn.PASSWORD, ""))
        uid = _parse_id(values.get(ListColumn.UID, "").strip())
        return ListedUser(line, name, password, groups, uid, full_name=parse_full_name(full_name_of(values)))
    except InvalidInput as error:
        return ListedUser(line, name, error=error.message_with_hint)


def _parse_password(text: str) -> Secret | None:
    if not text.strip() or _HIDDEN_PASSWORD.fullmatch(text.strip()):
        return None
    if text != text.strip():
        raise InvalidInput(_("The password begins or ends with a space."))
    if _CONVERTED_VALUE.fullmatch(text):
        raise InvalidInput(_("The spreadsheet has converted the password. Format the column as text."))
    return Secret(unicodedata.normalize("NFC", text))  # As keyboards type it


def _parse_id(text: str) -> int | None:
    if not text:
        return None
    if not re.fullmatch(r"[0-9]{1,10}", text):
        raise InvalidInput(_("The UID must consist of digits only."))
    return int(text)
