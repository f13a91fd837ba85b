"""Why a replacement could not finish, or would lock the administrator out. All functions raise InvalidInput."""

from collections.abc import Collection, Iterator

from nasclustergui.cluster.credentials.checks import missing_members_text
from nasclustergui.cluster.credentials.model import AuthorityFacts, CredentialFacts, ReplacementSpec
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.etcd.certificates.model import CertificateUse
from nasclustergui.subsystems.etcd.certificates.plans import require_nodes


def require_replaceable_keys(facts: CredentialFacts, spec: ReplacementSpec, revoked: Collection[str]) -> None:
    require_nodes(facts.profile, spec.without)
    for node, error in facts.unreadable.items():
        if node not in spec.without or not facts.logins:
            hint = _("Start or remove the node, or replace the SSH key on the others first (--without {node}).")
            text = _("The SSH keys of {node} cannot be read.").format(node=node)
            raise InvalidInput(text, hint=join_sentences(error, hint.format(node=node)))
    for fingerprint in (*spec.revoke, *spec.keep):
        if fingerprint not in {*facts.keys_by_fingerprint, *facts.own_keys, *facts.revoked_by_default}:
            raise InvalidInput(_("No node has an old SSH key with the fingerprint {key}.").format(key=fingerprint))
        if fingerprint in spec.revoke and fingerprint in spec.keep:
            raise InvalidInput(_("The SSH key {key} cannot be both removed and kept.").format(key=fingerprint))
    for node in facts.stranded_jump_nodes:
        text = _("{node} is also a jump host, and that login would not use the new SSH key.").format(node=node)
        raise InvalidInput(text, hint=_("Set the jump host in the profile, with the node's user and no IdentityFile."))
    for node, logins in facts.logins.items():
        for key in logins.keys:
            if not key.file and key.fingerprint in revoked:
                text = _("{node} accepts the SSH key {key}, but not through an authorized_keys file.")
                hint = _("Keep this key here (--keep), and revoke it afterwards at your SSH CA or directory service.")
                raise InvalidInput(text.format(node=node, key=key.fingerprint), hint=hint)


def require_replaceable_authority(facts: CredentialFacts, spec: ReplacementSpec) -> None:
    has_begun = bool(facts.record and facts.record.old_authority)
    if spec.keep_ca:
        if has_begun:
            raise InvalidInput(_("The replacement of the CA has begun and must be finished."))
        return
    authority = facts.authority
    if obstacle := next(_obstacles(authority), "") if authority else facts.authority_error:
        hint = "" if has_begun else _("Correct this first, or replace only the SSH key for now (--keep-ca).")
        raise InvalidInput(join_sentences(_("The CA cannot be replaced."), obstacle), hint=hint)
    if authority and authority.other_uses and not (spec.ignore_other_uses or has_begun):
        hint = _("Give these programs certificates of their own, or see to them afterwards (--ignore-other-uses).")
        raise InvalidInput(_("Other programs use the CA."), hint=join_sentences(", ".join(authority.other_uses), hint))


def _obstacles(authority: AuthorityFacts) -> Iterator[str]:
    if text := missing_members_text(authority):
        yield text
    for name, node in authority.nodes.items():
        for file in node.issued_by(authority.old):
            if not file.key_path:
                yield _("The key of {file} on {node} is unknown.").format(file=file.path, node=name)
        if node.member is None:
            continue
        for file in node.files:
            if file.certificate is None and file.use is not CertificateUse.HEARTBEAT:
                yield _("{file} on {node} is not a certificate.").format(file=file.path, node=name)
        if node.member.tls_files.ca not in (file.path for file in node.trusting(authority.old + authority.new)):
            yield _("etcd on {node} does not verify its clients with this CA.").format(node=name)
        if not authority.new and not authority.accepts_old[name]:
            yield _("etcd on {node} has not accepted this workstation's certificate.").format(node=name)
