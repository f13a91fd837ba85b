"""Read which credentials the nodes accept. Runs in worker threads."""

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.credentials.authorized_keys import read_logins
from nasclustergui.cluster.credentials.driver import CredentialsDriver
from nasclustergui.cluster.credentials.jump_hosts import jump_host_names, stranded_jump_nodes
from nasclustergui.cluster.credentials.model import (
    DRIVER,
    AuthorityFacts,
    AuthorizedKey,
    CredentialFacts,
    NodeLogins,
    belongs_to,
)
from nasclustergui.cluster.credentials.node_certificates import read_node_certificates
from nasclustergui.cluster.credentials.workstation import Replacement
from nasclustergui.core.errors import InvalidInput, NasError, ReadOnly
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.files import read_file
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.tls import accepts_client_certificate
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.remote.ssh.identities import public_key
from nasclustergui.remote.ssh.key_probe import accepts_key, offered_keys
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.certificates.model import RunningMember
from nasclustergui.subsystems.etcd.certificates.read import expired_certificate_hint
from nasclustergui.subsystems.etcd.certificates.renewal import member_url
from nasclustergui.subsystems.etcd.subsystem import ETCD


def prepare_session(session: Session) -> None:
    if session.playback is not None:
        raise ReadOnly(session.profile.playback_mode_message)
    if session.file is None:
        raise InvalidInput(_("The profile has no file in which the new credentials could be saved."))
    session.drivers.builtin[DRIVER] = CredentialsDriver(session)
    session.plan_input_readers[CredentialFacts] = lambda _old, replanner: read_credential_facts(session, replanner.job)


def read_credential_facts(session: Session, job: Job) -> CredentialFacts:
    prepare_session(session)
    nodes = session.nodes
    stored = session.read_stored_profile()
    has_same_logins = (stored.ssh, stored.etcd) == (session.profile.ssh, session.profile.etcd)
    if not has_same_logins or set(nodes) != {node.name for node in stored.nodes}:
        raise InvalidInput(_("The profile has changed. Open the cluster again."))
    replacement = Replacement.find(session.profile)
    new_key = public_key(replacement.ssh_key) if replacement else b""
    credentials = session.credentials or Credentials()
    own_keys = {key for name in nodes for key in offered_keys(nodes.route(name).target, credentials)} - {new_key}
    results = gather_outcomes({name: partial(_read_old_logins, nodes, name, own_keys, new_key) for name in nodes}, job)
    facts = CredentialFacts(
        profile=session.profile,
        logins={name: result for name, result in results.items() if isinstance(result, NodeLogins)},
        own_keys=frozenset(map(fingerprint, own_keys)),
        record=replacement.record if replacement else None,
        unreadable={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
        jump_hosts=jump_host_names(nodes),
        stranded_jump_nodes=tuple(stranded_jump_nodes(nodes)),
    )
    if facts.unreadable or not (session.profile.etcd.ca or session.profile.etcd.cert):
        return facts
    try:
        return replace(facts, authority=read_authority_facts(session, job))
    except NasError as error:
        return replace(facts, authority_error=describe_authority_error(error, session.profile.etcd))


def describe_authority_error(error: NasError, etcd: EtcdProfile) -> str:
    """Return why the CA could not be read, with the advice that the status gives."""
    return join_sentences(str(error), expired_certificate_hint(etcd) or error.hint)


def _read_old_logins(nodes: SshNodes, node: str, own_keys: set[bytes], new_key: bytes, job: Job) -> NodeLogins:
    logins = read_logins(nodes, node, job)
    user = nodes.route(node).target.user
    keys = [key for key in logins.keys if key.blob != new_key]
    unlisted = own_keys - {key.blob for key in keys if key.user == user}
    if logins.has_other_sources or unlisted == own_keys:
        keys += [AuthorizedKey(user, blob) for blob in sorted(unlisted) if accepts_key(nodes, node, blob)]
    return replace(logins, keys=tuple(keys))


def read_authority_facts(session: Session, job: Job) -> AuthorityFacts:
    profile = session.profile
    replacement = Replacement.find(profile)
    old = replacement.old_ca if replacement and replacement.old_ca else _read_current_ca(profile.etcd)
    nodes = session.nodes
    facts = AuthorityFacts(
        old=old,
        nodes=gather_or_raise({name: partial(read_node_certificates, nodes[name], old) for name in nodes}, job),
        member_count=len(session.require_manager(ETCD).read(job).members),
        accepts_old={},
    )
    if replacement is None or not replacement.old_ca:
        return replace(facts, accepts_old=_probe_members(facts.members, profile, profile.etcd))
    return replace(
        facts,
        new=replacement.read_new_ca(),
        is_switched=replacement.is_used_by(profile.etcd),
        accepts_old=_probe_members(facts.members, profile, replacement.old_client),
        accepts_new=_probe_members(facts.members, profile, replacement.new_client),
    )


def _read_current_ca(etcd: EtcdProfile) -> bytes:
    if etcd.ca and etcd.cert and belongs_to(read_file(etcd.cert), authority := read_file(etcd.ca)):
        return authority
    raise InvalidInput(_("The profile has no client certificate from etcd's CA."))


def _probe_members(members: Iterable[RunningMember], profile: Profile, client: EtcdProfile) -> dict[str, bool | None]:
    return {
        member.node: accepts_client_certificate(parse_endpoint(member_url(member, profile)), client)
        for member in members
    }
