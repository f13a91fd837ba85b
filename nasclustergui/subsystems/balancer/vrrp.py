"""Parse and edit the virtual IPs in keepalived.conf. Edits preserve every byte of unrelated lines."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text_file import LineEdits, TextFile
from nasclustergui.subsystems.balancer.model import FAULT_PRIORITY_DROP, VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.vrrp_source import effective_lines

TRACK_SCRIPT = "nas_haproxy"  # the track script for new virtual IPs
FAILURE_PRIORITY_DROP = 100  # how far the priority drops while HAProxy is down; exceeds the spread of all priorities
_WORD_PATTERN = re.compile(r"""[{}]|"[^"]*"?|'[^']*'?|[#!].*|[^\s"'#!{}]+""")
_TRACKER_BLOCKS = ("vrrp_script", "vrrp_track_process", "vrrp_track_file", "track_file")
_TRACK_OPTIONS = ("track_script", "track_process", "track_file")
_GLOBAL_DEFS = """\
global_defs {
    enable_script_security
    script_user root
}
"""
_TRACK_SCRIPT_BLOCK = f"""\
vrrp_script {TRACK_SCRIPT} {{
    script "/usr/bin/systemctl is-active --quiet haproxy"
    interval 1
    fall 2
    weight -{FAILURE_PRIORITY_DROP}
    user root
}}
"""


@dataclass
class KeepalivedBlock:
    """An option or block: its words, its first and last line (0-based), and its children."""

    words: list[str]
    first_line: int
    last_line: int
    children: list[KeepalivedBlock] = field(default_factory=list)

    def child(self, word: str) -> KeepalivedBlock | None:
        return next((part for part in self.children if part.words[0] == word), None)

    def value(self, word: str, default: str = "") -> str:
        """Return the first value of an option."""
        option = self.child(word)
        return option.words[1] if option and len(option.words) > 1 else default

    def number(self, word: str, default: int = 0) -> int:
        """Return an option's value as an integer, dropping any fraction."""
        text = self.value(word).partition(".")[0]
        return int(text) if re.fullmatch(r"-?[0-9]{1,9}", text) else default

    def entries(self, word: str) -> tuple[KeepalivedBlock, ...]:
        return tuple(entry for part in self.children if part.words[0] == word for entry in part.children)


@dataclass(frozen=True)
class VrrpInstanceSpec:
    """The desired `vrrp_instance` in the file of one node.

    Attributes:
        unicast_source_ip, unicast_peers: The node's own address and those of the other nodes. Without peers, multicast
            is used.
        version, advert_interval: The VRRP version and the advertisement interval in seconds; the same on all nodes.
        password: Used only for a new block.
    """

    name: str
    addresses: tuple[str, ...]
    router_id: int
    interface: str = ""
    priority: int = 100
    unicast_source_ip: str = ""
    unicast_peers: tuple[str, ...] = ()
    version: str = "3"  # has no authentication, but allows sub-second intervals: failover takes 2 s instead of 4 s
    advert_interval: str = "0.5"
    password: str = ""


@lru_cache(16)
def parse(raw: bytes) -> KeepalivedBlock:
    """Parse the file into one block. The result is cached and must not be modified.

    A brace may be on a line of its own, and an unclosed block ends with the file. Raise InvalidInput if the file's
    parameters cannot be expanded (see `vrrp_source`).
    """
    lines = raw.decode(TextFile(raw).encoding).split("\n")
    root = KeepalivedBlock([""], 0, len(lines) - 1)
    blocks = [root]
    for number, line in effective_lines(lines):
        option: KeepalivedBlock | None = None
        for word in _words(line):
            if word == "{":
                blocks.append(blocks[-1].children[-1] if blocks[-1].children else KeepalivedBlock([""], number, number))
                blocks[-1].last_line = root.last_line
                option = None
            elif word == "}":
                if len(blocks) > 1:
                    blocks.pop().last_line = number
                option = None
            elif option:
                option.words.append(word)
            else:
                option = KeepalivedBlock([word], number, number)
                blocks[-1].children.append(option)
    return root


