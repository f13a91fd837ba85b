"""Preflight checks for promoting a node to a voting member of etcd (a "manager")."""

import re
from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_duration, format_size
from nasclustergui.machines.firewall.membership import describe_blocked_connections
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.subsystems.etcd.node_roles.model import (
    EtcdInstallation,
    PreflightFinding,
    PromotionCandidate,
    PromotionStage,
)
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE, backend_quota_bytes, ca_files

MIB = 1 << 20
MIN_FREE_BYTES = 512 * MIB  # etcd preallocates two 64 MB WAL files and copies the database when defragmenting
# seconds; etcd itself warns at one second
SKEW_WARNING_SECONDS = 1.0
SKEW_CRITICAL_SECONDS = 60.0


def run_preflight_checks(candidate: PromotionCandidate) -> tuple[PreflightFinding, ...]:
    """Run all checks of the node and the cluster, except those of the certificates."""
    findings = [*_check_cluster(candidate)]
    installation = candidate.installation_or_error_by_node.get(candidate.node, "")
    if not isinstance(installation, EtcdInstallation):
        return (
            *findings,
            PreflightFinding(
                Severity.CRITICAL, _("{node} is not responding.").format(node=candidate.node), installation
            ),
        )
    findings += [
        *_check_template(candidate),
        *_check_version(candidate, installation),
        *_check_unit(candidate, installation),
        *_check_ports(candidate, installation),
        *_check_connectivity(candidate),
    ]
    return (
        *findings,
        *_check_data_dir(candidate, installation),
        *_check_free_space(candidate, installation),
        *_check_clocks(candidate, installation),
    )


def minor_version(version: str) -> str:
    """Return the minor version, such as "3.4" for "3.4.23-4+b4", or "" if the text is not a version."""
    match = re.match(r"(?:\d+:)?(\d+\.\d+)", version)
    return match[1] if match else ""


def _check_cluster(candidate: PromotionCandidate) -> Iterator[PreflightFinding]:
    state = candidate.state
    assessment = candidate.quorum_assessment
    if assessment is not None and assessment.is_refused:
        yield PreflightFinding(Severity.CRITICAL, assessment.reason)
    others = [member for member in state.members if member is not candidate.member]
    for member in others:
        if not member.name:
            text = _("Another member, {member}, was added but never started.").format(member=member.label)
            yield PreflightFinding(
                Severity.CRITICAL, text, _("Finish or undo that first: one member is added at a time.")
            )
        elif member.is_learner and candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED):
            text = _("{member} is still a learner.").format(member=member.label)
            yield PreflightFinding(
                Severity.CRITICAL, text, _("etcd allows only one learner at a time: promote or remove it first.")
            )
    for alarm in state.alarms:
        text = _("etcd has raised the alarm {alarm} on {member}.").format(alarm=alarm.kind, member=alarm.member)
        yield PreflightFinding(Severity.CRITICAL, text, _("Resolve that first, under etcd, Members."))
    offline = [member.label for member in others if not member.healthy and not member.is_learner and member.name]
    if offline:
        text = ngettext("{names} is not responding", "{names} are not responding", len(offline))
        details = _("A new member does not replace failed members. If possible, repair or remove them first.")
        yield PreflightFinding(Severity.WARN, text.format(names=", ".join(offline)), details)


def _check_template(candidate: PromotionCandidate) -> Iterator[PreflightFinding]:
    if not candidate.template_node:
        reasons = [
            f"{node}: {error}"
            for node, error in candidate.installation_or_error_by_node.items()
            if isinstance(error, str) and node != candidate.node
        ]
        text = _("No member could be inspected, so there are no settings to copy.")
        yield PreflightFinding(
            Severity.CRITICAL, text, " ".join(reasons) or _("The members are not nodes of this profile.")
        )
        return
    installation = candidate.installation_or_error_by_node.get(candidate.template_node)
    if isinstance(installation, EtcdInstallation) and installation.uses_config_file:
        path = installation.settings.get("ETCD_CONFIG_FILE", "")
        text = _("etcd on {node} uses the configuration file {path}, whose settings cannot be copied.")
        details = _("Set up etcd on {node} manually, then add and promote it under etcd.")
        yield PreflightFinding(
            Severity.CRITICAL, text.format(node=candidate.template_node, path=path), details.format(node=candidate.node)
        )
    elif not candidate.listen_host:
        text = _("The listen address for {node} cannot be determined.").format(node=candidate.node)
        details = _("The node has no address in the members' network. Enter one.")
        yield PreflightFinding(Severity.CRITICAL, text, details, "host")
    else:
        tls_text = _("with TLS") if ca_files(candidate.settings) else _("without TLS")
        text = _("Settings are copied from {example}, {encryption}; etcd will listen on {url}")
        yield PreflightFinding(
            Severity.OK, text.format(example=candidate.template_node, encryption=tls_text, url=candidate.peer_url)
        )
    for path in candidate.missing_files:
        text = _("{node} lacks the file {path}, which etcd's settings refer to.").format(node=candidate.node, path=path)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("Copy it from {example}.").format(example=candidate.template_node)
        )


