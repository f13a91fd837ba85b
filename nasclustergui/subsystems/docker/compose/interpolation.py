"""Variable interpolation as Docker Compose does it. `docker stack` supports only part of this syntax."""

import re
from typing import Protocol

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker.compose.limits import MAX_NESTING, ExpansionBudget


class Lookup(Protocol):
    def __call__(self, name: str, *, has_fallback: bool) -> str | None:
        """Return the variable's value, or None. `has_fallback` is true for a form such as `${A:-b}`."""


_VARIABLE_REFERENCE = re.compile(r"\$(?:(?P<dollar>\$)|(?P<name>[A-Za-z_]\w*)|(\{))", re.ASCII)
_BRACED_VARIABLE = re.compile(r"([A-Za-z_]\w*)(\}|:?[-+?])", re.ASCII)
_BRACE_PATTERN = re.compile(r"[{}]")


class InterpolationError(ValueError):
    """A malformed reference, or a required variable without a value. The message is a full sentence."""


def interpolate(template: str, lookup: Lookup, budget: ExpansionBudget, depth: int = 0) -> str:
    """Expand `$$`, `$A`, `${A}`, and `${A…}` with the operators `-`, `:-`, `+`, `:+`, `?` and `:?`, including nested
    references.
    """
    if depth > MAX_NESTING:
        raise InterpolationError(_("Variables are nested more than {n} levels deep.").format(n=MAX_NESTING))
    pieces = []
    position = 0
    while reference := _VARIABLE_REFERENCE.search(template, position):
        pieces.append(template[position : reference.start()])
        position = reference.end()
        if reference["dollar"]:
            value = "$"
        elif reference["name"]:
            value = lookup(reference["name"], has_fallback=False) or ""
        else:
            value, position = _expand_braces(template, start=position, lookup=lookup, budget=budget, depth=depth)
        budget.spend(len(value))
        pieces.append(value)
    pieces.append(template[position:])
    return "".join(pieces)


def _expand_braces(template: str, start: int, lookup: Lookup, budget: ExpansionBudget, depth: int) -> tuple[str, int]:
    """Expand the reference whose name starts at `start`. Return its value and its end position."""
    head = _BRACED_VARIABLE.match(template, start)
    if head is None:
        raise _malformed_error()
    name, operator = head.groups()
    if operator == "}":
        return lookup(name, has_fallback=False) or "", head.end()

    closing = _closing_brace(template, head.end())
    value = lookup(name, has_fallback=True)
    is_set = bool(value) if operator.startswith(":") else value is not None
    is_alternative = operator.endswith("+")
    if is_set != is_alternative:  # The text after the operator is not used.
        return value or "", closing + 1

    argument = interpolate(template[head.end() : closing], lookup, budget, depth + 1)
    if operator.endswith("?"):
        text = _("Required variable {name} has no value: {reason}")
        raise InterpolationError(text.format(name=name, reason=argument or name))
    return argument, closing + 1


def _closing_brace(template: str, start: int) -> int:
    open_braces = 1
    for brace in _BRACE_PATTERN.finditer(template, start):
        open_braces += 1 if brace[0] == "{" else -1
        if open_braces == 0:
            return brace.start()
    raise _malformed_error()


def _malformed_error() -> InterpolationError:
    return InterpolationError(_("“$” starts a variable. For a literal dollar sign, write “$$”."))
