"""Priorities in keepalived.conf that are raised while another node is drained.

A comment below the priority records the earlier value, so that any administrator can restore it.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.text_file import LineEdits, TextFile
from nasclustergui.subsystems.balancer import vrrp

_COMMENT = "# nasclustergui raised the priority from {before} to {after} while {node} is drained"
_COMMENT_PATTERN = re.compile(_COMMENT.format(before=r"([0-9]{1,3})", after=r"([0-9]{1,3})", node=r"(\S+)"))


class RaisedPriority(NamedTuple):
    """One comment. `line` is its 0-based position in the file."""

    instance: str
    before: int
    after: int
    drained_node: str
    line: int


def find_raised_priorities(config: bytes) -> Iterator[RaisedPriority]:
    lines = TextFile(config).raw_lines
    for block in vrrp.parse(config).children:
        if block.words[0] != "vrrp_instance":
            continue
        for number in range(block.first_line, block.last_line):
            if match := _COMMENT_PATTERN.fullmatch(lines[number].strip()):
                yield RaisedPriority(" ".join(block.words[1:2]), int(match[1]), int(match[2]), match[3], number)


def with_raised_priority(config: bytes, instance: str, priority: int, drained_node: str) -> bytes:
    """Return the file with the new priority and its comment. Raise InvalidInput if it cannot be edited."""
    raised = vrrp.with_priority(config, instance, priority)
    old_block = vrrp.instance_block(config, instance)
    new_block = vrrp.instance_block(raised, instance)
    assert old_block is not None
    assert new_block is not None
    option = new_block.child("priority") or new_block
    draft = LineEdits(TextFile(raised))
    line = draft.line_text(option.first_line)
    comment = _COMMENT.format(before=old_block.number("priority", 100), after=priority, node=drained_node)
    draft.insert_after(option.first_line, line.removesuffix(line.lstrip()) + comment)
    return draft.render()


def with_restored_priorities(config: bytes, drained_node: str) -> bytes:
    """Return the file as it was before the node's drain. A priority that was changed since then is kept."""
    entries = [entry for entry in find_raised_priorities(config) if entry.drained_node == drained_node]
    if not entries:
        return config
    draft = LineEdits(TextFile(config))
    for entry in entries:
        draft.replace_line(entry.line)
    restored = draft.render()
    for entry in entries:
        block = vrrp.instance_block(restored, entry.instance)
        if block is not None and block.number("priority") == entry.after:
            restored = vrrp.with_priority(restored, entry.instance, entry.before)
    return restored
