"""The handler of `k3s delete`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.cli.queries import read_state
from nasclustergui.subsystems.k3s.deletion.plans import plan_delete
from nasclustergui.subsystems.k3s.lookup import find_object


def delete(session: Session, options: Namespace) -> Exit:
    """Delete an object. Nothing is guessed, so that a repeated command never finds another object of that name."""
    if "/" not in options.object.strip("/"):
        raise InvalidInput(_("Write KIND/NAME, and give the namespace with --namespace."))
    state = read_state(session)
    item = find_object(state, options.object, options.namespace)
    if item.namespace and not options.namespace:
        raise InvalidInput(_("To delete it, add --namespace {namespace}.").format(namespace=item.namespace))
    return run_plan_command(session, plan_delete(state, item.ref.key, session.profile.name), options)
