"""Remembers that sudo has refused a command, so that the checks that could not run are not taken as passed."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.errors import SudoRefused

# Seconds for which a refusal counts. Polls repeat their commands sooner, whereas a refused change is not repeated.
REFUSAL_LIFETIME = 90.0


class SudoRefusal(NamedTuple):
    """Why sudo refused, and what to do about it."""

    message: str
    hint: str = ""


class _RefusedCommand(NamedTuple):
    argv: tuple[str, ...]
    refusal: SudoRefusal
    at: float


class SudoRefusals:
    """The latest refusal on one node. It ends when the same command succeeds, since sudoers may allow only others."""

    def __init__(self) -> None:
        self._latest: _RefusedCommand | None = None

    @property
    def current(self) -> SudoRefusal | None:
        latest = self._latest
        return latest.refusal if latest and 0 <= wall_time() - latest.at < REFUSAL_LIFETIME else None

    @contextmanager
    def watch(self, command: Command) -> Iterator[None]:
        """Note whether sudo refuses the command that the block runs."""
        try:
            yield
        except SudoRefused as error:
            self._latest = _RefusedCommand(command.argv, SudoRefusal(str(error), error.hint), wall_time())
            raise
        latest = self._latest
        if latest and command.needs_root and latest.argv == command.argv:
            self._latest = None

    def forget(self) -> None:
        self._latest = None
