"""The plan that renews certificates node by node.

etcd loads its own certificate for every new connection, so members are restarted only for a new CA certificate.
"""

from collections.abc import Iterator, Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, location_label
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_active
from nasclustergui.core.profile import Profile
from nasclustergui.local.authority import CERTIFICATE_LIFETIME, missing_authority_error
from nasclustergui.local.certificates import Certificate, is_signed_by
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.session import certificate_steps as steps
from nasclustergui.subsystems.etcd.certificates.model import (
    CertificateFile,
    CertificateInventory,
    CertificateUse,
    RunningMember,
)
from nasclustergui.subsystems.etcd.certificates.plans import CERTIFICATES_RESOURCE, require_nodes
from nasclustergui.subsystems.etcd.commands.node_etcdctl import etcdctl_script
from nasclustergui.subsystems.etcd.members.plans import MEMBERS_RESOURCE
from nasclustergui.subsystems.etcd.node_roles.certificates import format_time
from nasclustergui.subsystems.etcd.node_roles.steps import ETCD_UNIT
from nasclustergui.subsystems.etcd.planning import etcd_plan

_ALL_HEALTHY = "etcdctl endpoint health --cluster"
# "restart" would wait for a pending start, which cannot finish without quorum.
_STOP_AND_START = f"systemctl stop {ETCD_UNIT} && systemctl start --no-block {ETCD_UNIT}"
_RESTART_WITHOUT_WAITING = shell(_STOP_AND_START, timeout=120.0)
_RESTART_UNLESS_STOPPED = shell(
    f"case $(systemctl is-active {ETCD_UNIT}) in inactive | failed) ;; *) {_STOP_AND_START} ;; esac", timeout=120.0
)
FAULT_TOLERANT_SIZE = 3


def plan_renew(
    inventory: CertificateInventory, profile: Profile, nodes: Sequence[str] = (), *, include_ca: bool = False
) -> Plan:
    """Plan renewing the certificates of `nodes`, or of all nodes and this workstation. Raises InvalidInput."""
    require_nodes(profile, nodes)
    authority = inventory.ca_certificate
    if authority is None:
        raise missing_authority_error()
    files_of_ca = [file for file in inventory.files if _belongs_to(file, authority)]
    ca_expiry = min([authority.not_after, *_ca_copy_expiries(files_of_ca, authority)])
    ca_has_expired = ca_expiry <= wall_time()
    _check_scope(inventory, nodes, include_ca=include_ca, ca_has_expired=ca_has_expired)
    selected = [
        file
        for file in inventory.files
        if (not nodes or file.node in nodes) and (include_ca or file.use is not CertificateUse.CA)
    ]
    files = [file for file in selected if file in files_of_ca]
    if not files:
        raise InvalidInput(_("No certificate issued by the stored CA was found."))

    plan_steps = [steps.extend_authority_validity(profile)] if include_ca else []
    plan_steps += [_renewal_step(file, inventory, profile) for file in files if file.node]
    if include_ca:
        plan_steps += restart_steps(inventory, keep_quorum=not ca_has_expired)
    elif served := tuple(_served_after_repair(files, inventory, profile)):
        plan_steps[-1] = plan_steps[-1].with_postconditions(*served)
    # This workstation comes last, so that its expiry alert remains until everything else is done.
    plan_steps += [steps.renew_file(file.path) for file in files if not file.node]

    consequences = [_skipped_file(file) for file in selected if file not in files]
    consequences += [_added_hosts(file) for file in files if file.missing_hosts]
    if not nodes:
        for node, error in inventory.errors_by_node.items():
            consequences.append(
                Consequence(Severity.WARN, _("The certificates of {node} are not renewed").format(node=node), error)
            )
    if include_ca:
        consequences += _ca_consequences(inventory, profile, ca_has_expired=ca_has_expired)
    else:
        consequences += _certificate_consequences(ca_expiry)
    return etcd_plan(
        profile.name,
        plan_steps,
        sort_by_severity(consequences),
        undo_text=_("Replaced files are kept with the suffix {suffix}.").format(suffix=".old"),
        cancel_effect=_("If you cancel, old and new certificates keep working together. Renew again to finish."),
        title=_("Renew certificates"),
        icon="key-round",
        locked_resources=(CERTIFICATES_RESOURCE, MEMBERS_RESOURCE),
        estimated_seconds=float(len(plan_steps)),
    )


def _belongs_to(file: CertificateFile, authority: Certificate) -> bool:
    if file.certificate is None:
        return False
    if file.use is CertificateUse.CA:
        return is_signed_by(authority.pem, file.certificate.pem)
    return is_signed_by(file.certificate.pem, authority.pem)


def _ca_copy_expiries(files: Sequence[CertificateFile], authority: Certificate) -> Iterator[float]:
    for file in files:
        if file.certificate is not None and file.certificate.public_key == authority.public_key:
            yield file.certificate.not_after


def _check_scope(
    inventory: CertificateInventory, nodes: Sequence[str], *, include_ca: bool, ca_has_expired: bool
) -> None:
    if include_ca and nodes:
        raise InvalidInput(_("The CA certificate can only be renewed on all nodes together."))
    if ca_has_expired and not include_ca:
        raise InvalidInput(_("The CA certificate has expired."), hint=_renew_ca_hint())
    for node, error in inventory.errors_by_node.items():
        if include_ca or node in nodes:
            raise InvalidInput(_("The certificates of {node} cannot be read.").format(node=node), hint=error)


