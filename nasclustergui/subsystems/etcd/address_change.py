"""Give etcd's members their nodes' new addresses. They keep their identity and data. See docs/design/addresses.md."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import replace_addresses
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Risk, Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.local.authority import StoredAuthority
from nasclustergui.local.certificates import covers_host, is_signed_by, parse_certificate
from nasclustergui.machines.certificates import read_certificates
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.machines.references import ServiceFiles, address_substitution, any_of
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.session.certificate_steps import renew_file
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, AddressMove, ChangeStage, ChangeSteps, NameChange
from nasclustergui.subsystems.etcd.commands.node_etcdctl import etcdctl_script
from nasclustergui.subsystems.etcd.node_roles.model import EtcdInstallation
from nasclustergui.subsystems.etcd.node_roles.probe import inspect_command, parse_installation
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE, ca_file_for, hosts_of, key_pairs

_HAS_NO_OLD_URL = 'members=$(etcdctl member list) && ! echo "$members" | grep -E "//($1):"'
_READ_AS_HEARTBEAT = """[ -e "$1" ] || exit 0
set -a; . "$1"; ETCDCTL_API=3 NO_PROXY='*'
etcdctl get "/cluster/nodes/$2/role"
"""
_TIMEOUT = 120.0


@dataclass(frozen=True)
class _Member:
    """An etcd member, with the settings that it will have after the change."""

    node: str
    settings: Mapping[str, str]
    moves: tuple[AddressMove, ...]

    @property
    def peer_hosts(self) -> tuple[str, ...]:
        return hosts_of(self.settings.get("ETCD_INITIAL_ADVERTISE_PEER_URLS", ""))

    @property
    def has_new_peer_url(self) -> bool:
        return any(move.new in self.peer_hosts for move in self.moves)

    def etcdctl(self, script: str, *arguments: str) -> Command:
        settings = self.settings
        files = TlsPaths(
            ca=ca_file_for(settings, "server"),
            cert=settings.get("ETCD_CERT_FILE", ""),
            key=settings.get("ETCD_KEY_FILE", ""),
        )
        return etcdctl_script(script, *arguments, endpoints=[settings["ETCD_ADVERTISE_CLIENT_URLS"]], tls_files=files)

    def has_quorum(self) -> Postcondition:
        query = self.etcdctl("etcdctl endpoint health")
        return command_succeeds(_("etcd has quorum"), query, node=self.node, timeout=_TIMEOUT)


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    members = list(_read_members(cluster, change, job))
    moved = [member for member in members if member.moves]
    if not moved:
        return ChangeSteps()
    staying = [member for member in members if not member.has_new_peer_url]
    needs_relay = 2 * len(staying) <= len(members)
    coordinator = min(members, key=lambda member: bool(member.moves))
    if len(staying) < len(members):
        _require_permission(cluster, coordinator, job, has_quorum=not needs_relay)
    if needs_relay:
        _require_python(change, members)
    restarted = members if needs_relay else moved
    title = _("Restart etcd with a temporary relay to the new addresses") if needs_relay else _("Restart etcd")
    relay = _relay_arguments(change, members) if needs_relay else ()
    steps = [*in_parallel(title, (_restart_step(member, title, *relay) for member in restarted))]
    steps.append(_update_step(change, coordinator).with_postconditions(*(member.has_quorum() for member in restarted)))
    if needs_relay:
        title = _("Restart etcd without the relay")
        steps += (_restart_step(member, title).with_postconditions(member.has_quorum()) for member in members)
    return ChangeSteps(
        stage=ChangeStage.STORE,
        preparation=[step for member in moved for step in _certificate_steps(cluster, member, job)],
        services=[ServiceFiles((ENVIRONMENT_FILE,))],
        steps=steps,
    )


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    """Check that the heartbeat may use the new name. A member keeps its own name, which is only a label."""
    result = cluster.nodes[change.old].run(shell(_READ_AS_HEARTBEAT, SETTINGS_PATH, change.new), job)
    if "permission denied" in result.stderr:
        text = _("The heartbeat's etcd user has no access to {key}.").format(key=f"/cluster/nodes/{change.new}/")
        raise InvalidInput(text, hint=_("Grant its role read and write access to that prefix first."))
    return ChangeSteps(other_files=[ENVIRONMENT_FILE])


def _read_members(cluster: Cluster, change: AddressChange, job: Job) -> Iterator[_Member]:
    results = gather_or_raise(
        {name: partial(cluster.nodes[name].run, inspect_command()) for name in cluster.nodes}, job
    )
    for node, result in results.items():
        installation = parse_installation(node, result, wall_time())
        if not installation.running and "member" not in installation.data_dir_entries:
            continue
        moves = tuple(move for move in change.moves if move.node == node)
        if moves:
            _require_environment_file(node, installation, change)
        settings = {key: replace_addresses(text, change.replacements) for key, text in installation.settings.items()}
        if hosts_of(settings.get("ETCD_ADVERTISE_CLIENT_URLS", "")):
            yield _Member(node, settings, moves)


def _require_environment_file(node: str, installation: EtcdInstallation, change: AddressChange) -> None:
    has_address_elsewhere = any(
        replace_addresses(text, change.replacements) != text and key not in installation.file_settings
        for key, text in installation.settings.items()
    )
    if installation.uses_config_file or installation.ignores_environment_file or has_address_elsewhere:
        text = _("etcd on {node} does not take its settings from {file}.").format(node=node, file=ENVIRONMENT_FILE)
        raise InvalidInput(text, hint=_("Move its settings to that file first."))


def _require_permission(cluster: Cluster, member: _Member, job: Job, *, has_quorum: bool) -> None:
    """Refuse unless the member's certificate may change members. Without a quorum, etcd cannot be asked."""
    result = cluster.nodes[member.node].run(member.etcdctl("etcdctl user list"), job) if has_quorum else None
    if result.status if result else cluster.profile.etcd.user:
        text = _("{node} cannot change etcd's members with its own certificate.").format(node=member.node)
        hint = _(
            "etcd must be running there. With authentication, the user in that certificate needs the root role during "
            "the change, and a majority of the members must be at the addresses that etcd knows."
        )
        raise InvalidInput(text, hint=hint, details=result.stderr if result else "")