def _words(line: str) -> Iterator[str]:
    """Yield the words of a line, without quotes and comments."""
    for match in _WORD_PATTERN.finditer(line):
        if match[0][0] in "#!":
            return
        yield match[0].strip("\"'") or '""'


@lru_cache(16)
def parse_instances(raw: bytes) -> tuple[VirtualIp, ...]:
    """Return the virtual IPs in one node's file. Each has a single router, whose node is ""."""
    parts = parse(raw).children
    trackers = {part.words[1]: part for part in parts if part.words[0] in _TRACKER_BLOCKS and len(part.words) > 1}
    groups = _sync_groups(raw)
    blocks = [part for part in parts if part.words[0] == "vrrp_instance"]
    return tuple(_parse_instance(part, trackers, groups.get(" ".join(part.words[1:2]))) for part in blocks)


def _parse_instance(
    block: KeepalivedBlock, trackers: Mapping[str, KeepalivedBlock], group: KeepalivedBlock | None
) -> VirtualIp:
    entries = block.entries("virtual_ipaddress") + block.entries("virtual_ipaddress_excluded")
    name = " ".join(block.words[1:2])
    addresses = tuple(entry.words[0] for entry in entries)
    router = VrrpRouter(
        "",
        base_priority=block.number("priority", 100),
        instance=name,
        nopreempt=block.child("nopreempt") is not None,
        priority_drop_on_failure=_failure_drop(block, trackers, group),
    )
    return VirtualIp(
        name=name,
        addresses=addresses,
        router_id=block.number("virtual_router_id"),
        interface=block.value("interface"),
        routers=(router,),
    )


def _failure_drop(
    instance: KeepalivedBlock, trackers: Mapping[str, KeepalivedBlock], group: KeepalivedBlock | None
) -> int:
    """Return how far the instance's priority drops when its trackers fail, or `FAULT_PRIORITY_DROP`.

    A tracker without a weight causes a fault; a sync group ignores weights by default.
    """
    weights = []
    for owner in filter(None, (instance, group)):
        for entry in (entry for word in _TRACK_OPTIONS for entry in owner.entries(word)):
            tracker = trackers.get(entry.words[0])
            inline_options = KeepalivedBlock([""], 0, 0, [KeepalivedBlock(entry.words[1:] or [""], 0, 0)])
            if tracker is not None:
                weights.append(abs(inline_options.number("weight", tracker.number("weight"))))
    if 0 in weights:
        return FAULT_PRIORITY_DROP
    ignores_weights = group is not None and group.child("sync_group_tracking_weight") is None
    return 0 if ignores_weights else min(sum(weights), FAULT_PRIORITY_DROP - 1)


def _sync_groups(raw: bytes) -> dict[str, KeepalivedBlock]:
    """Map instance names to their `vrrp_sync_group`."""
    groups = (part for part in parse(raw).children if part.words[0] == "vrrp_sync_group")
    return {name: group for group in groups for entry in group.entries("group") for name in entry.words}


def sync_group(raw: bytes, name: str) -> tuple[str, tuple[str, ...]]:
    """Return the name of the instance's sync group and the other instances in it; both are empty if it has none."""
    groups = _sync_groups(raw)
    group = groups.get(name)
    if group is None:
        return "", ()
    return " ".join(group.words[1:2]), tuple(other for other in groups if groups[other] is group and other != name)


def instance_block(raw: bytes, name: str) -> KeepalivedBlock | None:
    """Return the `vrrp_instance` block with that name."""
    return next((part for part in parse(raw).children if part.words[:2] == ["vrrp_instance", name]), None)


