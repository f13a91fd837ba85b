"""The plan steps that write the node list, and that trust the host keys in it."""

import shlex
from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, as_bookkeeping
from nasclustergui.session.node_list.driver import TRUST, EventIsListed, HostKeysAreKnown
from nasclustergui.session.node_list.model import STEP_COMMAND, NodeEvent
from nasclustergui.session.session import NODE_LIST_DRIVER


def record_step(event: NodeEvent, *arguments: str) -> Step:
    """Return the step that records the event on all nodes that respond. It precedes the change of the profile."""
    words = (event.value, *arguments)
    step = Step(_("Update the node list for other administrators"), "", _command(words), NODE_LIST_DRIVER)
    is_listed = EventIsListed(shlex.join(words)).as_postcondition(_("The nodes have the new node list"), timeout=0)
    return as_bookkeeping(step.with_postconditions(is_listed))


def trust_step(host: str, keys: Sequence[str]) -> Step:
    """Return the step that makes these the host's only keys in the application's known_hosts file."""
    title = _("Trust the listed host keys of {host}").format(host=host)
    step = Step(title, "", _command((TRUST, host, *keys)), NODE_LIST_DRIVER, risk=Risk.CAUTION)
    description = _("The host keys of {host} are stored").format(host=host)
    return step.with_postconditions(HostKeysAreKnown(host, tuple(keys)).as_postcondition(description, timeout=0))


def _command(words: Sequence[str]) -> Command:
    return Command((*STEP_COMMAND, *words, "--yes"), needs_root=False)