def _check_version(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    member_versions = {
        minor_version(member.version)
        for member in candidate.state.members
        if member.version and member is not candidate.member
    }
    versions_text = ", ".join(sorted(member_versions))
    if installation.version and minor_version(installation.version) in member_versions and len(member_versions) == 1:
        yield PreflightFinding(Severity.OK, _("etcd {version} is installed").format(version=installation.version))
    elif installation.version and minor_version(installation.version) in member_versions:
        text = _("The members run different versions of etcd ({versions}).").format(versions=versions_text)
        yield PreflightFinding(Severity.WARN, text, _("Finish the upgrade soon."))
    elif installation.version:
        text = _("etcd {version} is installed, but the members run {versions}.")
        yield _wrong_version_finding(text.format(version=installation.version, versions=versions_text), member_versions)
    elif installation.installable_version and minor_version(installation.installable_version) in member_versions:
        text = _("etcd is not installed: the plan installs etcd-server {version}").format(
            version=installation.installable_version
        )
        yield PreflightFinding(Severity.INFO, text)
    elif installation.installable_version:
        text = _("etcd is not installed, and the node would install {version}, but the members run {versions}.")
        yield _wrong_version_finding(
            text.format(version=installation.installable_version, versions=versions_text), member_versions
        )
    else:
        text = _(
            "etcd is not installed, and no package for it is available on the node. Run “apt-get update” there first."
        )
        yield _wrong_version_finding(text, member_versions)


def _wrong_version_finding(text: str, member_versions: set[str]) -> PreflightFinding:
    first = min(member_versions, default="3.4")
    details = _("Install the members' version on the node first: {command}")
    return PreflightFinding(Severity.CRITICAL, text, details.format(command=f"apt-get install 'etcd-server={first}*'"))


def ignored_settings_finding(node: str) -> PreflightFinding:
    """Return the finding for a unit that would start etcd without our settings, such as that of an RPM package."""
    text = _("etcd.service on {node} does not read {file}.").format(node=node, file=ENVIRONMENT_FILE)
    details = _("The settings are written to that file. Use Debian's unit, or add the file as an EnvironmentFile.")
    return PreflightFinding(Severity.CRITICAL, text, details)


def _check_unit(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    if installation.version and installation.load_state == "masked":
        details = _("On {node}: {command}").format(node=candidate.node, command="systemctl unmask etcd.service")
        yield PreflightFinding(Severity.CRITICAL, _("etcd.service is masked on the node."), details)
    elif installation.version and installation.load_state not in ("loaded", ""):
        text = _("{node} has no etcd.service unit.").format(node=candidate.node)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("It is part of the Debian package: apt-get install etcd-server")
        )
    elif (
        installation.version
        and installation.ignores_environment_file
        and candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED)
    ):
        yield ignored_settings_finding(candidate.node)
    if candidate.stage is PromotionStage.NOT_MEMBER and installation.running:
        text = _("etcd is running on {node} but is not a member of this cluster.").format(node=candidate.node)
        yield PreflightFinding(
            Severity.WARN, text, _("The plan stops that etcd instance and renames its data directory.")
        )


