"""Which TCP ports of unknown services may be probed."""

from __future__ import annotations

from nasclustergui.core.i18n import _

UNKNOWN_PROTOCOL_PROBE = "ports.responds"  # Takes `host` and `port`.

# These servers log each connection that does not log in, and they or fail2ban block a host that makes many.
_GUARDED_PROTOCOLS = {
    21: "FTP",
    22: "SSH",
    23: "Telnet",
    25: "SMTP",
    110: "POP3",
    143: "IMAP",
    465: "SMTP",
    587: "SMTP",
    993: "IMAP",
    995: "POP3",
    3306: "MySQL",
    3389: "RDP",
    5900: "VNC",
}


def reason_not_to_probe(*ports: int) -> str:
    """Return why a service must not be probed, or "". Pass the port that clients use and those that it leads to."""
    for port in ports:
        if port in _GUARDED_PROTOCOLS:
            text = _("{protocol} is not probed, since the server may block a host that connects without logging in.")
            return text.format(protocol=_GUARDED_PROTOCOLS[port])
    return ""
