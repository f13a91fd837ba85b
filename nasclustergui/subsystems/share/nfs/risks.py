"""Refuse exports that lose updates or bypass a share's restrictions, unless the administrator accepts that."""

import posixpath
from collections.abc import Collection, Iterable, Iterator
from enum import StrEnum
from ipaddress import ip_network

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.access.grants import has_access_list
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NfsExport, Squash
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


class NfsRisk(StrEnum):
    """The values name the field of the refusal, and the option that accepts the risk."""

    LOST_UPDATES = "accept_lost_updates"
    BYPASS = "accept_nfs_bypass"


def accepted_risks(options: object) -> tuple[NfsRisk, ...]:
    """Return the risks that the options of a command accept."""
    return tuple(risk for risk in NfsRisk if getattr(options, risk, False))


def loses_updates(state: ShareState, export: NfsExport) -> bool:
    """Return whether a client can lose the changes of another one, also through another export."""
    if not export.share_volume.lost_updates_reason or not export.read_write:
        return False
    others = (other for other in state.nfs.exports if other.name != export.name and _overlap(export, other))
    clients = {*export.read_write, *export.read_only, *(client for other in others for client in other.read_write)}
    return len(clients) > 1 or any(client == ALL_CLIENTS or "/" in client for client in clients)


def lost_updates_notes(state: ShareState, exports: Iterable[NfsExport]) -> Iterator[Consequence]:
    if paths := [export.path for export in exports if loses_updates(state, export)]:
        title = _("NFS clients can lose each other's changes in {exports}").format(exports=summarize_names(paths))
        yield Consequence(Severity.INFO, title, failover_advice())


def failover_advice() -> str:
    return _("The exports of a failover volume do not have this fault.")


def check_export_risks(
    state: ShareState, before: NfsExport | None, export: NfsExport, accepted: Collection[NfsRisk]
) -> None:
    """Raise InvalidInput if the export is new or widened, and has a risk that is not accepted."""
    has_more_clients = before is None or _has_more_clients(before, export)
    if has_more_clients and loses_updates(state, export) and NfsRisk.LOST_UPDATES not in accepted:
        text = export.share_volume.lost_updates_reason
        hint = _("Export from a failover volume instead, name a single client, or accept this (--accept-lost-updates).")
        raise InvalidInput(text, hint=hint, field=NfsRisk.LOST_UPDATES)
    if has_more_clients or (before is not None and _squashes_less(before, export)):
        shares = [share for share in state.shares if _bypasses(export, share)]
        _refuse_bypass([export], shares, accepted)


def check_share_risks(
    state: ShareState, before: SmbShare | None, share: SmbShare, accepted: Collection[NfsRisk]
) -> None:
    """Raise InvalidInput if an exported share becomes restricted. Access can always be taken away from one that is."""
    if before is None or not has_access_list(before):
        _refuse_bypass([export for export in state.nfs.exports if _bypasses(export, share)], [share], accepted)


def _bypasses(export: NfsExport, share: SmbShare) -> bool:
    return share.volume == export.volume and share.overlaps(export.directory) and has_access_list(share)


def _refuse_bypass(exports: list[NfsExport], shares: list[SmbShare], accepted: Collection[NfsRisk]) -> None:
    if exports and shares and NfsRisk.BYPASS not in accepted:
        text = _("The clients of NFS export {exports} would reach the files of {shares} without its restrictions.")
        hint = _("Use separate directories, or accept this (--accept-nfs-bypass).")
        paths = summarize_names(export.path for export in exports)
        names = summarize_names(share.name for share in shares)
        raise InvalidInput(text.format(exports=paths, shares=names), hint=hint, field=NfsRisk.BYPASS)


def _overlap(first: NfsExport, second: NfsExport) -> bool:
    directories = (first.directory, second.directory)
    return first.volume == second.volume and posixpath.commonpath(directories) in directories


def _has_more_clients(before: NfsExport, after: NfsExport) -> bool:
    """Return whether an address gains the right to read or to write. Its most specific entry decides that."""
    entries = {*before.read_write, *before.read_only, *after.read_write, *after.read_only}
    return any(_rights(after, entry) > _rights(before, entry) for entry in entries)


def _rights(export: NfsExport, client: str) -> int:
    """Return 2 if the addresses of `client` may write, 1 if they may only read, and otherwise 0."""
    writing = _longest_prefix(export.read_write, client)
    reading = _longest_prefix(export.read_only, client)
    if writing is None:
        return 0 if reading is None else 1
    return 2 if reading is None or writing > reading else 1


def _longest_prefix(entries: Iterable[str], client: str) -> int | None:
    return max((_prefix_length(entry) for entry in entries if _contains(entry, client)), default=None)


def _prefix_length(entry: str) -> int:
    return 0 if entry == ALL_CLIENTS else ip_network(entry).prefixlen


def _contains(entry: str, client: str) -> bool:
    if ALL_CLIENTS in (entry, client):
        return entry == ALL_CLIENTS
    return ip_network(entry).overlaps(ip_network(client)) and _prefix_length(entry) <= _prefix_length(client)


def _squashes_less(before: NfsExport, after: NfsExport) -> bool:
    strictness = (Squash.NONE, Squash.ROOT, Squash.ALL)
    return strictness.index(after.squash) < strictness.index(before.squash)
