"""The application's settings and launch options."""

from dataclasses import dataclass, fields, replace
from typing import Any

from nasclustergui.core.i18n import languages

THEMES = ("system", "light", "dark", "contrast-light", "contrast-dark")
START_PAGE = "start"
NOTIFICATION_LEVELS = ("", "critical", "warn")
TEXT_SCALE_RANGE = (90, 200)
POLL_SECONDS_RANGE = (1, 300)
KEEP_DAYS_RANGE = (0, 90)
KEEP_MB_RANGE = (100, 100_000)


@dataclass(frozen=True)
class Settings:
    """The user's settings.

    Attributes:
        text_scale: The text size in percent, from 90 to 200.
        language: "en", "de", or "" for the system language.
        poll_seconds: The refresh interval while the window is visible, from 1 to 300.
        last_cluster: The profile file that was opened last.
        geometry: The window geometry, as Qt's bytes in Base64.
        keep_days: Days for which recordings are kept. 0 disables recording.
        keep_mb: The total size limit for recordings, in megabytes.
        notices: Desktop notifications while the window is inactive: "critical", "warn" (both severities) or "" (none).
        updates: Whether to check for a new version once a day. Requires a package built with an update URL.
        check_clusters: Whether the list of clusters checks their health in the background.
    """

    theme: str = "system"
    text_scale: int = 100
    language: str = ""
    reduce_motion: bool = False
    poll_seconds: int = 5
    last_cluster: str = ""
    geometry: str = ""
    keep_days: int = 7
    keep_mb: int = 1024
    notices: str = "warn"
    updates: bool = False
    check_clusters: bool = True

    def normalized(self) -> Settings:
        return replace(
            self,
            theme=self.theme if self.theme in THEMES else "system",
            language=self.language if self.language in languages() else "",
            notices=self.notices if self.notices in NOTIFICATION_LEVELS else "warn",
            text_scale=_clamp(self.text_scale, TEXT_SCALE_RANGE),
            poll_seconds=_clamp(self.poll_seconds, POLL_SECONDS_RANGE),
            keep_days=_clamp(self.keep_days, KEEP_DAYS_RANGE),
            keep_mb=_clamp(self.keep_mb, KEEP_MB_RANGE),
        )


def _clamp(value: int, limits: tuple[int, int]) -> int:
    return min(max(value, limits[0]), limits[1])


def settings_from(data: dict[str, Any]) -> Settings:
    """Build settings from a TOML table, using the default for anything missing, unknown or of the wrong type."""
    field_types = {field.name: type(field.default) for field in fields(Settings)}
    valid: dict[str, Any] = {key: value for key, value in data.items() if type(value) is field_types.get(key)}
    return Settings(**valid).normalized()


@dataclass(frozen=True)
class LaunchOptions:
    """The command-line options for starting the window.

    Attributes:
        cluster: The name or file of a profile, or "" for the one opened last.
        theme: Overrides the setting, unless empty.
        language: Overrides the setting, unless empty.
        smoke: For tests: open the window, read the cluster once and exit.
        shot: With `smoke`, the file for a screenshot of the window.
        recording: A file or folder to play back instead of connecting, or "".
        at: The playback start time, as typed by the user.
        page: The ID of the initial page, "" for the first one, or `START_PAGE` to open no cluster.
    """

    cluster: str = ""
    theme: str = ""
    language: str = ""
    smoke: bool = False
    shot: str = ""
    recording: str = ""
    at: str = ""
    page: str = ""
