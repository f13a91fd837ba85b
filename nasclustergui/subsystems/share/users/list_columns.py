"""Recognise the columns of a user list, also in those of Microsoft 365, Google Workspace, Synology and PowerShell."""

import re
import unicodedata
from collections.abc import Mapping, Sequence
from enum import Enum, auto


class ListColumn(Enum):
    USER = auto()
    EMAIL = auto()
    NAME = auto()  # A login, a last name or a full name, depending on the other columns
    FULL_NAME = auto()
    FIRST_NAME = auto()
    LAST_NAME = auto()
    PASSWORD = auto()
    PASSWORD_HASH = auto()
    GROUPS = auto()
    UID = auto()
    BLOCKED = auto()
    STATUS = auto()


# Each column's titles, the best first
_TITLES = {
    ListColumn.USER: "username user login samaccountname benutzername benutzer anmeldename userprincipalname "
    "benutzerprinzipalname",
    ListColumn.EMAIL: "emailaddress email primaryemail mail emailadresse",
    ListColumn.NAME: "name",
    ListColumn.FULL_NAME: "fullname displayname realname vollständigername vollername anzeigename",
    ListColumn.FIRST_NAME: "firstname givenname vorname",
    ListColumn.LAST_NAME: "lastname surname familyname nachname familienname",
    ListColumn.PASSWORD: "password passwort kennwort accountpassword initialpassword anfangskennwort",
    ListColumn.PASSWORD_HASH: "passwordhashfunction",
    ListColumn.GROUPS: "groups group gruppen gruppe",
    ListColumn.UID: "uid uidnumber",
    ListColumn.BLOCKED: "blocksignin blockcredential",
    ListColumn.STATUS: "enabled accountenabled status",
}
_REMARKS = re.compile(r"\[.*?\]|\(.*?\)|\b(required|erforderlich)\b")
_INACTIVE = frozenset(("false", "falsch", "no", "nein", "suspended", "disabled", "deactivated", "deaktiviert"))
_TRANSLITERATION = str.maketrans({"ä": "ae", "ö": "oe", "ü": "ue", "ß": "ss", "ø": "oe", "æ": "ae", "ł": "l"})


def normalize(text: str) -> str:
    return unicodedata.normalize("NFKC", text).strip().lower()


def find_columns(cells: Sequence[str]) -> dict[ListColumn, int]:
    """Return the index of each known column. USER is the one that has the logins, if any."""
    keys = [re.sub(r"[\W_]", "", _REMARKS.sub("", normalize(cell))) for cell in cells]
    found = {column: [title for title in titles.split() if title in keys] for column, titles in _TITLES.items()}
    indexes = {column: keys.index(titles[0]) for column, titles in found.items() if titles}
    if len(indexes) < 2:
        return {}
    completes_name = (ListColumn.FIRST_NAME in indexes) != (ListColumn.LAST_NAME in indexes)
    for column in (ListColumn.EMAIL,) if completes_name else (ListColumn.NAME, ListColumn.EMAIL):
        if ListColumn.USER not in indexes and column in indexes:
            indexes[ListColumn.USER] = indexes.pop(column)
    indexes.pop(ListColumn.EMAIL, None)
    return indexes


def can_form_logins(indexes: Mapping[ListColumn, int]) -> bool:
    return len(indexes.keys() & {ListColumn.FIRST_NAME, ListColumn.LAST_NAME, ListColumn.NAME}) > 1


def full_name_of(values: Mapping[ListColumn, str]) -> str:
    return values.get(ListColumn.FULL_NAME, "").strip() or _joined_name(values)


def login_of(values: Mapping[ListColumn, str], *, is_formed: bool) -> str:
    """Leave out the domain of an address. A formed login is like "anna.mueller"."""
    if not is_formed:
        return re.sub(r"@[\w-]+(\.[\w-]+)+$", "", normalize(values.get(ListColumn.USER, "")))
    decomposed = unicodedata.normalize("NFKD", normalize(_joined_name(values)).translate(_TRANSLITERATION))
    letters = "".join(char for char in decomposed if not unicodedata.combining(char) and char not in "'’")
    return ".".join(_words(letters))


def is_blocked(values: Mapping[ListColumn, str]) -> bool:
    blocked, status = (normalize(values.get(column, "")) for column in (ListColumn.BLOCKED, ListColumn.STATUS))
    return blocked in ("yes", "true", "ja", "wahr") or status in _INACTIVE


def _joined_name(values: Mapping[ListColumn, str]) -> str:
    first = values.get(ListColumn.FIRST_NAME, "").strip()
    last = values.get(ListColumn.LAST_NAME, "").strip()
    name = values.get(ListColumn.NAME, "").strip()
    if first and last:
        return f"{first} {last}"
    words = _words(normalize(name))
    is_full_name = len(words) > 1 and not set(words).isdisjoint(_words(normalize(first or last)))
    return name if is_full_name else f"{first} {name} {last}".strip()


def _words(text: str) -> list[str]:
    return re.findall(r"[^\s,.]+", text)
