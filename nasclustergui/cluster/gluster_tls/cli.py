"""The commands `cluster gluster-tls enable` and `disable`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.gluster_tls.plans import plan_disable_tls, plan_enable_tls
from nasclustergui.cluster.gluster_tls.read import GlusterTlsFacts, read_gluster_tls_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session


def enable(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_enable_tls(_read_facts(session)), options)


def disable(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_disable_tls(_read_facts(session)), options)


def _read_facts(session: Session) -> GlusterTlsFacts:
    return run_without_progress(_("Read cluster state"), partial(read_gluster_tls_facts, session))
