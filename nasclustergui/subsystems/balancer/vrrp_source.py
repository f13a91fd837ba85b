"""An implementation of keepalived's preprocessor: conditionals (`@id`), parameters (`$NAME=value`), `~SEQ` and `~LST`.

A node sends its configuration as one text, in which each included file follows its `include` line, enclosed in two
comment lines. `prepend_config_id_marker` adds the ID that conditionals are compared with as a comment at the top.
"""

import re
from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _

MAX_DEPTH = 20  # for nested parameters
MAX_EXPANSION = 1 << 20  # characters that parameters and sequences may add
_ID_MARKER = "#>>> config-id "
_INCLUDE_PATTERN = re.compile(r"\s*include[rmwba]?\s")
_PARAMETER_DEFINITION = re.compile(r"\$([A-Za-z_]\w*)=(.*)", re.DOTALL)
_CONDITION_PATTERN = re.compile(r"@(\^?)(\S+)\s*(.*)", re.DOTALL)
_REPETITION_PATTERN = re.compile(r"~(SEQx?|LST)\(([^)]*)\)\s*(.*)", re.DOTALL)
_PARAMETER_REFERENCE = re.compile(r"\$(?:\{(\w+)\}|(\w+)(?=\s|$))")
_TEXT_BEFORE_COMMENT = re.compile(r"""(?:"[^"]*"?|'[^']*'?|[^"'#!]+)*""")


def prepend_config_id_marker(raw: bytes, config_id: str) -> bytes:
    """Prepend the config ID if the text may depend on it."""
    depends = re.search(rb"(?:^|[=)])[ \t]*@|_INSTANCE", raw, re.MULTILINE)
    return f"{_ID_MARKER}{config_id}\n".encode() + raw if config_id and depends else raw


def without_config_id(raw: bytes) -> bytes:
    """Return the text as it is stored on the node."""
    return raw.partition(b"\n")[2] if raw.startswith(_ID_MARKER.encode()) else raw


def as_single_file(raw: bytes) -> bytes:
    """Return the text with the included files in place of their `include` lines."""
    return re.sub(rb"(?m)^(?:[ \t]*include[rmwba]?[ \t]|#>>> |#<<<).*\n", b"", raw)


def effective_lines(lines: Sequence[str]) -> Iterator[tuple[int, str]]:
    """Yield the lines that keepalived's parser sees, each with the index of its source line.

    Without a config ID, every conditional is true. Raise InvalidInput if the expansion exceeds a limit.
    """
    has_id = bool(lines) and lines[0].startswith(_ID_MARKER)
    expander = _Expander(lines[0].removeprefix(_ID_MARKER).strip() if has_id else None)
    continued: list[str] = []
    for number, line in enumerate(lines):
        if _INCLUDE_PATTERN.match(line):
            continue
        if not continued and "$" not in line and not line.lstrip().startswith(("@", "~")):
            yield number, line
            continue
        code = _TEXT_BEFORE_COMMENT.findall(line)[0].strip()
        if code.endswith("\\") and (continued or _PARAMETER_DEFINITION.search(code)):
            continued.append(code[:-1].strip())
            continue
        statement = "\n".join([*continued, code])
        continued = []
        yield from ((number, text) for text in expander.expand(statement, depth=0))


class _Expander:
    def __init__(self, config_id: str | None) -> None:
        self._config_id = config_id
        self._parameters = {} if config_id is None else {"_INSTANCE": config_id}
        self._remaining_characters = MAX_EXPANSION

    def expand(self, line: str, depth: int) -> Iterator[str]:
        if depth > MAX_DEPTH:
            raise _limit_error()
        line = line.strip()
        if match := _CONDITION_PATTERN.fullmatch(line):
            negated, name, rest = match.groups()
            if self._config_id is None or (name == self._config_id) != bool(negated):
                yield from self.expand(rest, depth + 1)
        elif match := _PARAMETER_DEFINITION.fullmatch(line):
            self._parameters[match[1]] = match[2].strip()
        elif match := _REPETITION_PATTERN.fullmatch(line):
            kind, arguments, rest = match.groups()
            for values in _repetitions(kind, _PARAMETER_REFERENCE.sub(self._value, arguments)):
                self._count_characters(len(rest) + 10)
                self._parameters |= values
                yield from self.expand(rest, depth + 1)
        elif (replaced := _PARAMETER_REFERENCE.sub(self._value, line)) != line:
            for part in replaced.split("\n"):
                yield from self.expand(part, depth + 1)
        else:
            yield line

    def _value(self, reference: re.Match[str]) -> str:
        value = self._parameters.get(reference[1] or reference[2], reference[0])
        self._count_characters(len(value))
        return value

    def _count_characters(self, characters: int) -> None:
        self._remaining_characters -= characters
        if self._remaining_characters < 0:
            raise _limit_error()


def _repetitions(kind: str, arguments: str) -> Iterator[dict[str, str]]:
    """Return the values of the loop variables for each repetition of the rest of the line."""
    if kind == "LST" and arguments.lstrip().startswith("{"):
        names, *rows = (_items(group) for group in re.findall(r"\{([^{}]*)\}", arguments) or [""])
        return (dict.fromkeys(names, "") | dict(zip(names, row, strict=False)) for row in rows)
    name, *values = _items(arguments)
    if kind == "LST":
        return ({name: value} for value in values)
    return ({name: f"{number:x}" if kind == "SEQx" else str(number)} for number in _sequence(values))


def _items(text: str) -> list[str]:
    return [item.strip() for item in text.split(",")]


def _sequence(arguments: Sequence[str]) -> range:
    """Return the range for the arguments `end`, `start, end` or `start, step, end`."""
    try:
        *others, end = (int(argument, 0) for argument in arguments)
        default_start = 1 if end > 0 else -1
        start = others[0] if others else default_start
        default_step = 1 if end >= start else -1
        step = others[1] if len(others) > 1 else default_step
        return range(start, end + (1 if step > 0 else -1), step)
    except ValueError:
        raise InvalidInput(_("A “~SEQ” in the keepalived configuration cannot be parsed.")) from None


def _limit_error() -> InvalidInput:
    return InvalidInput(
        _("The parameters in the keepalived configuration are nested too deeply or expand to too much text.")
    )
