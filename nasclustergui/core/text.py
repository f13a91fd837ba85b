"""Makes external text safe and short enough to display."""

import re

# An inline script as quoted by shlex, with its $0 argument.
_SCRIPT_PATTERN = re.compile(
    r"""(?:(?<= -[ce] )|(?<= -Ic )|(?<= -ISc )|(?<=^printf '%s' ))'(?:[^']|'"'"')*'(?: sh(?= |$))?"""
)
# The definitions `NAME() ( … )` at the start of an inline script.
_LEADING_FUNCTIONS = re.compile(r"(?<= -c ')(?:\w+\(\) \(\n[^']*?\n\)\n)+")
_CONTROL_CHARACTER = re.compile(
    r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\udc80-\udc9f]"
)


def printable(text: str) -> str:
    r"""Return the text as one line that is safe to show and save.

    Only non-UTF-8 bytes (kept by surrogateescape, shown as "\\xe9"), control characters and bidirectional controls are
    escaped.
    """
    return text if text.isprintable() else "".join(map(_escape, text))


def printable_lines(text: str) -> str:
    """Like `printable`, but keep line feeds and tabs."""
    return "".join(character if character in "\n\t" else _escape(character) for character in text)


def escape_for_terminal(text: str) -> str:
    """Escape the characters that a terminal would interpret. Line feeds, tabs and no-break spaces are kept."""
    return _CONTROL_CHARACTER.sub(lambda match: _escape(match[0]), text)


def _escape(character: str) -> str:
    if character.isprintable():
        return character
    if 0xDC80 <= ord(character) <= 0xDCFF:
        return f"\\x{ord(character) - 0xDC00:02x}"
    return character.encode("unicode_escape").decode()


def elide_scripts(command: str) -> str:
    """Replace each multi-line script in a command line with "…", keeping its arguments.

    A single line that follows function definitions stays, since it says what the script does.
    """
    command = _LEADING_FUNCTIONS.sub("… ", command)
    return _SCRIPT_PATTERN.sub(lambda match: "…" if "\n" in match[0] else match[0], command)