def _renewal_step(file: CertificateFile, inventory: CertificateInventory, profile: Profile) -> Step:
    step = steps.renew_file(file.path, file.node, file.missing_hosts)
    member = next((member for member in inventory.members if member.node == file.node and member.is_ready), None)
    if member is None or file.use is not CertificateUse.MEMBER:
        return step
    return step.with_postconditions(steps.served_postcondition(file.node, file.path, member_url(member, profile)))


def _served_after_repair(
    files: Sequence[CertificateFile], inventory: CertificateInventory, profile: Profile
) -> Iterator[Postcondition]:
    """Require that the members that a wrong certificate kept out have joined. That may take all of the new files."""
    repaired = {file.node for file in files if file.missing_hosts}
    waiting = {member.node: member for member in inventory.members if member.node in repaired and not member.is_ready}
    for file in files:
        if file.use is CertificateUse.MEMBER and file.node in waiting:
            yield steps.served_postcondition(file.node, file.path, member_url(waiting[file.node], profile))


def member_url(member: RunningMember, profile: Profile) -> str:
    """Prefer the profile's endpoint, since the advertised URL may be in a network that is not reachable from here."""
    endpoints = [
        url for url in profile.etcd.endpoints if profile.node_names_by_host.get(parse_endpoint(url).host) == member.node
    ]
    return endpoints[0] if endpoints else member.client_url


def restart_steps(inventory: CertificateInventory, *, keep_quorum: bool) -> Iterator[Step]:
    """Restart the members one at a time. With `keep_quorum`, wait before each until all are healthy.

    That is impossible with an expired CA: no member is healthy until a majority has been restarted.
    """
    members = inventory.members
    for node in inventory.stopped_nodes:
        if keep_quorum and members:
            yield _wait_for_all_members(members[0])
        title = _("Restart etcd on {node} if it has started in the meantime").format(node=node)
        yield Step(title=title, node=node, command=_RESTART_UNLESS_STOPPED, driver="nodes", risk=Risk.CAUTION)
    for member in members:
        if keep_quorum:
            yield _wait_for_all_members(member)
        restart = Step(
            title=_("Restart etcd on {node}").format(node=member.node),
            node=member.node,
            command=unit_command(UnitVerb.RESTART, "etcd") if keep_quorum else _RESTART_WITHOUT_WAITING,
            daemon_stop=DaemonStop("etcd") if keep_quorum else None,
            driver="nodes",
            risk=Risk.CAUTION,
        )
        yield restart.with_postconditions(unit_is_active(ETCD_UNIT)) if keep_quorum else restart
    if members:
        yield _wait_for_all_members(members[0])


def _wait_for_all_members(member: RunningMember) -> Step:
    wait = etcdctl_script(f"retry {_ALL_HEALTHY}", endpoints=[member.client_url], tls_files=member.tls_files)
    check = etcdctl_script(_ALL_HEALTHY, endpoints=[member.client_url], tls_files=member.tls_files)
    step = Step(title=_("Wait until all etcd members are healthy"), node=member.node, command=wait, driver="nodes")
    return step.with_postconditions(command_succeeds(_("All etcd members are healthy"), check))


def _added_hosts(file: CertificateFile) -> Consequence:
    title = _("{hosts} is added to {file} on {node}")
    text = _("If the file was copied from another node, both keep sharing a key and an etcd user.")
    hosts = ", ".join(file.missing_hosts)
    return Consequence(Severity.WARN, title.format(hosts=hosts, file=file.path, node=file.node), text)


def _skipped_file(file: CertificateFile) -> Consequence:
    title = _("{file} on {node} is not renewed").format(file=file.path, node=location_label(file.node))
    reason = (
        _("The certificate belongs to another CA.")
        if file.certificate
        else _("The file is missing or contains no certificate.")
    )
    return Consequence(Severity.WARN, title, reason)


def _certificate_consequences(ca_expiry: float) -> Iterator[Consequence]:
    text = _("Each certificate keeps its key and names, and is used from the next connection on.")
    yield Consequence(Severity.OK, _("etcd is not restarted"), text)
    if ca_expiry < wall_time() + CERTIFICATE_LIFETIME:
        title = _("The certificates expire with the CA, on {time}").format(time=format_time(ca_expiry))
        yield Consequence(Severity.WARN, title, _renew_ca_hint())


def _ca_consequences(
    inventory: CertificateInventory, profile: Profile, *, ca_has_expired: bool
) -> Iterator[Consequence]:
    for node in inventory.stopped_nodes:
        title = _("etcd on {node} is stopped, and the plan does not start it").format(node=node)
        yield Consequence(Severity.WARN, title, _("If the node is a member, start etcd there first."))
    if ca_has_expired or len(inventory.members) < FAULT_TOLERANT_SIZE:
        yield Consequence(Severity.WARN, _("etcd is unavailable while its members restart"))
    else:
        text = _("A member is restarted only while all members are healthy, so quorum is kept.")
        yield Consequence(Severity.INFO, _("The etcd members are restarted one at a time"), text)
    yield Consequence(Severity.INFO, _("Other administrators need the new CA certificate before the old one expires"))
    if any(file.use is CertificateUse.GLUSTER for file in inventory.files):
        yield Consequence(Severity.INFO, _("GlusterFS clients need the new CA certificate before the old one expires"))
    yield steps.backup_reminder(profile)


def _renew_ca_hint() -> str:
    return _("Also renew the CA certificate (--ca on the command line).")
