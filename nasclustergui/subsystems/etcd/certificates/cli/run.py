"""Runs the `certificates` commands."""

import math
import os
from argparse import Namespace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, location_label
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH
from nasclustergui.local.authority import StoredAuthority, missing_authority_error
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.session import certificate_steps as steps
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.certificates import plans
from nasclustergui.subsystems.etcd.certificates.model import CertificateFile, CertificateInventory
from nasclustergui.subsystems.etcd.certificates.read import read_inventory
from nasclustergui.subsystems.etcd.certificates.renewal import plan_renew
from nasclustergui.subsystems.etcd.health import days_until_expiry, expiry_severity
from nasclustergui.subsystems.etcd.node_roles.certificates import format_time


def list_certificates(session: Session, options: Namespace) -> Exit:
    """List the files. Fails if one is unknown, unreadable or about to expire."""
    inventory = _read_inventory(session)
    folder = str(StoredAuthority.for_profile(session.profile).folder) if inventory.ca_certificate else None
    data = {
        "certificates": [_file_data(file) for file in inventory.files],
        "errors": dict(inventory.errors_by_node),
        "ca_folder": folder,
    }
    header = (_("Location"), _("Type"), _("Valid until"), _("Days left"), _("File"))
    print_result(options, data, [header, *map(_file_row, inventory.files)], _("No certificates were found."))
    if not options.json:
        for error in inventory.errors_by_node.values():
            print_stderr(error)
        print_stderr(
            _("The CA is stored in {folder}.").format(folder=folder) if folder else str(missing_authority_error())
        )
    all_valid = all(
        file.certificate and expiry_severity(file.certificate, wall_time()) != "critical" for file in inventory.files
    )
    return Exit.OK if all_valid and not inventory.errors_by_node else Exit.FAILED


def _file_data(file: CertificateFile) -> dict[str, Any]:
    certificate = file.certificate
    return {
        "node": file.node or None,
        "path": file.path,
        "use": file.use.value,
        "subject": certificate.subject if certificate else None,
        "issuer": certificate.issuer if certificate else None,
        "expires": certificate.not_after if certificate else None,
    }


def _file_row(file: CertificateFile) -> tuple[str, ...]:
    validity = (_("Not readable"), DASH)
    if certificate := file.certificate:
        validity = (format_time(certificate.not_after), str(math.floor(days_until_expiry(certificate, wall_time()))))
    return (location_label(file.node), file.use.label, *validity, file.path)


def renew(session: Session, options: Namespace) -> Exit:
    plan = plan_renew(_read_inventory(session), session.profile, options.nodes, include_ca=options.ca)
    return run_plan_command(session, plan, options)


def add_administrator(session: Session, options: Namespace) -> Exit:
    return run_plan_command(
        session, plans.plan_add_administrator(session.profile, options.name, options.folder), options
    )


def add_gluster_client(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_add_gluster_client(session.profile, options.name, options.folder)
    status = run_plan_command(session, plan, options)
    if status is Exit.OK and options.yes and not options.json:  # Nobody has seen the plan.
        print_stderr(f"{plans.gluster_client_instruction(options.name, options.folder)}:")
        for command in plans.GLUSTER_CLIENT_COMMANDS:
            print_stderr(f"  {command}")
    return status


def import_authority(session: Session, options: Namespace) -> Exit:
    profile = session.profile
    is_lost = bool(profile.etcd.cert) and not os.path.exists(profile.etcd.cert)
    plan = plans.plan_import_authority(profile, options.certificate, options.key, is_certificate_lost=is_lost)
    return run_plan_command(session, plan, options)


def _read_inventory(session: Session) -> CertificateInventory:
    return run_query(session, _("Read certificates"), partial(read_inventory, session.nodes, session.profile))


def run_step(session: Session, options: Namespace) -> Exit:
    profile = session.profile
    consequences = [steps.backup_reminder(profile)] if options.kind == "create-ca" else []
    return run_plan_command(
        session, plans.plan_single_step(profile, _build_step(profile, options), consequences), options
    )


def _build_step(profile: Profile, options: Namespace) -> Step:
    match options.kind:
        case "create-ca":
            return steps.create_authority()
        case "extend-ca":
            return steps.extend_authority_validity(profile)
        case "issue-workstation":
            return steps.issue_workstation_certificate(profile)
        case "issue-node":
            plans.require_nodes(profile, [options.node])
            paths = (options.ca, options.certificate, options.key)
            if len({path for path in paths if path.startswith("/")}) < len(paths):
                raise InvalidInput(_("The three files need different, absolute paths."))
            files = TlsPaths(*paths)
            return steps.issue_node_certificate(options.node, files, owner=options.owner, hosts=options.hosts)
        case "issue-server":
            plans.require_nodes(profile, [options.node])
            return steps.issue_server_certificate(options.node, options.file, options.hosts)
        case "connect":
            return steps.add_etcd_to_profile(options.endpoints)
        case _:
            plans.require_nodes(profile, [options.node] if options.node else [])
            return steps.renew_file(options.file, options.node, options.hosts)
