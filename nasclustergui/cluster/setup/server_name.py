"""The name under which clients know the file server. It is a NetBIOS name that is also valid in DNS."""

import re
import unicodedata

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.description_syntax import shorten
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.setup.model import DEFAULT_NAME, DEFAULT_WORKGROUP

SERVER_NAME_FIELD = "services.server_name"
_MAX_LENGTH = 15
_NAME = re.compile(r"(?!\d+$)[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?")
_RESERVED_NAMES = ("localhost", DEFAULT_WORKGROUP.lower())


def server_name_error(name: str, description: ClusterDescription) -> InvalidInput | None:
    if len(name) > _MAX_LENGTH or not _NAME.fullmatch(name):
        text = _("“{value}” cannot be the server's name.")
        hint = _("Use up to 15 letters from A to Z, digits and hyphens, with at least one letter.")
    elif name.lower() in _RESERVED_NAMES:
        text = _("“{value}” cannot be the server's name.")
        hint = _("Clients use this name for something else.")
    elif any(machine.name == name.lower() for machine in description.machines):
        text = _("“{value}” is the name of a machine.")
        hint = _("The server needs a name of its own, which keeps working when that machine fails.")
    else:
        return None
    return InvalidInput(text.format(value=shorten(name)), field=SERVER_NAME_FIELD, hint=hint)


def suggest_server_name(description: ClusterDescription) -> str:
    """Return the cluster's name in the characters that are allowed, or else a general name that no machine has."""
    letters = unicodedata.normalize("NFKD", description.name.casefold()).encode("ascii", "ignore").decode()
    derived = re.sub(r"[^a-z0-9]+", "-", letters).strip("-")
    candidates = (derived, derived.partition("-")[0], DEFAULT_NAME.lower(), "fileserver")
    return next((name for name in candidates if server_name_error(name, description) is None), "")
