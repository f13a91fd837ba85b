"""Helpers shared by the `node` commands: checking node names and printing effects."""

from argparse import Namespace
from collections.abc import Collection, Iterable

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.units import short_time
from nasclustergui.session.session import Session


def require_known_nodes(session: Session, names: Collection[str], field: str = "names") -> None:
    """Raise InvalidInput if a name is not in the profile."""
    for name in names:
        if session.profile.node(name) is None:
            raise InvalidInput(_("There is no node {node} in the profile.").format(node=name), field=field)


def report_node_errors(errors: dict[str, str], options: Namespace) -> Exit:
    if not options.json:
        for text in errors.values():
            print_stderr(text)
    return Exit.FAILED if errors else Exit.OK


def print_effects(effects: Iterable[tuple[str, FailureEffect]], read_at: float | None) -> None:
    """Print each effect after its marker, followed by the time of the underlying reading."""
    for mark, effect in effects:
        print_line(f"  {mark} {effect.title}" + (f": {effect.explanation}" if effect.explanation else ""))
        if effect.advice:
            print_line(f"      {effect.advice}")
    if read_at:
        print_line(_("As of {time}.").format(time=short_time(read_at)))
