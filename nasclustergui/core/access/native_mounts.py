"""Who can mount a GlusterFS volume. Both the volumes and the shares on them need this."""

import re
from collections.abc import Iterator, Mapping
from functools import partial

from nasclustergui.core.access.clients import ClientFilter, is_within
from nasclustergui.core.access.model import ANY_USER, ANYONE, ROOT, Grant, Resource, Rights, Route
from nasclustergui.core.gluster_switches import is_on

MOUNT_ACCESS_OPTIONS = (
    "auth.allow",
    "auth.reject",
    "auth.ssl-allow",
    "server.ssl",
    "server.root-squash",
    "server.all-squash",
)
_UNEVALUATED_SYNTAX = re.compile(r"[(!|\s]|(^|,)all(,|$)", re.IGNORECASE)  # Such as subdirectories and negations


def native_mount_grants(volume: str, options: Mapping[str, str] | None) -> Iterator[Grant]:
    """Yield a grant for each admitted address. `options` are those that are set, or None if they are unknown."""
    grant = partial(Grant, Resource(Route.GLUSTERFS, volume), ANYONE, Route.GLUSTERFS, volume)
    if options is None:
        yield grant(Rights.NOT_CHECKED)
        return
    lists = {name: options[name] for name in ("auth.allow", "auth.reject") if name in options}
    if any(map(_UNEVALUATED_SYNTAX.search, lists.values())):
        yield grant(Rights.NOT_CHECKED, note="; ".join(map(" = ".join, lists.items())))
        return
    denied = [entry for entry in lists.get("auth.reject", "").split(",") if entry.lower() not in ("", "none")]
    needs_certificate = is_on(options.get("server.ssl", ""))
    # A certificate whose name is listed is admitted from any address.
    allowed = "*" if needs_certificate and "auth.ssl-allow" in options else lists.get("auth.allow", "*")
    for entry in filter(None, allowed.split(",")):
        if not is_within(entry, denied):
            yield grant(
                Rights.NOT_CHECKED if needs_certificate else Rights.READ_WRITE,
                clients=ClientFilter.of([entry], denied),
                acts_as=_file_identity(options),
                note="server.ssl = on" if needs_certificate else "",
            )


def _file_identity(options: Mapping[str, str]) -> str:
    if is_on(options.get("server.all-squash", "")):
        return "nobody"
    return ANY_USER if is_on(options.get("server.root-squash", "")) else ROOT
