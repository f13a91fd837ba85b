"""The preconditions and postconditions of a replacement. Keys and certificates are tried on new connections."""

from base64 import b64decode
from collections.abc import Iterable
from dataclasses import dataclass
from functools import partial

from nasclustergui.cluster.credentials.authorized_keys import read_logins
from nasclustergui.cluster.credentials.model import AuthorityFacts, NodeCertificates
from nasclustergui.cluster.credentials.node_certificates import read_node_certificates
from nasclustergui.cluster.credentials.read import read_authority_facts
from nasclustergui.cluster.credentials.workstation import Replacement
from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.remote.ssh.host_keys import fingerprint
from nasclustergui.remote.ssh.identities import public_key
from nasclustergui.remote.ssh.key_probe import accepts_key
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.certificates.model import CertificateFile


@dataclass(frozen=True)
class ProfileHasNewKey(Check[Session], precondition="profile_has_key", postcondition="profile_has_key"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        profile = session.read_stored_profile()
        file = Replacement.require(profile).ssh_key.as_posix()
        if all(file in (node.identity_files or profile.ssh.identity_files) for node in profile.nodes):
            return ""
        return _missing_change(file)


@dataclass(frozen=True)
class NewKeyAccepted(Check[Session], precondition="new_key_accepted", postcondition="new_key_accepted"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        file = Replacement.require(session.profile).ssh_key
        if accepts_key(session.nodes, self.node, public_key(file), private_file=file):
            return ""
        text = _("{error}. Check PubkeyAuthentication in sshd_config, and the permissions of the home directory.")
        return text.format(error=_("{node} refuses the new SSH key").format(node=self.node))


@dataclass(frozen=True)
class OldKeysRefused(Check[Session], postcondition="old_keys_refused"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        record = Replacement.require(session.profile).record
        listed = [key.blob for key in read_logins(session.nodes, self.node, job).keys]
        for blob in (*listed, *map(b64decode, record.public_keys)):
            if fingerprint(blob) in record.revoked and (blob in listed or accepts_key(session.nodes, self.node, blob)):
                return _("{node} still accepts the SSH key {key}.").format(node=self.node, key=fingerprint(blob))
        return ""


@dataclass(frozen=True)
class NewAuthorityExists(Check[Session], precondition="new_ca_exists", postcondition="new_ca_exists"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        replacement = Replacement.require(session.profile)
        return "" if replacement.old_ca and replacement.read_new_ca() else _("The new CA has not been created.")


@dataclass(frozen=True)
class NodeHasNewAuthority(Check[Session], postcondition="has_new_ca"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        replacement, found = _read_node(session, self.node, job)
        return _not_replaced(found.trusting_only(replacement.old_ca, but_not=replacement.read_new_ca()))


@dataclass(frozen=True)
class NewAuthorityTrusted(Check[Session], precondition="new_ca_trusted"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        facts = read_authority_facts(session, job)
        files = (file for node in facts.nodes.values() for file in node.trusting_only(facts.old, but_not=facts.new))
        return _not_replaced(files) or _new_certificate_difference(facts)


@dataclass(frozen=True)
class WorkstationSwitched(Check[Session], precondition="switched", postcondition="switched"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        profile = session.read_stored_profile()
        replacement = Replacement.require(profile)
        return "" if replacement.is_used_by(profile.etcd) else _missing_change(replacement.new_client.cert)


@dataclass(frozen=True)
class NodeHasNewCertificates(Check[Session], postcondition="reissued"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        replacement, found = _read_node(session, self.node, job)
        return _not_replaced(found.issued_by(replacement.old_ca))


@dataclass(frozen=True)
class OldCertificatesUnused(Check[Session], precondition="all_reissued"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        facts = read_authority_facts(session, job)
        return _not_replaced(file for node in facts.nodes.values() for file in node.issued_by(facts.old))


@dataclass(frozen=True)
class NodeLacksOldAuthority(Check[Session], postcondition="lacks_old_ca"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        replacement, found = _read_node(session, self.node, job)
        return _not_replaced(found.trusting(replacement.old_ca))


@dataclass(frozen=True)
class KeysReplaced(Check[Session], precondition="keys_replaced", postcondition="keys_replaced"):
    """A node that cannot be asked counts as a difference."""

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        def check(node: str, inner: Job) -> str:
            difference = NewKeyAccepted(node).find_difference(session, step, inner)
            return difference or OldKeysRefused(node).find_difference(session, step, inner)

        results = gather_outcomes({name: partial(check, name) for name in session.nodes}, job)
        return join_sentences(*(str(results[name]) for name in session.nodes if results[name]))


@dataclass(frozen=True)
class AuthorityReplaced(Check[Session], precondition="ca_replaced", postcondition="ca_replaced"):
    """It also holds if the CA is kept."""

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        if not Replacement.require(session.profile).old_ca:
            return ""
        facts = read_authority_facts(session, job)
        for name, is_accepted in facts.accepts_old.items():
            if is_accepted is not False:
                return _("etcd on {node} has not refused the old certificate.").format(node=name)
        files = (file for node in facts.nodes.values() for file in node.trusting(facts.old) + node.issued_by(facts.old))
        return _not_replaced(files) or _new_certificate_difference(facts)


@dataclass(frozen=True)
class ReplacementFinished(Check[Session], postcondition="finished"):
    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        return _("The replacement is unfinished.") if Replacement.find(session.read_stored_profile()) else ""


def _read_node(session: Session, node: str, job: Job) -> tuple[Replacement, NodeCertificates]:
    replacement = Replacement.require(session.profile)
    return replacement, read_node_certificates(session.nodes[node], replacement.old_ca, job)


def _new_certificate_difference(facts: AuthorityFacts) -> str:
    for member in facts.members:
        if not facts.accepts_new.get(member.node):
            return _("etcd on {node} has not accepted this workstation's certificate.").format(node=member.node)
    return missing_members_text(facts)


def missing_members_text(facts: AuthorityFacts) -> str:
    if len(facts.members) == facts.member_count:
        return ""
    text = _("etcd members that run with TLS on the profile's nodes: {running} of {total}.")
    return text.format(running=len(facts.members), total=facts.member_count)


def _not_replaced(files: Iterable[CertificateFile]) -> str:
    text = _("{file} on {node} has not been replaced.")
    return next((text.format(file=file.path, node=file.node) for file in files), "")


def _missing_change(change: str) -> str:
    return _("The profile file does not contain the change “{change}”.").format(change=change)
