"""Derive problems and events from the state of the nodes."""

from collections.abc import Collection, Iterable, Iterator, Sequence

from nasclustergui.core.disks import find_mount_point
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.events import Action, Event, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import format_percent, format_size, short_time
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState

DISK_FULL_PERCENT = 90.0
MEMORY_FULL_PERCENT = 95.0
ALL_UNREACHABLE_KEY = "nodes/all"
SYSTEM_DISK_MOUNTS = ("/", "/var")  # If these are full, all services on the node suffer.


def problems(state: NodesState, powered_on: Collection[str] = ()) -> tuple[Problem, ...]:
    """Return the problems of all nodes. `powered_on` names unreachable nodes that are known to be running."""
    node_problems = list(_all_unreachable_problems(state, powered_on))
    for node in state.nodes:
        node_problems.extend(_connection_problems(node))
        if node.online:
            node_problems.extend(_sudo_problems(node))
            node_problems.extend(_disk_problems(node))
            node_problems.extend(_memory_problems(node))
    return tuple(node_problems)


def without_covered_disks(all_problems: Sequence[Problem], state: NodesState) -> list[Problem]:
    """Drop the warnings about full data disks that a service already reports as its own problem."""
    covered_keys = set()
    for node_name, path in (place for problem in all_problems for place in problem.covered_paths):
        node = state.node(node_name)
        mount = find_mount_point(path, [fs.mount for fs in node.filesystems]) if node else None
        if mount and mount not in SYSTEM_DISK_MOUNTS:
            covered_keys.add(_disk_problem_key(node_name, mount))
    return [problem for problem in all_problems if problem.key not in covered_keys]


def _disk_problem_key(node: str, mount: str) -> str:
    return f"nodes/{node}/disk/{mount}"


def _all_unreachable_problems(state: NodesState, powered_on: Collection[str]) -> Iterator[Problem]:
    """Yield a problem if all nodes are unreachable at once, which points to the network rather than the nodes."""
    if len(state.nodes) < 2 or any(node.connection_state is not LinkState.LOST for node in state.nodes):
        return
    cause = _common_text(map(_error_text, state.nodes))
    hint = _common_text(node.hint for node in state.nodes)
    is_default_hint = hint == Unreachable(node="").hint  # the default hint is written for a single node
    if powered_on:
        title = _("No node is reachable over SSH")
        text = _("Not all nodes are down: a service is responding on {nodes}.").format(
            nodes=summarize_names(sorted(powered_on))
        )
        check = _("Check the SSH servers from the nodes' consoles, and check the firewall and jump host.")
        show_hint = bool(cause) and not is_default_hint  # don't advise resetting a node that is running
    else:
        title = _("No node is responding")
        text = _(
            "Either all nodes are down and clients cannot access their files, or only this workstation "
            "cannot reach them."
        )
        check = _("Check this workstation's network, then the switch and power supply that the nodes share.")
        show_hint = bool(cause) or not is_default_hint
    advice = tuple(filter(None, (hint if show_hint else "", check, _("Ask a user whether the files are accessible."))))
    retry = Action("gluster.read", subject="", label=_("Connect now"))
    yield Problem(
        key=ALL_UNREACHABLE_KEY,
        severity=Severity.CRITICAL,
        title=title,
        text=join_sentences(cause, text),
        advice=advice,
        action=retry,
        urgency=Urgency.CLUSTER_BLOCKED,
    )


def _common_text(texts: Iterable[str]) -> str:
    """Return the text if all texts are equal, otherwise ""."""
    first, *others = set(texts)
    return "" if others else first


def _connection_problems(node: NodeState) -> Iterator[Problem]:
    key = f"nodes/{node.name}/link"
    if node.connection_state is LinkState.LOGIN_REFUSED:
        title = connection_refusal_title((node,))
        text = join_sentences(_error_text(node))
        advice = (node.hint,) if node.hint else ()
        log_in = Action("nodes.connect", node.name, _("Connect…"))
        yield Problem(
            key=key,
            severity=Severity.WARN,
            title=title,
            text=text,
            advice=advice,
            action=log_in,
            subject=node.name,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            unreachable_node=node.name,
        )
    if node.connection_state is not LinkState.LOST:
        return
    title = (_("{node} is hung") if node.is_unresponsive else _("{node} is not responding")).format(node=node.name)
    last_seen = (
        _("Last seen {time}.").format(time=short_time(node.last_seen_at))
        if node.last_seen_at
        else _("Not seen in this session.")
    )
    check = node.hint or _("Check the node's power and network connection, then its SSH server.")
    text = join_sentences(_error_text(node), last_seen)
    name = node.name
    steps = (check, _("Do not reboot other nodes until {node} is back online.").format(node=name))
    retry = Action("nodes.retry", name, _("Connect now"))
    # List a hung node before the services that hang because of it.
    urgency = Urgency.NODE_BLOCKED if node.is_unresponsive else Urgency.CAUSES_OTHER_PROBLEMS
    yield Problem(
        key=key,
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=steps,
        action=retry,
        subject=name,
        since=node.last_seen_at,
        urgency=urgency,
        unreachable_node=name,
    )


