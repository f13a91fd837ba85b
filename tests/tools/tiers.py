"""The tiers of `./run test`, and what a test file declares about its own."""

import ast
import re
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path

NOT_LONG = "not long"
NOT_SLOW = f"not extended and {NOT_LONG}"


class Tier(Enum):
    """Where a part belongs. `./run test` runs the first two, and CI as many of the others as its time allows."""

    QUICK = auto()
    DEFAULT = auto()
    EXTENDED = auto()
    ALL = auto()


@dataclass(frozen=True)
class FileMarks:
    """The declarations of a test file that is a part of its own.

    Attributes:
        names: The marks in its `pytestmark`.
        subparts: Its `SUBPARTS`: the parameter IDs of long tests that each run as a separate part.
        guest_subparts: Its `GUEST_SUBPARTS`: those of the subparts that start virtual machines.
        may_have_long_tests: Whether it marks tests as long, or has a class that could inherit such tests.
        time_limit: Its `PART_TIME_LIMIT` in seconds, or 0 for the usual one.
    """

    names: frozenset[str] = frozenset()
    subparts: tuple[str, ...] = ()
    guest_subparts: tuple[str, ...] = ()
    may_have_long_tests: bool = False
    time_limit: float = 0

    @classmethod
    def read(cls, path: Path) -> FileMarks:
        """Read the declarations from the source, which is much cheaper than importing the file."""
        source = path.read_text("utf-8")
        try:
            statements = ast.parse(source).body
        except SyntaxError:
            return cls()  # pytest will report it
        constants = {ast.unparse(node.targets[0]): node.value for node in statements if isinstance(node, ast.Assign)}
        empty = ast.Constant(())
        return cls(
            names=frozenset(re.findall(r"pytest\.mark\.(\w+)", ast.unparse(constants.get("pytestmark", empty)))),
            subparts=tuple(ast.literal_eval(constants.get("SUBPARTS", empty))),
            guest_subparts=tuple(ast.literal_eval(constants.get("GUEST_SUBPARTS", empty))),
            may_have_long_tests="mark.long" in source or "class Test" in source,
            time_limit=ast.literal_eval(constants.get("PART_TIME_LIMIT", ast.Constant(0))),
        )

    @property
    def tier(self) -> Tier:
        if "long" in self.names:
            return Tier.ALL
        return Tier.EXTENDED if "extended" in self.names else Tier.DEFAULT
