"""What a login shell prints before it runs our command, as a `.bashrc` with a welcome does, is no answer."""

from __future__ import annotations

MARK = b"@nasclustergui-begin\n"
END_IT = f"echo {MARK.decode().strip()}; "  # stands first in whatever is sent to a node
KEPT = 1 << 16


class Greeting:
    """Of one session. `said`: the output while the mark hasn't come: a server may run something else in our place."""

    def __init__(self) -> None:
        self.said = b""
        self._over = False

    def cut(self, data: bytes) -> bytes:
        """Those of the next bytes that are the command's own."""
        if self._over:
            return data
        said, mark, own = (self.said + data).partition(MARK)
        self._over = bool(mark)
        self.said = b"" if mark else said[-KEPT:]
        return own