def _check_ports(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    if candidate.stage not in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED):
        return
    used_ports = {
        port: installation.listening_ports[port]
        for port in candidate.port_errors
        if port in installation.listening_ports
    }
    for port, program in used_ports.items():
        if program == "etcd" or installation.running:
            continue  # the plan stops this etcd
        text = _("Port {port} is in use on {node}.").format(port=port, node=candidate.node)
        details = (
            _("It is used by {program}. Stop that program first.").format(program=program)
            if program
            else _("Stop the program that uses it first.")
        )
        yield PreflightFinding(Severity.CRITICAL, text, details)
    for port, error in candidate.port_errors.items():
        if error and port not in used_ports:
            text = _("Port {port} cannot be opened on {host}.").format(port=port, host=candidate.listen_host)
            yield PreflightFinding(Severity.CRITICAL, text, error)


def _check_connectivity(candidate: PromotionCandidate) -> Iterator[PreflightFinding]:
    """Report the results of the connection tests, which reveal firewalls."""
    failed = [
        (source, target, error)
        for source, results in candidate.connect_errors_by_node.items()
        for target, error in results.items()
        if error
    ]
    to_open = {
        (connection.source, Endpoint(connection.host, connection.port, tls=False).host_port)
        for connection in candidate.connections_to_open
    }
    if to_open:
        text, fix = describe_blocked_connections(candidate.connections_to_open)
        yield PreflightFinding(Severity.INFO, text, fix)
    for source, target, error in failed:
        if (source, target) in to_open:
            continue
        text = _("{who} cannot reach {target}.").format(who=source, target=target)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("{reason}. Open the port in the firewall.").format(reason=error)
        )
    if failed:
        return
    if any(source != candidate.node for source in candidate.connect_errors_by_node):
        yield PreflightFinding(Severity.OK, _("The ports are free and reachable in both directions"))
    elif candidate.listen_host and candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED):
        text = _("Connectivity from the members to {host} was not tested.").format(host=candidate.listen_host)
        yield PreflightFinding(Severity.WARN, text, _("The test needs Perl on the nodes and free ports."))


def _check_data_dir(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    if candidate.stage in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED) and installation.data_dir_entries:
        text = _("{path} contains old etcd data.").format(path=installation.data_dir)
        yield PreflightFinding(Severity.WARN, text, _("The plan renames the directory; nothing is deleted."))
    elif candidate.stage is PromotionStage.LEARNER and not installation.data_dir_entries and not installation.running:
        text = _("This member's data is missing from {path}.").format(path=installation.data_dir)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("The member cannot start again. Undo the promotion, then start over.")
        )


def _check_free_space(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    if installation.free_bytes is None:
        yield PreflightFinding(Severity.WARN, _("The free disk space for etcd's data is unknown."))
        return
    largest = max((member.db_size or 0 for member in candidate.state.members), default=0)
    free = format_size(installation.free_bytes)
    path = installation.data_dir
    required = MIN_FREE_BYTES + 2 * largest
    quota = backend_quota_bytes(candidate.settings)
    if installation.free_bytes < required:
        text = _("Only {size} is free for {path}.").format(size=free, path=path)
        yield PreflightFinding(
            Severity.CRITICAL, text, _("etcd needs at least {size}.").format(size=format_size(required))
        )
    elif installation.free_bytes < quota:
        text = _("{size} is free for {path}, which is less than the database quota.").format(size=free, path=path)
        yield PreflightFinding(Severity.INFO, text, _("The quota is {size}.").format(size=format_size(quota)))
    else:
        yield PreflightFinding(Severity.OK, _("{size} is free for {path}").format(size=free, path=path))


def _check_clocks(candidate: PromotionCandidate, installation: EtcdInstallation) -> Iterator[PreflightFinding]:
    members = {member.node for member in candidate.state.members if member.node != candidate.node}
    member_skews = [
        other.clock_skew
        for node, other in candidate.installation_or_error_by_node.items()
        if node in members and isinstance(other, EtcdInstallation) and other.clock_skew is not None
    ]
    if installation.clock_skew is None or not member_skews:
        yield PreflightFinding(Severity.WARN, _("The clock offset from the members is unknown."))
        return
    offset = max(abs(installation.clock_skew - skew) for skew in member_skews)
    if offset < SKEW_WARNING_SECONDS:
        yield PreflightFinding(Severity.OK, _("The clock is in sync with the members"))
        return
    text = _("The clock differs from the members' clocks by {time}.").format(time=format_duration(offset))
    details = _("This affects certificate validation and logs. Check that chrony or systemd-timesyncd is running.")
    yield PreflightFinding(Severity.CRITICAL if offset > SKEW_CRITICAL_SECONDS else Severity.WARN, text, details)