def _require_python(change: AddressChange, members: Sequence[_Member]) -> None:
    for references in change.references:
        if not references.has_python and any(member.node == references.node for member in members):
            error = InvalidInput(_("Install python3 on {node} first.").format(node=references.node))
            raise error.with_missing_packages("python3", nodes=[references.node])


def _certificate_steps(cluster: Cluster, member: _Member, job: Job) -> Iterator[Step]:
    authority = StoredAuthority.for_profile(cluster.profile)
    for pair in key_pairs(member.settings):
        certificate = parse_certificate(read_certificates(cluster.nodes[member.node], pair.certificate, job))
        covered = (move.new for move in member.moves if covers_host(certificate, move.old))
        missing = [address for address in covered if not covers_host(certificate, address)]
        if not missing:
            continue
        if not authority.exists() or not is_signed_by(certificate.pem, authority.load_certificate().pem):
            text = _("{file} on {node} is not valid for {address}, and this workstation does not have its CA.")
            hint = _(
                "Import the CA with “nasclustergui certificates import-ca”, "
                "or install a certificate for both the old and the new address."
            )
            raise InvalidInput(text.format(file=pair.certificate, node=member.node, address=missing[0]), hint=hint)
        yield renew_file(pair.certificate, member.node, missing)


def _relay_arguments(change: AddressChange, members: Sequence[_Member]) -> tuple[str, ...]:
    direct = ",".join(host for member in members for host in member.peer_hosts)
    return resource_text("etcd", "address_relay.py"), direct, *map("=".join, change.replacements.items())


def _restart_step(member: _Member, title: str, *relay_arguments: str) -> Step:
    command = shell(load_script("etcd", "address_relay.sh"), *relay_arguments, timeout=UNIT_TIMEOUT)
    return Step(title, member.node, command, driver="nodes", risk=Risk.CAUTION)


def _update_step(change: AddressChange, member: _Member) -> Step:
    command = member.etcdctl(load_script("etcd", "update_peer_urls.sh"), address_substitution(change.replacements))
    query = member.etcdctl(_HAS_NO_OLD_URL, any_of(change.replacements))
    is_updated = command_succeeds(_("etcd's member list has no old address"), query, timeout=_TIMEOUT)
    return Step(_("Update etcd's member list"), member.node, command, driver="nodes").with_postconditions(is_updated)
