"""Check the structure of a Ganesha configuration file: its braces, quotes and semicolons."""

import re

_GAP = r"(?>(?:\s|\#[^\n]*)*)"  # White space and comments
_ELEMENT = re.compile(
    rf"""
    (?: \s+ | \#[^\n]*
      | %[a-z]+ {_GAP} [^\s\#]*  # A directive, such as %include
      | [\w-]+ {_GAP} = (?> "(?:\\"|[^"])*" | '[^']*' | \#[^\n]* | [^"'=;{{}}] )* ;
      | [\w-]+ {_GAP} (?P<open>\{{)
      | (?P<close>\}})
    )""",
    re.VERBOSE,
)


def find_syntax_error(text: str) -> int | None:
    """Return the line on which the first malformed statement or an unclosed block starts.

    Names and values are not checked, because they depend on the release. Included files are not read.
    """
    open_block_lines: list[int] = []
    position = 0
    line = 1
    while position < len(text):
        element = _ELEMENT.match(text, position)
        if element is None or (element["close"] and not open_block_lines):
            return line
        if element["open"]:
            open_block_lines.append(line)
        elif element["close"]:
            open_block_lines.pop()
        line += element[0].count("\n")
        position = element.end()
    return open_block_lines[-1] if open_block_lines else None
