"""The steps of a replacement. Their preconditions enforce the order, also for an exported script."""

from collections.abc import Sequence

from nasclustergui.cluster.credentials import checks
from nasclustergui.cluster.credentials.model import DRIVER, StepAction
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step


def begin(stamp: str, revoked: Sequence[str]) -> Step:
    step = _step(_("Create a new SSH key and add it to the profile"), StepAction.BEGIN, stamp, *revoked)
    return step.with_postconditions(checks.ProfileHasNewKey().as_postcondition(_("The profile has the new SSH key")))


def create_authority() -> Step:
    exists = checks.NewAuthorityExists().as_postcondition(_("The new CA is stored on this workstation"))
    return _step(_("Create a new CA"), StepAction.CREATE_CA).with_postconditions(exists)


def authorize(node: str) -> Step:
    step = _step(_("Install the new SSH key on {node}").format(node=node), StepAction.AUTHORIZE, node)
    description = _("{node} accepts the new SSH key").format(node=node)
    return step.with_postconditions(checks.NewKeyAccepted(node).as_postcondition(description, timeout=0))


def revoke(node: str) -> Step:
    title = _("Remove the old SSH keys from {node}").format(node=node)
    step = _step(title, StepAction.REVOKE, node, risk=Risk.CAUTION)
    step = with_preconditions(step, checks.ProfileHasNewKey(), checks.NewKeyAccepted(node))
    description = _("{node} refuses the removed SSH keys").format(node=node)
    return step.with_postconditions(checks.OldKeysRefused(node).as_postcondition(description, timeout=0))


def trust(node: str) -> Step:
    step = _step(_("Add the new CA on {node}").format(node=node), StepAction.TRUST, node)
    step = with_preconditions(step, checks.NewAuthorityExists())
    description = _("{node} has the new CA certificate").format(node=node)
    return step.with_postconditions(checks.NodeHasNewAuthority(node).as_postcondition(description))


def switch_workstation() -> Step:
    step = _step(_("Switch this workstation to the new CA"), StepAction.SWITCH)
    step = with_preconditions(step, checks.NewAuthorityTrusted())
    description = _("The profile has a certificate from the new CA")
    return step.with_postconditions(checks.WorkstationSwitched().as_postcondition(description))


def reissue(node: str) -> Step:
    step = _step(_("Replace the certificates and their keys on {node}").format(node=node), StepAction.REISSUE, node)
    step = with_preconditions(step, checks.WorkstationSwitched())
    description = _("{node} has certificates from the new CA").format(node=node)
    return step.with_postconditions(checks.NodeHasNewCertificates(node).as_postcondition(description))


def distrust(node: str) -> Step:
    step = _step(_("Remove the old CA from {node}").format(node=node), StepAction.DISTRUST, node, risk=Risk.CAUTION)
    step = with_preconditions(step, checks.WorkstationSwitched(), checks.OldCertificatesUnused())
    description = _("The old CA is gone from the files of etcd and the heartbeat on {node}").format(node=node)
    return step.with_postconditions(checks.NodeLacksOldAuthority(node).as_postcondition(description))


def finish() -> Step:
    step = _step(_("Finish the replacement on this workstation"), StepAction.FINISH)
    step = with_preconditions(step, checks.KeysReplaced(), checks.AuthorityReplaced())
    return step.with_postconditions(checks.ReplacementFinished().as_postcondition(_("The replacement is finished")))


def _step(title: str, action: StepAction, *arguments: str, risk: Risk = Risk.SAFE) -> Step:
    command = Command(
        ("nasclustergui", "cluster", "replacement-step", action.value, *arguments, "--yes"), needs_root=False
    )
    return Step(title=title, node="", command=command, driver=DRIVER, risk=risk)
