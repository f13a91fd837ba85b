"""Helpers for CLI handlers that read from etcd and then run a plan."""

from argparse import Namespace
from collections.abc import Callable

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.subsystem import ETCD

Handler = Callable[[Session, Namespace], Exit]


def read_etcd[T](session: Session, title: str, read: Callable[..., T], *args: object, **kwargs: object) -> T:
    """Call `read(store, *args, job, **kwargs)` in a job and return its result."""
    return run_without_progress(title, lambda job: read(session.require_manager(ETCD).store(), *args, job, **kwargs))


def plan_handler[T](read: Callable[[Session], T], plan_factory: Callable[..., Plan], *option_names: str) -> Handler:
    """Return a handler that runs the plan `plan_factory(read(session), cluster name, *named options)`."""

    def handler(session: Session, options: Namespace) -> Exit:
        arguments = [getattr(options, name) for name in option_names]
        return run_plan_command(session, plan_factory(read(session), session.profile.name, *arguments), options)

    return handler
