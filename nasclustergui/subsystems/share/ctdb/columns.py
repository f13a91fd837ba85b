"""The share nodes as table columns and as JSON data."""

from functools import partial
from typing import Any

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.share.availability import displayed_node_status
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


def node_columns(state: ShareState) -> list[Column[str]]:
    """Return the columns for a list of node names."""
    leader = state.ctdb.leader if state.ctdb else ""
    return [
        Column(
            _("Node"),
            lambda name: (name, _("leader") if name == leader else ""),
            ColumnKind.NAME,
            width=160,
            icon="server",
        ),
        Column(_("Status"), partial(displayed_node_status, state), ColumnKind.STATE, width=160),
        Column(_("Floating addresses"), lambda name: ", ".join(state.addresses_on(name)) or None, width=200),
        Column(pgettext("SMB", "Sessions"), partial(_session_count, state), ColumnKind.COUNT),
        Column(_("Version"), lambda name: _node(state, name).samba_version or None, hide_below_width=900),
        Column(_("Details"), lambda name: _node(state, name).fault_text or None, width=STRETCH),
    ]


def node_json(state: ShareState, name: str) -> dict[str, Any]:
    node = _node(state, name)
    member = state.ctdb_member(name)
    return {
        "node": name,
        "healthy": displayed_node_status(state, name)[0] is DisplayState.OK,
        "ctdb_flags": [flag.lower() for flag in member.flags] if member else None,
        "leader": state.ctdb is not None and state.ctdb.leader == name,
        "addresses": state.addresses_on(name),
        "sessions": _session_count(state, name),
        "failed_checks": to_json_data(node.failed_checks),
        "version": node.samba_version,
        "domain": node.domain,
        "error": node.fault_text,
    }


def _node(state: ShareState, name: str) -> ShareNode:
    return state.node(name) or ShareNode(name, error=_("The node is not listed as a share node in the profile."))


def _session_count(state: ShareState, name: str) -> int | None:
    node = _node(state, name)
    return None if node.error or node.sessions_error else len(state.sessions_on(name))
