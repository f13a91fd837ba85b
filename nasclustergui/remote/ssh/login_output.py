"""Strips what a login shell prints before it runs our command, such as a welcome message from `.bashrc`."""

BEGIN_MARKER = b"@nasclustergui-begin\n"
ECHO_BEGIN_MARKER = f"echo {BEGIN_MARKER.decode().strip()}; "  # The prefix of every command line sent to a node.
MAX_PREAMBLE_BYTES = 1 << 16


class LoginOutputFilter:
    """Filters the output of one session.

    `preamble` holds the output until the marker arrives, since a server may run a forced command instead of ours.
    """

    def __init__(self) -> None:
        self.preamble = b""
        self._marker_seen = False

    def strip(self, data: bytes) -> bytes:
        """Return the part of `data` that comes after the marker."""
        if self._marker_seen:
            return data
        preamble, marker, output = (self.preamble + data).partition(BEGIN_MARKER)
        self._marker_seen = bool(marker)
        self.preamble = b"" if marker else preamble[-MAX_PREAMBLE_BYTES:]
        return output
