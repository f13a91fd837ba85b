"""Warn before the certificates of K3s expire."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.k3s.hosts.model import CERT_RENEWAL_WINDOW_SECONDS
from nasclustergui.subsystems.k3s.model import K3sState

CRITICAL_SECONDS = 14 * 86400.0


def expiry_severity(expires_at: float | None, now: float) -> Severity:
    if expires_at is None:
        return Severity.UNKNOWN
    if expires_at - now < CRITICAL_SECONDS:
        return Severity.CRITICAL
    return Severity.WARN if expires_at - now < CERT_RENEWAL_WINDOW_SECONDS else Severity.OK


def certificate_problems(state: K3sState) -> Iterator[Problem]:
    for entry in state.certificates:
        dates = [date for date in (entry.expires_at, entry.ca_expires_at) if date is not None]
        first = min(dates, default=None)
        severity = expiry_severity(first, state.read_at)
        if severity is Severity.OK:
            continue
        if first is None:
            title = _("The K3s certificates of {node} cannot be read")
            remedy = _("Run “k3s certificate check” on the node.")
        elif first == entry.ca_expires_at:
            title = _("The K3s certificate authority on {node} is valid only until {date}")
            remedy = _("Replace it with “k3s certificate rotate-ca”. A restart does not renew it.")
        else:
            title = _("The K3s certificates of {node} are valid only until {date}")
            remedy = _("Restart K3s, which renews them. Pods keep running.")
        yield Problem(
            key=f"k3s/certificates/{entry.profile_node}",
            severity=severity,
            title=title.format(node=entry.profile_node, date=format_date(first) if first else ""),
            text=entry.error or _("With an expired certificate, the node drops out of the cluster."),
            advice=(remedy,),
            action=Action("k3s.certificates", subject="", label=_("Certificates…")),
            subject=entry.profile_node,
            hidden_by_outage_of=entry.profile_node if entry.error else "",
        )
