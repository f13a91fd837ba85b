"""The commands `logs setup-loki` and `logs remove-loki`."""

from argparse import Namespace
from dataclasses import replace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.core.package_file import PackageFile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.loki_setup.model import LokiSetupState
from nasclustergui.subsystems.logs.loki_setup.plans import plan_remove_loki, plan_set_up_loki
from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup


def set_up(session: Session, options: Namespace) -> Exit:
    """Options that are not given keep their stored values."""
    state = _read_state(session)
    spec = state.spec_for(options.node)
    if options.add_repository:
        spec = replace(spec, add_repository=True, loki_file=PackageFile(), alloy_file=PackageFile())
    spec = replace(
        spec,
        address=options.address or spec.address,
        retention_days=spec.retention_days if options.days is None else options.days,
        storage_directory=options.storage or spec.storage_directory,
        loki_file=spec.loki_file.with_options(options.loki_file, options.loki_sha256, upload=options.upload),
        alloy_file=spec.alloy_file.with_options(options.alloy_file, options.alloy_sha256, upload=options.upload),
    )
    return run_plan_command(session, plan_set_up_loki(state, spec, session.profile.name), options)


def remove(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_remove_loki(_read_state(session), session.profile.name), options)


def _read_state(session: Session) -> LokiSetupState:
    return run_query(
        session, _("Read the log collection setup"), partial(read_loki_setup, session.nodes, read_all_firewalls=True)
    )
