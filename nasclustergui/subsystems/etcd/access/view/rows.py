"""Columns and rows of the user, role and certificate tables."""

import time
from collections.abc import Mapping
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import to_local_time
from nasclustergui.local.certificates import Certificate
from nasclustergui.remote.etcd.certs import EndpointTls, ProfileCertificate
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.subsystems.etcd.access import model
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState, EtcdUser, RoleRow
from nasclustergui.subsystems.etcd.access.read import TlsState
from nasclustergui.subsystems.etcd.certificates.model import CertificateInventory
from nasclustergui.subsystems.etcd.health import (
    EXPIRY_WARNING_DAYS,
    SECONDS_PER_DAY,
    days_until_expiry,
    expiry_severity,
)
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import state_column_width


def user_columns(access: AccessState) -> list[Column[EtcdUser]]:
    def name(user: EtcdUser) -> Cell:
        notes = [_("the application")] if user.name == access.profile_user else []
        notes += [_("logged in")] if user.name == access.admin_user else []
        return Cell(user.name, CellKind.NAME, "crown" if ROOT in user.roles else "user", ", ".join(notes), bold=True)

    return [
        Column(_("User"), name, width=260),
        Column(_("Roles"), lambda user: ", ".join(user.roles) or None, width=260),
        Column(_("Permissions"), lambda user: model.effective_permissions_text(user, access), width=STRETCH),
    ]


def role_columns(access: AccessState) -> list[Column[RoleRow]]:
    def name(entry: RoleRow) -> Cell:
        if entry.permission is None:
            return Cell(entry.role, CellKind.NAME, "shield", bold=True)
        keys = model.key_range_text(entry.permission)
        return Cell(keys[:1].upper() + keys[1:], CellKind.NAME, "key", tip=keys)

    def access_text(entry: RoleRow) -> str | Cell:
        if entry.permission is not None:
            return model.kind_text(entry.permission.kind)
        n = len(_permission_rows(access, entry))
        summary = ngettext("{n} permission", "{n} permissions", n).format(n=n) if n else _("nothing")
        return Cell(
            _("do everything, including etcd administration") if entry.role == ROOT else summary,
            color_role="text_secondary",
        )

    def users(entry: RoleRow) -> str | Cell | None:
        if entry.permission is not None:
            return Cell()
        return ", ".join(access.users_with_role(entry.role)) or None

    return [
        Column(_("Role"), name, width=STRETCH),
        Column(_("Permissions"), access_text, width=260),
        Column(_("Users"), users, width=320),
    ]


def role_rows(access: AccessState, *, stale: bool = False) -> list[Row]:
    def key(entry: RoleRow) -> str:
        permission = entry.permission
        return entry.role if permission is None else f"{entry.role}\0{permission.key!r}\0{permission.range_end!r}"

    roles = [RoleRow(role.name) for role in access.roles]
    return build_rows(
        columns=role_columns(access),
        items=roles,
        key=key,
        stale=stale,
        children=lambda entry: _permission_rows(access, entry),
    )


def _permission_rows(access: AccessState, entry: RoleRow) -> list[RoleRow]:
    role = access.role(entry.role) if entry.permission is None else None
    return [RoleRow(entry.role, permission) for permission in role.permissions] if role is not None else []


# ---- Certificates


class CertificateStatus(NamedTuple):
    state: str
    label: str
    explanation: str = ""


class CertificateRow(NamedTuple):
    """A row for an endpoint or a file of the profile."""

    key: str
    name_cell: Cell
    status: CertificateStatus
    certificate: Certificate | None
    client_certificate: str | None = None


