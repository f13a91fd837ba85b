"""The short texts about a cluster in the sidebar and the status bar."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.machines.health import connection_refusal_title
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState


def profile_summary(profile: Profile) -> str:
    n = len(profile.nodes)
    parts = [ngettext("{n} node", "{n} nodes", n).format(n=n), profile.location]
    if profile.is_recording:
        parts.append(_("recording"))
    elif profile.read_only:
        parts.append(_("read-only"))
    return " · ".join(filter(None, parts))


def staleness_notes(state: ClusterState) -> list[str]:
    """Return short descriptions of what is not up to date."""
    notes = []
    refused = [node for node in state.nodes.nodes if node.connection_state is LinkState.LOGIN_REFUSED]
    offline = [
        node.name
        for node in state.nodes.nodes
        if not node.online and node.connection_state is not LinkState.LOGIN_REFUSED
    ]
    if offline:
        text = ngettext("{names} is not responding", "{names} are not responding", len(offline))
        notes.append(text.format(names=", ".join(offline)))
    refused_groups = (
        [node for node in refused if node.host_key_untrusted],
        [node for node in refused if not node.host_key_untrusted],
    )
    notes += [connection_refusal_title(group) for group in refused_groups if group]
    for subsystem, subsystem_state in state.subsystem_states:
        if subsystem.id in state.read_errors:
            at = short_time(state.read_at.get(subsystem.id))
            notes.append(_("{service} as of {time}").format(service=subsystem.name, time=at))
        elif stale_text := subsystem.stale_parts_text(subsystem_state):
            notes.append(stale_text)
    for subsystem in state.never_read_subsystems:
        if subsystem.id in state.read_errors:
            notes.append(_("{service} status is unavailable").format(service=subsystem.name))
    return notes


def connection_summary(state: ClusterState) -> tuple[str, str]:
    """Return the sidebar's summary, such as "SSH 6 of 7 · SERVICE 3 of 3", and a warning state if incomplete."""
    nodes = state.nodes.nodes
    online = sum(node.online for node in nodes)
    statuses = [(_("SSH {online} of {nodes}").format(online=online, nodes=len(nodes)), online == len(nodes))]
    statuses += (
        subsystem.sidebar_status(subsystem_state, state.read_errors.get(subsystem.id))
        for subsystem, subsystem_state in state.subsystem_states
    )
    text = " · ".join(text for text, _is_complete in statuses if text)
    return text, "" if all(is_complete for _text, is_complete in statuses) else "warn"
