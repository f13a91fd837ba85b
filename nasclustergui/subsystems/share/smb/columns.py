"""SMB shares as table columns and as JSON data."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.objects import smb_share_path
from nasclustergui.subsystems.share.availability import serving_nodes, share_status
from nasclustergui.subsystems.share.config.parameters import parse_list, share_purpose, share_spec
from nasclustergui.subsystems.share.model.imports import import_status_text
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.size_limits.usage import used_bytes
from nasclustergui.ui.tables.cell import Cell
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_text_rows
from nasclustergui.ui.theme.states import DisplayState


class ShareFigures(NamedTuple):
    """The cells of a share for which other subsystems are needed too."""

    size: Cell
    used_bytes: int | None
    protection: Cell


def share_columns(state: ShareState) -> list[Column[SmbShare]]:
    return [
        Column(_("Name"), lambda share: share.name, ColumnKind.NAME, width=170, icon="folder"),
        Column(_("Status"), partial(share_status, state), ColumnKind.STATE, width=140),
        Column(_("Directory"), _location_text, ColumnKind.ELIDED, width=190),
        Column(_("Access"), _access_text, width=150),
        Column(_("Users"), users_text, width=STRETCH),
        Column(_("Networks"), _networks_text, width=130, hide_below_width=950),
        Column(pgettext("SMB", "Sessions"), partial(session_count, state), ColumnKind.COUNT),
    ]


def columns_with_figures(state: ShareState, figures_of: Callable[[SmbShare], ShareFigures]) -> list[Column[SmbShare]]:
    """Add the size and the protection. On a small screen, they take the place of the directory and the networks."""
    name, status, directory, access, users, networks, sessions = share_columns(state)
    return [
        name,
        status._replace(value=partial(_status_with_import, state)),
        Column(
            _("Size"),
            lambda share: figures_of(share).size,
            width=160,
            sort_by=lambda share: figures_of(share).used_bytes,
        ),
        Column(_("Protection"), lambda share: figures_of(share).protection, ColumnKind.STATE, width=170),
        directory._replace(hide_below_width=1250),
        access._replace(hide_below_width=950),
        users,
        networks._replace(hide_below_width=1400),
        sessions,
    ]


def _status_with_import(state: ShareState, share: SmbShare) -> tuple[str, ...]:
    """An unfinished import takes the place of a healthy status, and follows any other."""
    display_state, text = share_status(state, share)
    status = state.import_status(share.name)
    if status is None:
        return display_state, text
    if display_state is not DisplayState.OK:
        return display_state, text, import_status_text(status)
    return DisplayState.WARNING if status.needs_attention else DisplayState.INFO, import_status_text(status)


def share_table(state: ShareState, shares: Sequence[SmbShare], health: ObjectHealth) -> list[tuple[str, ...]]:
    paths = [smb_share_path(share.name) for share in shares]
    return health.add_to_table(build_text_rows(share_columns(state), shares), paths)


def share_json(state: ShareState, share: SmbShare) -> dict[str, Any]:
    return {
        **to_json_data(share_spec(share)),
        "purpose": share_purpose(share),
        "used_bytes": used_bytes(state, share),
        "path": share.path,
        "in_registry": share.in_registry,
        "nodes": list(share.nodes),
        "serving_nodes": serving_nodes(state, share),
        "sessions": session_count(state, share),
        "import_status": state.import_status(share.name),
        "parameters": dict(share.parameters),
        "inherited_parameters": dict(share.inherited_parameters),
    }


def _location_text(share: SmbShare) -> str | None:
    return f"{share.volume}:/{share.directory}" if share.volume else share.path or None


def _access_text(share: SmbShare) -> str:
    if not parse_smb_bool(share.parameter_value("read only", "yes")):
        return _("read and write")
    return _("write list only") if share.parameter_value("write list") else _("read-only")


def users_text(share: SmbShare) -> str:
    spec = share_spec(share)
    everyone = _("all users and guests") if spec.guest else _("all users")
    has_write_list = bool(share.parameter_value("write list"))  # It overrides the read list.
    reader_text = _("{name} (read-only unless in the write list)") if has_write_list else _("{name} (read-only)")
    readers = (reader_text.format(name=name) for name in spec.readers)
    users = [_("the user of the same name") if name == "%S" else name for name in spec.users]
    text = ", ".join([*(name for name in users or [everyone] if name not in spec.readers), *readers])
    excluded = ", ".join(parse_list(share.parameter_value("invalid users")))
    return _("{users}, except {names}").format(users=text, names=excluded) if excluded else text


def _networks_text(share: SmbShare) -> str:
    """A client must pass the lists of [global] when it connects, and then those of the share."""
    server = _admitted_hosts_text(share.inherited_parameters)
    own = _admitted_hosts_text({**share.inherited_parameters, **share.parameters})
    return own if server in (own, _("all")) else f"{own} ([global]: {server})"


def _admitted_hosts_text(parameters: Mapping[str, str]) -> str:
    """With both lists, Samba admits the hosts that are in `hosts allow`, and also those that are in neither."""
    allowed = parameters.get("hosts allow", "")
    denied = parameters.get("hosts deny", "")
    if not denied:
        return allowed or _("all")
    entries = set(parse_list(denied.upper()))
    if entries & {"ALL", "0.0.0.0/0"} and "EXCEPT" not in entries:
        return allowed or _("none")
    others = _("all except {networks}").format(networks=denied)
    return f"{allowed}; {others}" if allowed else others


def session_count(state: ShareState, share: SmbShare) -> int | None:
    is_unknown = any(node.sessions_error for node in state.nodes if node.name in share.nodes)
    return None if is_unknown else len(state.sessions_of(share))
