"""Verify that a session has ended."""

from __future__ import annotations

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.consul.manager import ConsulManager


def verify_gone(manager: ConsulManager, condition: Postcondition, job: Job) -> str:
    sessions = manager.client.get(f"/v1/session/info/{condition.args['id']}", job, {"dc": condition.args["datacenter"]})
    return _("The session still exists.") if sessions else ""


VERIFIERS = {"sessions.gone": verify_gone}
