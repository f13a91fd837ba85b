"""The overall status of a cluster at one point in time, as the list of clusters shows it."""

from dataclasses import dataclass

from nasclustergui.core.events import Severity


@dataclass(frozen=True)
class ClusterHealth:
    """The result of one check.

    Attributes:
        label: The status in a word or two, such as "Healthy".
        title: The most urgent problem, or why the status is unknown.
        needs_user: Whether the check lacked a password or an accepted host key. It is not repeated automatically,
            because repeated failed logins can get this workstation blocked.
    """

    severity: Severity
    label: str
    title: str
    needs_user: bool = False