def connection_refusal_title(nodes: Sequence[NodeState]) -> str:
    """Return the title for a refused connection. The cause (host key or login) must be the same for all nodes."""
    names = ", ".join(node.name for node in nodes)
    if nodes[0].host_key_untrusted:
        return _("No connection to {names}: a host key is not trusted").format(names=names)
    return ngettext("Login to {names} was refused", "Logins to {names} were refused", len(nodes)).format(names=names)


def _error_text(node: NodeState) -> str:
    """Return the node's error message without the leading node name."""
    return _without_node_name(node.error, node.name)


def _without_node_name(message: str, node: str) -> str:
    text = message.removeprefix(f"{node}: ")
    return text[:1].upper() + text[1:]


def _sudo_problems(node: NodeState) -> Iterator[Problem]:
    if (refusal := node.sudo_refusal) is None:
        return
    consequence = _("Checks that need root did not run there, so faults may go unnoticed.")
    yield Problem(
        key=f"nodes/{node.name}/sudo",
        severity=Severity.WARN,
        title=_("sudo on {node} refuses commands").format(node=node.name),
        text=join_sentences(_without_node_name(refusal.message, node.name), consequence),
        advice=(refusal.hint,) if refusal.hint else (),
        action=Action("nodes.retry", node.name, _("Connect now")),
        subject=node.name,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS,
    )


def _disk_problems(node: NodeState) -> Iterator[Problem]:
    for fs in node.filesystems:
        if fs.size and fs.used_percent >= DISK_FULL_PERCENT:
            title = _("{mount} on {node} is {percent} full")
            title = title.format(mount=fs.mount, node=node.name, percent=format_percent(fs.used_percent))
            text = _("Free space: {free}.").format(free=format_size(fs.free))
            if fs.mount == find_mount_point("/var/lib", [each.mount for each in node.filesystems]):
                text = join_sentences(text, _("This is the system disk. When it is full, the node's services fail."))
            advice = _("Free up space on {mount}, or enlarge it.").format(mount=fs.mount)
            show_disks = Action("nodes.disks", node.name, _("Show disks"))
            yield Problem(
                key=_disk_problem_key(node.name, fs.mount),
                severity=Severity.WARN,
                title=title,
                text=text,
                advice=(advice,),
                action=show_disks,
                subject=node.name,
            )


def _memory_problems(node: NodeState) -> Iterator[Problem]:
    sample = node.last_sample
    if sample is None or not sample.memory_total or sample.memory_percent < MEMORY_FULL_PERCENT:
        return
    title = _("{node} has only {free} of memory available").format(
        node=node.name, free=format_size(sample.memory_available)
    )
    text = _("With less than {percent} available, the kernel may kill services.").format(
        percent=format_percent(100 - MEMORY_FULL_PERCENT)
    )
    advice = _("Find the process that is using up the memory.")
    terminal = Action("terminal.open", node.name, _("Open terminal"))
    yield Problem(
        key=f"nodes/{node.name}/memory",
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=(advice,),
        action=terminal,
        subject=node.name,
    )


def change_events(old: NodesState, new: NodesState) -> tuple[Event, ...]:
    pairs = ((old.node(node.name), node) for node in new.nodes)
    return tuple(event for before, node in pairs if before for event in _node_changes(before, node, new.read_at))


def _node_changes(before: NodeState, node: NodeState, at: float) -> list[Event]:
    name = node.name
    if before.online and node.connection_state is LinkState.LOST:
        return [
            Event(
                at=at,
                severity=Severity.CRITICAL,
                title=_("{node} became unreachable").format(node=name),
                text=node.error,
                subject=name,
            )
        ]
    if before.connection_state is LinkState.LOST and node.online:
        return [Event(at=at, severity=Severity.OK, title=_("{node} is back online").format(node=name), subject=name)]
    if before.last_sample and node.last_sample and node.last_sample.uptime + 1 < before.last_sample.uptime:
        return [Event(at=at, severity=Severity.INFO, title=_("{node} was rebooted").format(node=name), subject=name)]
    return []