def write_instance(raw: bytes, spec: VrrpInstanceSpec) -> bytes:
    """Add the instance to the file, or change only those of its lines that differ.

    Raise InvalidInput if parameters or conditionals in the file prevent this.
    """
    existing = instance_block(raw, spec.name)
    if existing is None:
        return _add_instance(raw, spec)
    new = _change_instance(raw, existing, spec)
    written = _require_only_changed(raw, new, spec.name)
    desired = (set(spec.addresses), spec.router_id, spec.priority)
    if written is None or (set(written.addresses), written.router_id, written.routers[0].base_priority) != desired:
        raise _manual_edit_error(spec.name)
    return new


def with_priority(raw: bytes, name: str, priority: int) -> bytes:
    """Return the file with a new priority for the instance. Raise InvalidInput like `write_instance`."""
    existing = instance_block(raw, name)
    draft = LineEdits(TextFile(raw))
    if existing is not None:
        _set_option(draft, existing, "priority", str(priority))
    new = draft.render()
    written = _require_only_changed(raw, new, name)
    if written is None or written.routers[0].base_priority != priority:
        raise _manual_edit_error(name)
    return new


def _require_only_changed(old: bytes, new: bytes, name: str) -> VirtualIp | None:
    """Return the named instance of the new text. Raise InvalidInput if any other instance has changed."""
    before, after = ([instance for instance in parse_instances(raw) if instance.name != name] for raw in (old, new))
    if before != after:
        raise _manual_edit_error(name)
    return next((instance for instance in parse_instances(new) if instance.name == name), None)


def _manual_edit_error(name: str) -> InvalidInput:
    text = _("{name} is defined with parameters in the keepalived configuration: edit it there manually.")
    return InvalidInput(text.format(name=name))


def _set_option(draft: LineEdits[TextFile], block: KeepalivedBlock, keyword: str, value: str) -> None:
    option = block.child(keyword)
    if option is None:
        _append_lines(draft, block, f"{keyword} {value}")
    elif option.words[1:2] != [value]:
        _replace_word(draft, option.first_line, " ".join(option.words[1:2]), value, after=keyword)


def _add_instance(raw: bytes, spec: VrrpInstanceSpec) -> bytes:
    new = [_instance_text(spec)]
    if not any(part.words[:2] == ["vrrp_script", TRACK_SCRIPT] for part in parse(raw).children):
        new.insert(0, _TRACK_SCRIPT_BLOCK)
    if not raw.strip():  # in an existing file, these settings could block some of its scripts
        new.insert(0, _GLOBAL_DEFS)
    draft = LineEdits(TextFile(raw))
    draft.insert_after(len(draft.file.raw_lines) - 1, *([""] if raw else []), *"\n".join(new).splitlines())
    return draft.render()


def _instance_text(spec: VrrpInstanceSpec) -> str:
    """Format an instance with one option per line; keepalived ignores further options on the same line."""
    head = {
        "state": "BACKUP",  # let the priorities decide; MASTER would claim the address at every start
        "interface": spec.interface,
        "virtual_router_id": spec.router_id,
        "priority": spec.priority,
        "version": spec.version,
        "advert_int": spec.advert_interval,
    }
    lines = [f"{word} {value}" for word, value in head.items()]
    if spec.unicast_peers:
        lines += [f"unicast_src_ip {spec.unicast_source_ip}", *_block_lines("unicast_peer", spec.unicast_peers)]
    if spec.password:
        lines += _block_lines("authentication", ("auth_type PASS", f"auth_pass {spec.password}"))
    lines += [*_block_lines("virtual_ipaddress", spec.addresses), *_block_lines("track_script", (TRACK_SCRIPT,))]
    return "\n".join((f"vrrp_instance {spec.name} {{", *(f"    {line}" for line in lines), "}", ""))


def _block_lines(word: str, entries: Sequence[str]) -> tuple[str, ...]:
    return (f"{word} {{", *(f"    {entry}" for entry in entries), "}")


