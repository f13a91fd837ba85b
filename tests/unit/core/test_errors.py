"""An error's message and hint are joined as sentences."""

import re

from nasclustergui.core.errors import NasError
from tests.support.source import PACKAGE

JOINED_WITH_A_SPACE = re.compile(r"""\{([\w.]+)\} \{\1\.hint\}|" "\.join\(.*str\(([\w.]+)\), \2\.hint""")


def test_a_full_stop_separates_message_and_hint() -> None:
    assert NasError("Timed out after 20 s", hint="Try again.").message_with_hint == "Timed out after 20 s. Try again."
    assert NasError("It failed.", hint="Try again.").message_with_hint == "It failed. Try again."
    assert NasError("Timed out after 20 s").message_with_hint == "Timed out after 20 s"


def test_no_module_joins_message_and_hint_itself() -> None:
    joining = [path.name for path in PACKAGE.rglob("*.py") if JOINED_WITH_A_SPACE.search(path.read_text("utf-8"))]
    assert not joining, "use NasError.with_hint"
