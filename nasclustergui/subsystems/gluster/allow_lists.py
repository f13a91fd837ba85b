"""The lists in auth.allow that the application manages. `client_access.py` has the steps that change them."""

from collections.abc import Mapping

from nasclustergui.subsystems.gluster.model import MANAGED_OPTION, GlusterState

ALLOW_OPTION = "auth.allow"
NO_CLIENTS = ("127.0.0.1",)  # The list cannot be empty.


def managed_allow_list(options: Mapping[str, str]) -> tuple[str, ...]:
    """Return the entries of auth.allow, or () if it is not managed, admits everybody or names subdirectories."""
    value = options.get(ALLOW_OPTION, "*")
    entries = tuple(value.split(","))
    return entries if options.get(MANAGED_OPTION) == "on" and "*" not in entries and "(" not in value else ()


def inherited_allow_list(state: GlusterState) -> tuple[str, ...]:
    """Return the entries for a new volume: those that all managed volumes share, or () if there is no such volume."""
    lists = [entries for volume in state.volumes if (entries := managed_allow_list(volume.options))]
    if not lists:
        return ()
    return tuple(entry for entry in lists[0] if all(entry in other for other in lists)) or NO_CLIENTS
