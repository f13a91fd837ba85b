"""The plan that replaces the SSH key and the CA. Nothing old is removed before its successor was seen to work."""

import time
from collections.abc import Iterable, Iterator

from nasclustergui.cluster.credentials import checks, steps
from nasclustergui.cluster.credentials.consequences import (
    authority_consequences,
    general_consequences,
    key_consequences,
)
from nasclustergui.cluster.credentials.model import (
    DRIVER,
    AuthorityFacts,
    CredentialFacts,
    ReplacementRecord,
    ReplacementSpec,
)
from nasclustergui.cluster.credentials.refusals import require_replaceable_authority, require_replaceable_keys
from nasclustergui.cluster.credentials.workstation import STAMP_FORMAT, Replacement
from nasclustergui.core.events import sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.session.certificate_checks import EtcdAcceptsWorkstation
from nasclustergui.session.certificate_steps import served_postcondition
from nasclustergui.session.session import CERTIFICATES_DRIVER
from nasclustergui.subsystems.etcd.certificates.model import CertificateInventory, CertificateUse, RunningMember
from nasclustergui.subsystems.etcd.certificates.renewal import member_url, restart_steps
from nasclustergui.subsystems.etcd.commands.node_etcdctl import READ_REGISTERED_ROLE


@rebuildable_from_fresh_state
def plan_replace_credentials(facts: CredentialFacts, spec: ReplacementSpec) -> Plan:
    """Plan a new replacement, or the rest of an unfinished one. Raises InvalidInput."""
    profile = facts.profile
    revoked = sorted(facts.revoked_by_default.union(spec.revoke).difference(spec.keep))
    require_replaceable_keys(facts, spec, revoked)
    require_replaceable_authority(facts, spec)
    authority = None if spec.keep_ca else facts.authority
    record = facts.record or ReplacementRecord(time.strftime(STAMP_FORMAT, time.gmtime(plan_time())))

    plan_steps = [steps.begin(record.stamp, revoked)]
    if authority and not authority.new:
        plan_steps.append(steps.create_authority())  # Early, since it asks for a passphrase.
    # SSH comes first, because the old key could fetch the nodes' new private keys.
    plan_steps += map(steps.authorize, facts.logins)
    plan_steps += map(steps.revoke, facts.logins)
    description = _("All nodes accept the new SSH key and refuse the removed ones")
    plan_steps[-1] = plan_steps[-1].with_postconditions(checks.KeysReplaced().as_postcondition(description, timeout=0))
    if authority:
        plan_steps += [*_trust_steps(authority), *_reissue_steps(authority, profile), *_distrust_steps(authority)]
        plan_steps[-1] = plan_steps[-1].with_postconditions(*_authority_postconditions(authority))
        description = _("etcd accepts this workstation's certificate")
        accepted = EtcdAcceptsWorkstation().as_postcondition(description, driver=CERTIFICATES_DRIVER)
        plan_steps.append(steps.finish().with_postconditions(accepted))
    elif not facts.unreadable:
        plan_steps.append(steps.finish())

    consequences = [
        *key_consequences(facts, revoked, Replacement.create(profile, record).ssh_key),
        *authority_consequences(authority, profile),
        *general_consequences(profile),
    ]
    return Plan(
        title=_("Replace the SSH key and the CA") if authority else _("Replace the SSH key"),
        cluster=profile.name,
        steps=tuple(plan_steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("The old credentials are not brought back."),
        cancel_effect_text=_("If you cancel, you keep your access. Run the plan again on this workstation to finish."),
        icon="key-round",
        locked_resources=("etcd", *(f"node/{name}" for name in facts.logins)),
        estimated_seconds=2.0 * len(plan_steps),
    )


def _trust_steps(authority: AuthorityFacts) -> Iterator[Step]:
    pending = [
        name for name, node in authority.nodes.items() if node.trusting_only(authority.old, but_not=authority.new)
    ]
    yield from map(steps.trust, pending)
    # After the switch, a member without an answer may have half of a new key pair, with which it could not start.
    needs_restart = (False,) if authority.is_switched else (False, None)
    yield from _restart(
        member
        for member in authority.members
        if member.node in pending or authority.accepts_new.get(member.node) in needs_restart
    )
    if not authority.is_switched:
        yield steps.switch_workstation()


def _reissue_steps(authority: AuthorityFacts, profile: Profile) -> Iterator[Step]:
    for name, node in authority.nodes.items():
        if files := node.issued_by(authority.old):
            served = (
                served_postcondition(name, file.path, member_url(node.member, profile))
                for file in files
                if node.member and file.use is CertificateUse.MEMBER
            )
            yield steps.reissue(name).with_postconditions(*served)


def _distrust_steps(authority: AuthorityFacts) -> Iterator[Step]:
    pending = [name for name, node in authority.nodes.items() if node.trusting(authority.old)]
    yield from map(steps.distrust, pending)
    yield from _restart(
        member
        for member in authority.members
        if member.node in pending or authority.accepts_old[member.node] is not False
    )


def _restart(members: Iterable[RunningMember]) -> Iterator[Step]:
    return restart_steps(CertificateInventory(members=tuple(members)), keep_quorum=True)


def _authority_postconditions(authority: AuthorityFacts) -> Iterator[Postcondition]:
    description = _("All etcd members accept the new certificate and refuse the old one")
    yield checks.AuthorityReplaced().as_postcondition(description, driver=DRIVER)
    for name, node in authority.nodes.items():
        if node.has_heartbeat:
            description = _("The heartbeat of {node} can log in to etcd").format(node=name)
            yield command_succeeds(description, READ_REGISTERED_ROLE, node=name)