def certificate_columns(now: float, *, stale: bool = False) -> list[Column[CertificateRow]]:
    """Return the certificate columns. `now` is Unix time."""

    def tip(entry: CertificateRow) -> str:
        if (certificate := entry.certificate) is None:
            return ""
        until = time.strftime("%Y-%m-%d", to_local_time(certificate.not_after))
        return _("Issued by {issuer}, valid until {date}").format(issuer=certificate.issuer, date=until)

    def days(entry: CertificateRow) -> int | None:
        return int((entry.certificate.not_after - now) // SECONDS_PER_DAY) if entry.certificate is not None else None

    labels = (
        _("Not encrypted"),
        _("Expires soon"),
        _("Not readable"),
        _("Not trusted"),
        _("Not valid yet"),
        _("Not responding"),
    )
    return [
        Column(_("Location"), lambda entry: entry.name_cell, width=280),
        Column(
            _("Status"),
            lambda entry: (DisplayState.STALE if stale else entry.status.state, entry.status.label),
            ColumnKind.STATE,
            width=state_column_width(labels),
        ),
        Column(
            title=_("Subject"),
            value=lambda entry: entry.certificate and entry.certificate.subject,
            kind=ColumnKind.TEXT,
            width=160,
            hide_below_width=900,
            tip=tip,
        ),
        Column(
            title=_("Issued for"),
            value=lambda entry: entry.certificate and (", ".join(entry.certificate.alt_names) or None),
            kind=ColumnKind.TEXT,
            width=220,
            hide_below_width=1100,
        ),
        Column(_("Days left"), days, ColumnKind.COUNT, width=88, tip=tip),
        Column(_("Client certificate"), lambda entry: entry.client_certificate, width=132),
        Column(_("Details"), lambda entry: entry.status.explanation, width=STRETCH),
    ]


def certificate_rows(tls: TlsState, node_names_by_host: Mapping[str, str], *, stale: bool = False) -> list[Row]:
    """Return a row for each endpoint and each file of the profile."""
    now = wall_time()
    shown = [_endpoint_row(entry, node_names_by_host, now) for entry in tls.endpoints] + [
        _file_row(entry, now) for entry in tls.files
    ]
    return build_rows(certificate_columns(now, stale=stale), shown, lambda entry: entry.key, stale)


def node_file_rows(inventory: CertificateInventory, *, stale: bool = False) -> list[Row]:
    """Return a row for each certificate file on a node, and for each node that could not be read."""
    now = wall_time()
    shown = []
    for file in inventory.files:
        if not file.node:
            continue
        status = CertificateStatus(DisplayState.CRITICAL, _("Not readable"), file.path)
        if file.certificate is not None:
            status = _validity_status(file.certificate, now)._replace(explanation=file.path)
        name_cell = Cell(file.node, CellKind.NAME, "file-text", file.use.label, tip=file.path)
        shown.append(CertificateRow(f"{file.node}:{file.path}", name_cell, status, file.certificate))
    for node, error in inventory.errors_by_node.items():
        name_cell = Cell(node, CellKind.NAME, "file-text")
        shown.append(
            CertificateRow(
                node, name_cell, CertificateStatus(DisplayState.UNKNOWN, _("Unknown"), error), certificate=None
            )
        )
    return build_rows(certificate_columns(now, stale=stale), shown, lambda entry: entry.key, stale)


def _endpoint_row(endpoint: EndpointTls, names: Mapping[str, str], now: float) -> CertificateRow:
    node = names.get(parse_endpoint(endpoint.url).host, "")
    name_cell = Cell(node or endpoint.url, CellKind.NAME, "server", endpoint.url if node else "", bold=True)
    requirement_texts = {True: _("required"), False: _("not required"), None: None}
    requirement = requirement_texts[False if endpoint.encrypted is False else endpoint.requires_client_cert]
    return CertificateRow(
        key=endpoint.url,
        name_cell=name_cell,
        status=endpoint_status(endpoint, now),
        certificate=endpoint.certificate,
        client_certificate=requirement,
    )


def _file_row(file: ProfileCertificate, now: float) -> CertificateRow:
    title = _("The profile's CA file") if file.kind == "ca" else _("The profile's certificate")
    status = CertificateStatus(DisplayState.CRITICAL, _("Not readable"), file.read_error)
    if file.certificate is not None:
        status = _validity_status(file.certificate, now)
    name_cell = Cell(title, CellKind.NAME, "file-text", tip=file.path)
    return CertificateRow(
        file.path, name_cell, status._replace(explanation=status.explanation or file.path), file.certificate
    )


def endpoint_status(endpoint: EndpointTls, now: float) -> CertificateStatus:
    if endpoint.encrypted is None:
        return CertificateStatus(DisplayState.CRITICAL, _("Not responding"), endpoint.read_error)
    if not endpoint.encrypted:
        return CertificateStatus(
            DisplayState.WARNING,
            _("Not encrypted"),
            _("Anyone who can sniff the network can read passwords and configuration."),
        )
    if endpoint.read_error:
        return CertificateStatus(DisplayState.CRITICAL, _("Not trusted"), endpoint.read_error)
    if endpoint.certificate is not None and expiry_severity(endpoint.certificate, now):
        return _validity_status(endpoint.certificate, now)
    if endpoint.requires_client_cert is False:
        return CertificateStatus(
            DisplayState.OK,
            _("Encrypted"),
            _("Clients need no certificate, so only user authentication protects etcd."),
        )
    return CertificateStatus(DisplayState.OK, _("Encrypted"), explanation="")


def _validity_status(certificate: Certificate, now: float) -> CertificateStatus:
    days = days_until_expiry(certificate, now)
    if days < 0:
        return CertificateStatus(
            DisplayState.CRITICAL, _("Expired"), _("Clients that verify the certificate can no longer connect.")
        )
    if days <= EXPIRY_WARNING_DAYS:
        severity = expiry_severity(certificate, now)
        return CertificateStatus(
            severity or DisplayState.WARNING,
            _("Expires soon"),
            _("Replace the certificate before it expires, or clients can no longer connect."),
        )
    if certificate.not_before > now:
        return CertificateStatus(DisplayState.CRITICAL, _("Not valid yet"), _("One of the clocks is wrong."))
    return CertificateStatus(DisplayState.OK, _("Valid"), explanation="")
