"""The commands `node drain`, `undrain`, `remove`, `promote` and `demote`.

Promoting makes a worker a manager, which is a node that is an etcd member; demoting reverses that.
"""

from argparse import Namespace
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.membership.leave.bricks import assign_destinations, suggest_destinations
from nasclustergui.cluster.membership.leave.model import BrickDestination, NodeRemovalFacts
from nasclustergui.cluster.membership.leave.plans import draft_removal, plan_drain, plan_remove_node, plan_undrain
from nasclustergui.cluster.membership.leave.read import (
    current_user,
    read_destinations,
    read_drain_facts,
    read_removal_facts,
)
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.etcd.node_roles.certificates import (
    CertificateChoice,
    CertificateSource,
    default_certificate_choice,
    with_resolved_passphrase,
)
from nasclustergui.subsystems.etcd.node_roles.model import PromotionCandidate
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, plan_demote, plan_promote
from nasclustergui.subsystems.etcd.node_roles.read import (
    read_demotion_candidate,
    read_promotion_candidate,
    read_registered_role,
)
from nasclustergui.subsystems.etcd.subsystem import ETCD


def drain(session: Session, options: Namespace) -> Exit:
    facts = run_without_progress(_("Read cluster state"), partial(read_drain_facts, session, options.name))
    return run_plan_command(session, plan_drain(facts, options.reason, current_user(), session.profile.name), options)


def undrain(session: Session, options: Namespace) -> Exit:
    read = partial(read_drain_facts, session, options.name, event=LifecycleEvent.UNDRAIN)
    facts = run_without_progress(_("Read cluster state"), read)
    return run_plan_command(session, plan_undrain(facts, session.profile.name), options)


def remove(session: Session, options: Namespace) -> Exit:
    """Remove a node from the cluster. If that is blocked, print all reasons rather than only the first."""

    def read_facts(job: Job) -> tuple[NodeRemovalFacts, list[BrickDestination]]:
        facts = replace(read_removal_facts(session, options.name, job), deletes_snapshots=options.delete_snapshots)
        return facts, read_destinations(session, facts, options.to, job)

    facts, destinations = run_without_progress(_("Read cluster state"), read_facts)
    selected = assign_destinations(facts, destinations) if destinations else suggest_destinations(facts)
    findings = draft_removal(facts, selected, session.profile).findings
    if not options.json:
        for finding in findings[1:]:  # the first is raised as the error
            print_stderr(f"{finding.text} {finding.details}".strip())
    return run_plan_command(session, plan_remove_node(facts, selected, session.profile), options)


def promote(session: Session, options: Namespace) -> Exit:
    """Check the node and etcd, print the blocking findings, and promote the node."""
    choice = with_resolved_passphrase(_certificate_choice(options, session.profile), session.credentials)

    def read_facts(job: Job) -> tuple[PromotionCandidate, str]:
        facts = read_promotion_candidate(
            store=session.require_manager(ETCD).store(), node=options.name, job=job, choice=choice, host=options.address
        )
        return facts, read_registered_role(session.require_manager(ETCD).store(), options.name, job)

    facts, registered_role = run_without_progress(_("Read cluster state"), read_facts)
    if not options.json:
        for finding in facts.findings:
            if finding.severity is Severity.CRITICAL:
                print_stderr(f"{finding.text} {finding.details}".strip())
    return run_plan_command(session, plan_promote(facts, registered_role, session.profile), options)


def demote(session: Session, options: Namespace) -> Exit:
    """Remove the node's etcd member, or clean up what is left of it."""

    def read_facts(job: Job) -> DemotionCandidate:
        return read_demotion_candidate(session.require_manager(ETCD).store(), options.name, job)

    facts = run_without_progress(_("Read cluster state"), read_facts)
    return run_plan_command(session, plan_demote(facts, session.profile), options)


def _certificate_choice(options: Namespace, profile: Profile) -> CertificateChoice:
    """Return the source of the certificates. Raises InvalidInput for conflicting options."""
    files = bool(options.cert or options.key or options.peer_cert or options.peer_key)
    issue = bool(options.ca_cert or options.ca_key)
    if files and issue:
        raise InvalidInput(
            _("Specify either a certificate with its key or a CA with its key, not both."), field="certificates"
        )
    if bool(options.peer_cert) != bool(options.peer_key):
        raise InvalidInput(_("--peer-cert and --peer-key must be used together."), field="certificates")
    if files:
        return CertificateChoice(
            source=CertificateSource.FILES,
            certificate=options.cert,
            key=options.key,
            peer_certificate=options.peer_cert,
            peer_key=options.peer_key,
        )
    if issue:
        return CertificateChoice(CertificateSource.ISSUE, ca=options.ca_cert, ca_key=options.ca_key)
    return default_certificate_choice(profile)
