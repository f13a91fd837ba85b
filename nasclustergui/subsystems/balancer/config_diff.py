"""The differences between two configuration files, in a form that is safe to show."""

from difflib import unified_diff

from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.text import printable


def diff_lines(old: bytes, new: bytes, old_name: str, new_name: str) -> list[str]:
    """Return a unified diff, with secrets masked and control characters escaped.

    A line in which only a secret differs is still listed as changed.
    """
    before, after = (text.decode("utf-8", "replace").splitlines() for text in (old, new))
    lines = unified_diff(before, after, old_name, new_name, lineterm="")
    # Mask first: "stats auth" is not recognized once a tab between its words has been escaped.
    return [printable(line[0] + mask_secret_patterns(line[1:])) for line in lines]
