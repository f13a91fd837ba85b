"""Verify that Samba has a share exactly as it was planned."""

from __future__ import annotations

import json

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.read import read_config


def _verify_stored(manager: ShareManager, condition: Postcondition, job: Job) -> str:
    shares = read_config(manager.nodes[condition.args["node"]], job).shares
    observed = next((share.parameters for share in shares if share.name == condition.args["name"]), None)
    if observed == json.loads(condition.args["parameters"]):
        return ""
    if observed is None:
        return _("There is no share named {name}.").format(name=condition.args["name"])
    return _("Samba reports these parameters for the share: {parameters}.").format(
        parameters="; ".join(map(" = ".join, observed.items()))
    )


VERIFIERS = {"share-stored": _verify_stored}
