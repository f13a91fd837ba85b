"""Find the nodes that an event is about."""

import re

from nasclustergui.core.events import Event
from nasclustergui.core.profile import Profile

_HOST_NAME = re.compile(r"\w+(?:[.-]+\w+)*")


class EventNodeMatcher:
    """Recognizes the nodes of one cluster by name or address."""

    def __init__(self, profile: Profile) -> None:
        self._names = {node.host: node.name for node in profile.nodes}
        self._names |= {node.name: node.name for node in profile.nodes}

    def mentioned_nodes(self, event: Event) -> frozenset[str]:
        """Return all nodes that the event names."""
        words = (event.subject, *_HOST_NAME.findall(f"{event.title} {event.text}"))
        return frozenset(self._names[word] for word in words if word in self._names)

    def affected_nodes(self, event: Event) -> frozenset[str]:
        """Return the event's subject if that is a node, and otherwise the nodes that it names."""
        return frozenset({self._names[event.subject]}) if self.is_node(event.subject) else self.mentioned_nodes(event)

    def is_node(self, subject: str) -> bool:
        return subject in self._names
