"""Expiry of the TLS certificates that HAProxy uses."""

import re
from calendar import timegm
from collections.abc import Iterable, Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.balancer.model import Certificate

EXPIRY_WARNING_SECONDS = 14 * 86400.0  # seconds before expiry; ACME clients renew 30 days before
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_NOT_AFTER = re.compile(rf"notAfter[:=] ?({'|'.join(_MONTHS)}) +(\d\d?) (\d\d):(\d\d):(\d\d) ([1-9]\d{{3}}) GMT")


def read_expiry_command(path: str) -> Command:
    """Return the command that reads the expiry date of a file that HAProxy has not loaded yet; see `parse_expiry`."""
    return Command(
        ("openssl", "x509", "-noout", "-enddate", "-in", path), timeout=5.0, include_in_recording=False, read_only=True
    )


def parse_expiry(text: str) -> float | None:
    """Return the `notAfter` date in OpenSSL or HAProxy output as a Unix time."""
    match = _NOT_AFTER.search(text)
    if match is None:
        return None
    month, day_of_month, hour, minute, second, year = match.groups()
    return timegm((int(year), _MONTHS.index(month) + 1, int(day_of_month), int(hour), int(minute), int(second)))


def parse_certificates(node: str, text: str) -> tuple[Certificate, ...]:
    """Parse HAProxy's output for `show ssl cert FILE`, skipping unused certificates."""
    certificates = []
    for answer in re.split(r"^Filename: ", text, flags=re.MULTILINE)[1:]:
        expires = parse_expiry(answer)
        subject = re.search(r"^Subject: (.*)", answer, re.MULTILINE)
        if expires is not None and "\nStatus: Unused" not in answer:
            certificates.append(Certificate(node, answer.partition("\n")[0], expires, subject[1] if subject else ""))
    return tuple(certificates)


def expiry_severity(certificate: Certificate) -> Severity:
    remaining = certificate.expires - wall_time()
    if remaining <= 0:
        return Severity.CRITICAL
    return Severity.WARN if remaining <= EXPIRY_WARNING_SECONDS else Severity.OK


def expiry_warnings(certificates: Iterable[Certificate]) -> Iterator[Consequence]:
    """Return one warning for a plan per certificate file that has expired or will expire soon."""
    return (warning for _path, warning in _warnings(certificates))


def expiry_problems(certificates: Iterable[Certificate]) -> Iterator[Problem]:
    advice = _("Renew it on the HAProxy nodes, then reload HAProxy.")
    show = Action("balancer.certificates", subject="", label=_("Show certificates…"))
    for path, warning in _warnings(certificates):
        yield Problem(
            key=f"balancer/certificate/{path}",
            severity=warning.severity,
            title=warning.title,
            text=warning.text,
            advice=(advice,),
            action=show,
            subject="HAProxy",
        )


def _warnings(certificates: Iterable[Certificate]) -> Iterator[tuple[str, Consequence]]:
    by_path: dict[str, list[Certificate]] = {}
    for certificate in sorted(certificates, key=lambda certificate: certificate.expires):
        if expiry_severity(certificate) is not Severity.OK:
            by_path.setdefault(certificate.path, []).append(certificate)
    for path, copies in by_path.items():
        severity = expiry_severity(copies[0])
        if severity is Severity.CRITICAL:
            title = _("Certificate {path} expired on {day}")
            text = _("Clients refuse TLS connections to {nodes}.")
        else:
            title = _("Certificate {path} expires on {day}")
            text = _("After that, clients refuse TLS connections to {nodes}.")
        nodes = summarize_names([copy.node for copy in copies if expiry_severity(copy) is severity])
        yield (
            path,
            Consequence(
                severity, title.format(path=path, day=format_date(copies[0].expires)), text.format(nodes=nodes)
            ),
        )
