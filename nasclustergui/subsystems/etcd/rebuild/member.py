"""The steps that exchange a lost member for a new one. No I/O.

The settings are written before the lost member is removed, so that a later run still knows that the node is a manager.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Risk, Step
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.machines.heartbeat.files import CA_PATH
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.session.certificate_steps import issue_node_certificate
from nasclustergui.subsystems.etcd.bootstrap import steps as bootstrap_steps
from nasclustergui.subsystems.etcd.node_roles import steps
from nasclustergui.subsystems.etcd.node_roles.certificates import paths_needing_access
from nasclustergui.subsystems.etcd.node_roles.model import PromotionCandidate
from nasclustergui.subsystems.etcd.node_roles.probe import ETCD_USER
from nasclustergui.subsystems.etcd.node_roles.settings import (
    DEFAULT_DATA_DIR,
    ENVIRONMENT_FILE,
    EtcdSettings,
    ca_file_for,
    ca_files,
    hosts_of,
    jwt_and_crl_files,
    key_pairs,
)
from nasclustergui.subsystems.etcd.rebuild.model import EtcdRebuildFacts


def member_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    """Yield what is missing for the machine to vote in place of the lost member. Raises InvalidInput."""
    if not facts.settings:
        return
    member = facts.own_member
    _require_startable(facts)
    if member is None or not (member.healthy or facts.has_member_data):
        yield from _preparation_steps(facts)
    if lost := facts.lost_member:
        if lost.healthy:
            hint = _("Switch it off if it is to be replaced. If it was reinstalled, rebuild it instead.")
            raise InvalidInput(_("{node} still responds.").format(node=lost.label), hint=hint)
        yield replace(steps.remove_member(lost, facts.state, Risk.CAUTION), undo_text=_("Cannot be undone"))
    peer_url = member.peer_urls[0] if member else facts.settings["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")[0]
    remaining = replace(facts.state, members=facts.other_members)
    candidate = PromotionCandidate(facts.node, remaining, member, settings=facts.settings, peer_url=peer_url)
    if member is None:
        yield steps.add_learner(candidate)
    if member is None or not member.healthy:
        yield steps.start_etcd(facts.node, peer_url)
    if member is None or member.is_learner:
        yield steps.promote_learner(candidate)
    yield from _endpoint_steps(facts)


def member_tls_files(settings: EtcdSettings) -> tuple[TlsPaths, ...]:
    """Return the files of each certificate that a member with these settings needs."""
    return tuple(
        TlsPaths(ca_file_for(settings, pair.purpose) or CA_PATH, pair.certificate, pair.key)
        for pair in key_pairs(settings)
    )


def certificate_steps(
    facts: EtcdRebuildFacts, files: TlsPaths, *, owner: str, hosts: Sequence[str] = ()
) -> Iterator[Step]:
    """Issue a certificate, unless the machine has one. Raises InvalidInput if the CA is not at hand."""
    paths = (files.ca, files.cert, files.key)
    if facts.existing_files.issuperset(paths):
        return
    if not facts.has_authority:
        error = missing_authority_error()
        alternative = _("Or put these files on {node} yourself: {files}.").format(
            node=facts.node, files=", ".join(paths)
        )
        error.hint = join_sentences(error.hint, alternative)
        raise error
    yield issue_node_certificate(facts.node, files, owner=owner, hosts=hosts)


def _require_startable(facts: EtcdRebuildFacts) -> None:
    """Refuse a voter that fails with its own data. Starting it once more would only fail again."""
    member = facts.own_member
    is_offline_voter = member is not None and not (member.healthy or member.is_learner)
    if is_offline_voter and facts.has_member_data and facts.installation.active_state in ("failed", "activating"):
        hint = _("Read its log, and start it. If its data is damaged, run: nasclustergui etcd recover member {node}")
        text = _("etcd failed to start on {node}.")
        raise InvalidInput(text.format(node=facts.node), hint=hint.format(node=facts.node))


def _file_access_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    """Let etcd read the certificates that are already on the machine. Raises InvalidInput."""
    files = facts.member_files
    user = facts.installation.user
    if not facts.installation.version:  # Its user does not exist yet, so only the modes tell.
        files = replace(files, unreadable_paths=(*files.contents, *files.public_keys))
    paths, findings = paths_needing_access(files, uploads=(), user=user)
    if findings:
        raise InvalidInput(findings[0].text, hint=findings[0].details)
    if paths:
        yield from steps.grant_file_access(facts.node, paths, user)


def _preparation_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    node = facts.node
    settings = facts.settings
    installation = facts.installation
    if facts.has_member_data or (installation.file_settings and not facts.is_configured):
        hint = _("If that etcd instance is no longer needed, stop it and remove its settings, usually in {file}.")
        text = _("etcd on {node} is already configured for another cluster.").format(node=node)
        raise InvalidInput(text, hint=hint.format(file=ENVIRONMENT_FILE))
    if unready := [member.label for member in facts.other_members if member.is_learner or not member.healthy]:
        text = _("etcd accepts a new member only while all others are online and vote, unlike {members}.")
        raise InvalidInput(text.format(members=", ".join(unready)), hint=_("Start or demote them first."))
    tls_files = member_tls_files(settings)
    other_files = {*jwt_and_crl_files(settings), *ca_files(settings)} - {files.ca for files in tls_files}
    if missing := sorted(other_files - facts.existing_files):
        text = _("etcd on {node} needs {files}.").format(node=node, files=", ".join(missing))
        raise InvalidInput(text, hint=_("Copy these files from another member."))
    advertised = hosts_of(f"{settings['ETCD_ADVERTISE_CLIENT_URLS']},{settings['ETCD_INITIAL_ADVERTISE_PEER_URLS']}")
    hosts = tuple(dict.fromkeys((*advertised, *facts.target.machine.addresses, "127.0.0.1", node, "localhost")))
    yield from _file_access_steps(facts)
    for files in tls_files:
        yield from certificate_steps(facts, files, owner=ETCD_USER, hosts=hosts)
    if not installation.file_settings:
        yield bootstrap_steps.disable_default_etcd(node)
    if settings["ETCD_DATA_DIR"] != DEFAULT_DATA_DIR:
        yield steps.create_data_dir(node, settings["ETCD_DATA_DIR"], ETCD_USER)
    if installation.file_settings != settings:
        yield bootstrap_steps.write_drop_in(node)
        yield bootstrap_steps.write_settings(node, settings)


def _endpoint_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    endpoints = facts.profile.etcd.endpoints
    if obsolete := [url for url in endpoints if facts.is_obsolete_url(url if "//" in url else f"//{url}")]:
        yield from (
            steps.change_profile_endpoint(url, add=True) for url in facts.own_client_urls if url not in endpoints
        )
        yield from (steps.change_profile_endpoint(url, add=False) for url in obsolete)
