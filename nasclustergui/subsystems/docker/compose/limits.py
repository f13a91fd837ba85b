"""Size limits for the input of one stack. Input that exceeds them is rejected, never truncated."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.core.yaml_lines import LineMessage, yaml_error

NO_LINE = 0  # the line number of a message about a whole file or stack
MAX_FILE_BYTES = 1 << 20  # for a Compose file, `.env`, an env_file, a secret or a config
MAX_EXPANDED_BYTES = 16 << 20  # for all of them together, with variables and port ranges expanded
MAX_COMPOSE_FILES = 20
MAX_NESTING = 50  # for ${A:-${B:-…}}
MAX_COMMAND_LENGTH = 128 << 10  # the longest argument that Linux accepts


class ExpansionBudget:
    """Tracks the expanded size of a stack's files, since a short file can repeat a long value many times."""

    def __init__(self) -> None:
        self._remaining = MAX_EXPANDED_BYTES

    def spend(self, amount: int) -> None:
        """Count `amount` bytes. Raise InvalidInput once the limit is exceeded."""
        self._remaining -= amount
        if self._remaining < 0:
            text = _("With its variables, port ranges and files, the stack is larger than {size}.")
            raise yaml_error(LineMessage(NO_LINE, text.format(size=format_size(MAX_EXPANDED_BYTES))))
