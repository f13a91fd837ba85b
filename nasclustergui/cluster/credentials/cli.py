"""The command `cluster replace-credentials`, and its single steps, which exported scripts call."""

from argparse import Namespace
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from nasclustergui.cluster.credentials import steps
from nasclustergui.cluster.credentials.model import ReplacementSpec, StepAction
from nasclustergui.cluster.credentials.plans import plan_replace_credentials
from nasclustergui.cluster.credentials.read import prepare_session, read_credential_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.certificates.plans import plan_single_step, require_nodes

_WORKSTATION_STEPS: Mapping[str, Callable[[], Step]] = {
    StepAction.CREATE_CA: steps.create_authority,
    StepAction.SWITCH: steps.switch_workstation,
    StepAction.FINISH: steps.finish,
}
_NODE_STEPS: Mapping[str, Callable[[str], Step]] = {
    StepAction.AUTHORIZE: steps.authorize,
    StepAction.REVOKE: steps.revoke,
    StepAction.TRUST: steps.trust,
    StepAction.REISSUE: steps.reissue,
    StepAction.DISTRUST: steps.distrust,
}


def replace_credentials(session: Session, options: Namespace) -> Exit:
    spec = ReplacementSpec(
        revoke=tuple(options.revoke),
        keep=tuple(options.keep),
        without=tuple(options.without),
        keep_ca=options.keep_ca,
        ignore_other_uses=options.ignore_other_uses,
    )
    facts = run_without_progress(_("Read cluster state"), partial(read_credential_facts, session))
    return run_plan_command(session, plan_replace_credentials(facts, spec), options)


def run_step(session: Session, options: Namespace) -> Exit:
    prepare_session(session)
    step = parse_step(options.words, session.profile)
    return run_plan_command(session, plan_single_step(session.profile, step), options)


def parse_step(words: Sequence[str], profile: Profile) -> Step:
    match words:
        case (StepAction.BEGIN, stamp, *revoked):
            return steps.begin(stamp, revoked)
        case (action,) if action in _WORKSTATION_STEPS:
            return _WORKSTATION_STEPS[action]()
        case (action, node) if action in _NODE_STEPS:
            require_nodes(profile, [node])
            return _NODE_STEPS[action](node)
    raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join(words)))
