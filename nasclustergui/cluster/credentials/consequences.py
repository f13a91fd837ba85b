"""What a replacement changes, and what it leaves to the administrator."""

from collections.abc import Collection, Iterator
from pathlib import Path

from nasclustergui.cluster.credentials.model import AuthorityFacts, CredentialFacts, belongs_to, pem_of
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.local.certificates import split_bundle
from nasclustergui.subsystems.etcd.certificates.model import CertificateUse
from nasclustergui.subsystems.etcd.certificates.renewal import FAULT_TOLERANT_SIZE


def key_consequences(facts: CredentialFacts, revoked: Collection[str], new_key: Path) -> Iterator[Consequence]:
    if facts.unreadable:
        title = _("The old credentials stay valid on {nodes}").format(nodes=summarize_names(list(facts.unreadable)))
        text = _("The plan ends as “applied, but not in effect”. Run it again when all nodes are online.")
        yield Consequence(Severity.CRITICAL, title, text)
    keys = facts.keys_by_fingerprint
    if removed := [_describe_key(facts, key) for key in keys if key in revoked]:
        text = _("Their files stay on this workstation. Remove the keys from other machines yourself.")
        yield Consequence(Severity.WARN, _("These SSH keys are removed"), join_sentences(*removed, text))
    elif not (facts.record and facts.record.public_keys):
        yield Consequence(Severity.WARN, _("No SSH key is removed"))
    if kept := [_describe_key(facts, key) for key in keys if key not in revoked]:
        text = _("Remove those that were on the stolen workstation, or that you do not know (--revoke).")
        yield Consequence(Severity.WARN, _("These SSH keys stay valid"), join_sentences(*kept, text))
    if nodes := [name for name, logins in facts.logins.items() if logins.allows_passwords]:
        title = _("Password logins stay possible on {nodes}").format(nodes=summarize_names(nodes))
        yield Consequence(Severity.WARN, title)
    if nodes := [name for name, logins in facts.logins.items() if logins.has_other_sources]:
        title = _("An SSH CA or a directory service may admit further keys on {nodes}")
        yield Consequence(Severity.WARN, title.format(nodes=summarize_names(nodes)))
    if facts.jump_hosts:
        text = _("Replace the key on {hosts} yourself. The old key stays in the profile for them.")
        title = _("Jump hosts outside the cluster are not changed")
        yield Consequence(Severity.WARN, title, text.format(hosts=summarize_names(facts.jump_hosts)))
    text = _("It is saved as {file}. Use it with “ssh -i”, and protect it with “ssh-keygen -p”.")
    yield Consequence(Severity.INFO, _("The new SSH key has no passphrase"), text.format(file=new_key))


def _describe_key(facts: CredentialFacts, fingerprint: str) -> str:
    accounts = {
        f"{key.user}@{node}"
        for node, logins in facts.logins.items()
        for key in logins.keys
        if key.fingerprint == fingerprint
    }
    return f"{facts.keys_by_fingerprint[fingerprint].label} ({summarize_names(sorted(accounts))})."


def authority_consequences(authority: AuthorityFacts | None, profile: Profile) -> Iterator[Consequence]:
    if authority is None:
        if profile.etcd.endpoints:
            text = _("Whoever has access to etcd now keeps it.")
            yield Consequence(Severity.WARN, _("The CA is not replaced"), text)
        return
    if authority.other_uses:
        text = _("They keep trusting the old CA, and may lose access to etcd, until you update and restart them.")
        title = _("Other programs that use the CA are left to you")
        yield Consequence(Severity.CRITICAL, title, join_sentences(", ".join(authority.other_uses), text))
    files = (file for node in authority.nodes.values() for file in node.files if file.use is CertificateUse.CA)
    trusted = (entry for file in files if file.certificate for entry in split_bundle(pem_of(file)))
    if others := {entry.subject for entry in trusted if not belongs_to(entry.pem, authority.old + authority.new)}:
        yield Consequence(Severity.WARN, _("Other CAs stay trusted"), summarize_names(sorted(others)))
    text = _("Give each a new certificate with “certificates add-admin”. The same goes for your own etcd clients.")
    yield Consequence(Severity.WARN, _("Other administrators lose access to etcd"), text)
    if any(
        file.use is CertificateUse.GLUSTER
        for node in authority.nodes.values()
        for file in node.issued_by(authority.old)
    ):
        text = _(
            "Issue them with “certificates add-gluster-client”. Existing connections continue, even a stranger's: "
            "check the volumes' clients, or reboot the nodes one by one."
        )
        yield Consequence(Severity.WARN, _("GlusterFS clients outside the cluster need new certificates"), text)
    if profile.ceph.nodes:
        text = _("If the old CA has issued it, run “ceph s3 setup --renew”, and give the S3 clients the new CA.")
        yield Consequence(Severity.WARN, _("The certificate of an S3 endpoint is not replaced"), text)
    if len(authority.members) < FAULT_TOLERANT_SIZE:
        yield Consequence(Severity.WARN, _("etcd is unavailable while its members restart"))
    else:
        text = _("A member is restarted only while all members are healthy, so quorum is kept.")
        yield Consequence(Severity.INFO, _("The etcd members are restarted one at a time"), text)


def general_consequences(profile: Profile) -> Iterator[Consequence]:
    logins = {
        "SSH": True,
        "sudo": True,
        "etcd": bool(profile.etcd.user),
        "Consul": bool(profile.consul.nodes),
        "Prometheus": bool(profile.prometheus.url),
        "Loki": bool(profile.loki.url),
        "Grafana": True,
    }
    text = _("Change those that the stolen workstation's keyring may have held: {services}.")
    services = ", ".join(name for name, is_possible in logins.items() if is_possible)
    yield Consequence(Severity.WARN, _("Passwords and tokens are not replaced"), text.format(services=services))
    text = _("Open SSH sessions continue. Check the nodes' logs for logins since the theft.")
    yield Consequence(Severity.WARN, _("The plan does not detect or undo a break-in"), text)
    text = _("Only this workstation has the new credentials. Back up the cluster afterwards, with a new passphrase.")
    yield Consequence(Severity.WARN, _("Earlier cluster backups become outdated"), text)
