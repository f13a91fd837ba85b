"""Validation of volume names, brick paths and host names.

The gluster CLI cannot be relied on for this. It truncates "/bricks/d1/sp ace" at the space and creates a volume on
"/bricks/d1/sp". It accepts quotes, backslashes, "%" and "..", but those bricks then fail to start. A single path that
is not UTF-8 makes `volume info --xml` print nothing for any volume. All of this was observed with version 10.3; see
docs/design/gluster-facts.md.
"""

import re

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable

MAX_NAME_LENGTH = 128
MAX_VOLFILE_NAME_LENGTH = 240  # "NAME.HOST.PATH-WITH-DASHES.vol" must fit in a file name
RESERVED_NAMES = frozenset({"all", "volume", "help", "gluster_shared_storage"})
NAME_PATTERN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_-]*")
HOST_PATTERN = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]+")
PATH_PUNCTUATION = frozenset("/-_.+=@,~")


def check_volume_name(name: str) -> None:
    """Raise InvalidInput (field "name") unless GlusterFS can create a volume with this name."""
    if not name:
        raise InvalidInput(_("Enter a name for the volume."), field="name")
    if name in RESERVED_NAMES:
        raise _invalid("name", _("The name “{name}” is reserved by GlusterFS.").format(name=name))
    if not NAME_PATTERN.fullmatch(name):
        text = _("“{name}” is not a valid volume name.").format(name=_for_display(name))
        raise _invalid("name", text, _("Use only the letters A to Z, digits, - and _. The name must not start with -."))
    if len(name) > MAX_NAME_LENGTH:
        raise _invalid("name", _("A volume name can have at most {n} characters.").format(n=MAX_NAME_LENGTH))


def check_brick_path(path: str) -> None:
    """Raise InvalidInput (field "path") unless a brick can be created and started at this path."""
    shown = _for_display(path)
    if not path.startswith("/"):
        raise _invalid("path", _("The brick path “{path}” must start with /.").format(path=shown))
    if any("\udc80" <= char <= "\udcff" for char in path):
        text = _("The brick path “{path}” is not valid UTF-8.").format(path=shown)
        raise _invalid("path", text, _("Such a path would prevent GlusterFS from listing any volumes."))
    invalid = next((char for char in path if not (char.isalnum() or char in PATH_PUNCTUATION)), "")
    if invalid:
        text = _bad_character_message(invalid)
        hint = _("Use only letters, digits and the characters - _ . + = @ , ~.")
        raise _invalid("path", text.format(path=shown, character=_for_display(invalid)), hint)
    if {"", ".", ".."} & set(path[1:].rstrip("/").split("/")) or path == "/":
        text = _("The brick path “{path}” must name a directory and must not contain “.”, “..” or empty components.")
        raise _invalid("path", text.format(path=shown))
    if len(path.encode()) > MAX_VOLFILE_NAME_LENGTH:
        raise _invalid("path", _("The brick path “{path}” is too long.").format(path=shown))


def check_host(host: str) -> None:
    """Raise InvalidInput (field "host") unless it is a valid host name or address."""
    if not HOST_PATTERN.fullmatch(host):
        raise _invalid("host", _("“{host}” is not a valid host name.").format(host=_for_display(host)))


def check_volfile_name_length(volume: str, host: str, path: str) -> None:
    """Raise InvalidInput (field "name") if the combined names are too long for GlusterFS's volfile names."""
    if len(f"{volume}.{host}.{path}.vol".encode()) > MAX_VOLFILE_NAME_LENGTH:
        text = _("The volume name {volume} and the brick path {path} are too long when combined.")
        hint = _("Use a shorter volume name or brick path.")
        raise _invalid("name", text.format(volume=volume, path=_for_display(path)), hint)


def _bad_character_message(char: str) -> str:
    if char.isspace() or not char.isprintable():
        return _("The brick path “{path}” contains a space or control character. GlusterFS would truncate it there.")
    if char == ":":
        return _("The brick path “{path}” contains a colon, which GlusterFS does not accept.")
    return _("The brick path “{path}” contains “{character}”, which may prevent the brick from starting.")


def _invalid(field: str, message: str, hint: str = "") -> InvalidInput:
    return InvalidInput(message, field=field, hint=hint)


def _for_display(text: str) -> str:
    """Return the text as one short line, with unprintable characters escaped."""
    shown = printable(text)
    return shown if len(shown) <= 120 else shown[:119] + "…"
