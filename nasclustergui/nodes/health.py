"""What is wrong with the machines, and what changed between two readings."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.i18n import _, few, ngettext, sentences
from nasclustergui.core.units import NB, clock, percent, size
from nasclustergui.nodes.model import Link, NodesState, NodeState

FULL_PERCENT = 90.0
MEMORY_PERCENT = 95.0


def problems(state: NodesState, running: Collection[str] = ()) -> tuple[Problem, ...]:
    """`running`: silent nodes that are known to run."""
    found = list(_nobody(state, running))
    for node in state.nodes:
        found.extend(_link(node))
        if node.online:
            found.extend(_disks(node))
            found.extend(_memory(node))
    return tuple(found)


def _nobody(state: NodesState, running: Collection[str]) -> Iterator[Problem]:
    """All silent at once: more likely the way to them than each of them."""
    if len(state.nodes) < 2 or any(node.link is not Link.LOST for node in state.nodes):
        return
    cause, hint = _shared(map(_said, state.nodes)), _shared(node.hint for node in state.nodes)
    usual = hint == Unreachable("").hint  # it looks at each node alone
    if running:
        title = _("No node answers over SSH")
        text = _("Not all are off: a service answers on {nodes}.").format(nodes=few(sorted(running)))
        check = _("Check the SSH servers at the nodes' consoles, and the way to them: firewall, jump host.")
        helps = bool(cause) and not usual  # nobody is sent to reset what runs
    else:
        title = _("No node answers")
        text = _("Either all are off, and nobody can use their files, or this computer alone does not reach them.")
        check = _("Check this computer's network, then the switch and the power that the nodes share.")
        helps = bool(cause) or not usual
    todo = tuple(filter(None, (hint if helps else "", check, _("Ask somebody whether the files can be used."))))
    retry = Action("gluster.read", "", _("Connect now"))
    yield Problem("nodes/all", Severity.CRITICAL, title, sentences(cause, text), todo, retry, urgency=5)


def _shared(texts: Iterable[str]) -> str:
    """What all of them say, "" if they differ."""
    first, *others = set(texts)
    return "" if others else first


def _link(node: NodeState) -> Iterator[Problem]:
    key = f"nodes/{node.name}/link"
    if node.link is Link.REFUSED:
        title, text = refusal((node,)), sentences(_said(node))
        todo = (node.hint,) if node.hint else ()
        log_in = Action("nodes.connect", node.name, _("Connect…"))
        yield Problem(key, Severity.WARN, title, text, todo, log_in, node.name, urgency=1, silent=node.name)
    if node.link is not Link.LOST:
        return
    title = (_("{node} hangs") if node.hangs else _("{node} does not answer")).format(node=node.name)
    seen = _("Last seen {time}.").format(time=clock(node.seen_at)) if node.seen_at else _("Not seen in this session.")
    check = node.hint or _("Check its power and its network, then its SSH server.")
    text, name = sentences(_said(node), seen), node.name
    steps = (check, _("Do not restart other nodes until {node} is back.").format(node=name))
    retry = Action("nodes.retry", name, _("Connect now"))
    urgency = 4 if node.hangs else 1  # what hangs there too is no help to begin with
    yield Problem(key, Severity.CRITICAL, title, text, steps, retry, name, node.seen_at, urgency, silent=name)


def refusal(nodes: Sequence[NodeState]) -> str:
    """Who refuses whom, of nodes that are alike in that."""
    names = ", ".join(node.name for node in nodes)
    if nodes[0].untrusted:
        return _("No connection to {names}: a host key is not trusted").format(names=names)
    return ngettext("{names} does not let us in", "{names} do not let us in", len(nodes)).format(names=names)


def _said(node: NodeState) -> str:
    """Its error without its name."""
    text = node.error.removeprefix(f"{node.name}: ")
    return text[:1].upper() + text[1:]


def _disks(node: NodeState) -> Iterator[Problem]:
    for fs in node.filesystems:
        if fs.size and fs.used_percent >= FULL_PERCENT:
            title = _("{mount} on {node} is {percent} full")
            title = title.format(mount=fs.mount, node=node.name, percent=percent(fs.used_percent))
            text = _("{free} are free.").format(free=size(fs.free))
            todo = _("Free space or add bricks before writes fail.")
            look = Action("nodes.disks", node.name, _("Look at the disks"))
            key = f"nodes/{node.name}/disk/{fs.mount}"
            yield Problem(key, Severity.WARN, title, text, (todo,), look, node.name)


def _memory(node: NodeState) -> Iterator[Problem]:
    sample = node.sample
    if sample is None or not sample.memory_total or sample.memory_percent < MEMORY_PERCENT:
        return
    title = _("{node} has {free} of memory left").format(node=node.name, free=size(sample.memory_available))
    text = _("Below {percent} free the kernel may end services.").format(percent=f"5{NB}%")
    todo = _("See which process grows before it is too late.")
    terminal = Action("terminal.open", node.name, _("Open terminal"))
    yield Problem(f"nodes/{node.name}/memory", Severity.WARN, title, text, (todo,), terminal, node.name)


def changes(old: NodesState, new: NodesState) -> tuple[Event, ...]:
    pairs = ((old.node(node.name), node) for node in new.nodes)
    return tuple(event for before, node in pairs if before for event in _node_changes(before, node, new.read_at))


def _node_changes(before: NodeState, node: NodeState, at: float) -> list[Event]:
    name = node.name
    if before.online and node.link is Link.LOST:
        return [Event(at, Severity.CRITICAL, _("{node} stopped answering").format(node=name), node.error, name)]
    if before.link is Link.LOST and node.online:
        return [Event(at, Severity.OK, _("{node} answers again").format(node=name), "", name)]
    if before.sample and node.sample and node.sample.uptime + 1 < before.sample.uptime:
        return [Event(at, Severity.INFO, _("{node} was restarted").format(node=name), "", name)]
    return []