def _change_instance(raw: bytes, block: KeepalivedBlock, spec: VrrpInstanceSpec) -> bytes:
    draft = LineEdits(TextFile(raw))
    desired = {"interface": spec.interface, "virtual_router_id": str(spec.router_id), "priority": str(spec.priority)}
    for word, value in desired.items():
        _set_option(draft, block, word, value)
    # excluded addresses fail over with the others, but are not advertised
    excluded = [entry.words[0] for entry in block.entries("virtual_ipaddress_excluded")]
    addresses = [address for address in spec.addresses if address not in excluded]
    for word, entries in (("virtual_ipaddress", addresses), ("unicast_peer", spec.unicast_peers)):
        if child := block.child(word):  # without a peer block the nodes use multicast, which is left unchanged
            _set_entries(draft, child, entries)
    return draft.render()


def remove_instance(raw: bytes, name: str) -> bytes:
    """Remove an instance, and our track script if it is no longer used. Return b"" if nothing else is left."""
    draft = LineEdits(TextFile(raw))
    parts = parse(raw).children
    removed = [part for part in parts if part.words[:2] == ["vrrp_instance", name]]
    other_parts = [part for part in parts if part.words[:2] != ["vrrp_instance", name]]
    used = {entry.words[0] for part in other_parts for entry in part.entries("track_script")}
    if removed and TRACK_SCRIPT not in used:
        removed += [part for part in parts if part.words[:2] == ["vrrp_script", TRACK_SCRIPT]]
    for part in removed:
        _delete_lines(draft, part)
    remaining = draft.render()
    if _require_only_changed(raw, remaining, name) is not None:
        raise _manual_edit_error(name)
    return b"" if remaining.split() == _GLOBAL_DEFS.encode().split() else remaining


def _set_entries(draft: LineEdits[TextFile], block: KeepalivedBlock, desired: Sequence[str]) -> None:
    """Set the entries of a block. Unchanged entries keep their lines, and a replaced entry keeps its position."""
    existing = {entry.words[0]: entry for entry in block.children}
    new = [value for value in desired if value not in existing]
    for old in [value for value in existing if value not in desired]:
        if new:
            _replace_word(draft, existing[old].first_line, old, new.pop(0))
        else:
            _delete_lines(draft, existing[old])
    if new:
        _append_lines(draft, block, *new)


def _replace_word(draft: LineEdits[TextFile], index: int, old: str, new: str, after: str = "") -> None:
    """Replace the first `old` in a line, after the word `after` if given. The rest of the line is preserved."""
    exact = rf"(?<![\w.:/@^-]){re.escape(old)}(?![\w.:/-])"
    text = draft.line_text(index)
    start = max(text.find(after), 0)
    draft.replace_line(index, text[:start] + re.sub(exact, lambda _found: new, text[start:], count=1))


def _append_lines(draft: LineEdits[TextFile], block: KeepalivedBlock, *new: str) -> None:
    """Append lines to a block."""
    if (
        any(inner.first_line in (block.first_line, block.last_line) for inner in block.children)
        or block.first_line == block.last_line
    ):
        text = _("“{block}” in keepalived.conf has an option on the same line as a brace: put each on its own line.")
        raise InvalidInput(text.format(block=" ".join(block.words)))
    sample_line = (
        draft.line_text(block.children[0].first_line) if block.children else f"    {draft.line_text(block.first_line)}"
    )
    draft.insert_after(
        block.last_line - 1, *(sample_line[: len(sample_line) - len(sample_line.lstrip())] + line for line in new)
    )


def _delete_lines(draft: LineEdits[TextFile], block: KeepalivedBlock) -> None:
    """Delete the lines of an option or block, and one of the two blank lines around it."""
    between_blank_lines = (
        draft.line_text(block.first_line - 1).isspace() and not draft.line_text(block.last_line + 1).strip()
    )
    first_line = block.first_line - 1 if between_blank_lines else block.first_line
    for index in range(first_line, block.last_line + 1):
        draft.replace_line(index)
