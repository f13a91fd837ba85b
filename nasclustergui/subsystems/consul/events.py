"""Timeline events. Faults reach the timeline as problems."""

from collections.abc import Iterator

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.keyvalue.nodes.health import node_events
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.model import SERVER_SERVICE, ConsulState


def events(before: ConsulState, state: ConsulState) -> tuple[Event, ...]:
    if before.token_access != state.token_access:  # Another token shows other entries, although nothing has happened.
        return ()
    return (
        *_leader_events(before, state),
        *_member_events(before, state),
        *_service_events(before, state),
        *_lost_lock_events(before, state),
        *node_events(before.node_records, state.node_records, state.read_at),
    )


def _leader_events(before: ConsulState, state: ConsulState) -> Iterator[Event]:
    if state.leader is not None and (before.leader is None or before.leader.address != state.leader.address):
        name = state.leader.display_name
        yield Event(state.read_at, Severity.INFO, _("{node} is now the Consul leader").format(node=name), subject=name)


def _member_events(before: ConsulState, state: ConsulState) -> Iterator[Event]:
    for node in state.nodes:
        previous = before.nodes_by_name.get(node.name)
        if previous is None and node.is_alive:
            title = _("{node} joined Consul").format(node=node.display_name)
        elif previous is not None and previous.status is not node.status:
            _display_state, status = wording.member_badge(node.status)
            title = _("Consul agent {node}: {status}").format(node=node.display_name, status=status)
        else:
            continue
        yield Event(state.read_at, Severity.WARN if node.is_down else Severity.INFO, title, subject=node.display_name)


def _service_events(before: ConsulState, state: ConsulState) -> Iterator[Event]:
    """Yield at most two events per node, since an agent brings or takes all its services at once."""
    if before.instances == state.instances:
        return
    earlier = _services_by_node(before)
    current = _services_by_node(state)
    for node in sorted(earlier | current):
        name = state.display_name(node)
        old = earlier.get(node, set())
        new = current.get(node, set())
        changes = {
            _("Registered in Consul on {node}: {services}"): new - old,
            _("Deregistered from Consul on {node}: {services}"): old - new,
        }
        for title, services in changes.items():
            if services:
                text = title.format(node=name, services=summarize_names(sorted(services)))
                yield Event(state.read_at, Severity.INFO, text, subject=name)


def _services_by_node(state: ConsulState) -> dict[str, set[str]]:
    services: dict[str, set[str]] = {}
    for instance in state.instances:
        if instance.name != SERVER_SERVICE:
            services.setdefault(instance.node, set()).add(instance.id)
    return services


def _lost_lock_events(before: ConsulState, state: ConsulState) -> Iterator[Event]:
    ended = {session.id for session in before.sessions} - {session.id for session in state.sessions}
    for session in sorted(ended.intersection(state.own_lock_keys_by_session)):
        title = _("This window has lost the lock or leadership {name}").format(
            name=state.own_lock_keys_by_session[session]
        )
        yield Event(state.read_at, Severity.WARN, title, _("Stop any work that relied on it."))
