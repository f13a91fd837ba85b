"""The command `restore all`."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.file_server.restore.cli import choose_point, run_restore
from nasclustergui.cluster.file_server.restore.recovery.plans import plan_recovery
from nasclustergui.cluster.file_server.restore.recovery.read import RecoveryReader
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.domain.cli import read_login
from nasclustergui.subsystems.share.model.domain import DomainJoinSpec


def restore_all(session: Session, options: Namespace) -> Exit:
    reader = RecoveryReader(session)
    found = [
        point
        for point in run_without_progress("restore", partial(reader.points, options.job))
        if options.point in ("", point.id, point.name) and (not options.volume or point.volume in options.volume)
    ]
    chosen = choose_point(found, options.job, options)
    points = [point for point in found if point.id == chosen.id]
    if missing := set(options.volume).difference(point.volume for point in points):
        text = _("The backup lacks {name}.").format(name=", ".join(sorted(missing)))
        raise NotFound(text, hint=_("Choose another time."), field="volume")
    facts = run_without_progress("restore", partial(reader.facts, points, with_files=not options.without_files))
    join = None
    if facts.domain:
        join = DomainJoinSpec(
            login=read_login(options),
            organizational_unit=options.ou,
            updates_dns=not options.no_dns_update,
            reuses_account=options.reuse_account,
        )
    return run_restore(session, plan_recovery(facts, join, session.profile.name), options)
