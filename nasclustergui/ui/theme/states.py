"""All display states of the application, with the icon, colour role and severity rank of each. No Qt."""

from enum import StrEnum


class DisplayState(StrEnum):
    """The status that a badge, banner, toast or icon shows.

    Widgets also accept the plain values, which is how they arrive from Qt signals and from the layers below the UI.
    """

    OK = "ok"
    WARNING = "warn"
    WAITING = "wait"
    DRAINING = "drain"
    CRITICAL = "critical"
    BUSY = "busy"
    MAINTENANCE = "maint"
    STOPPED = "stopped"
    STALE = "stale"
    UNKNOWN = "unknown"
    INFO = "info"


# State → (Lucide icon, colour role)
STATE_ICON_AND_COLOR: dict[str, tuple[str, str]] = {
    DisplayState.OK: ("circle-check", "ok"),
    DisplayState.WARNING: ("triangle-alert", "warn"),
    DisplayState.WAITING: ("hourglass", "warn"),
    DisplayState.DRAINING: ("log-out", "warn"),
    DisplayState.CRITICAL: ("octagon-x", "critical"),
    DisplayState.BUSY: ("refresh-cw", "busy"),
    DisplayState.MAINTENANCE: ("wrench", "busy"),
    DisplayState.STOPPED: ("circle-stop", "unknown"),
    DisplayState.STALE: ("clock-alert", "unknown"),
    DisplayState.UNKNOWN: ("circle-question-mark", "unknown"),
    DisplayState.INFO: ("info", "accent_text"),
}
# State → rank for sorting. A lower rank is more urgent.
STATE_SORT_RANK: dict[str, int] = {
    DisplayState.CRITICAL: 0,
    DisplayState.WARNING: 1,
    DisplayState.WAITING: 2,
    DisplayState.DRAINING: 2,
    DisplayState.STALE: 3,
    DisplayState.UNKNOWN: 3,
    DisplayState.BUSY: 4,
    DisplayState.MAINTENANCE: 4,
    DisplayState.INFO: 5,
    DisplayState.OK: 6,
    DisplayState.STOPPED: 7,
}
