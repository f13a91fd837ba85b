"""Verify an entry of Samba's password database."""

from __future__ import annotations

from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.read import read_config
from nasclustergui.subsystems.share.users.steps import AccountState


def _verify_account(manager: ShareManager, condition: Postcondition, job: Job) -> str:
    name = condition.args["name"]
    observed = AccountState.ABSENT
    for account in read_config(manager.nodes[condition.args["node"]], job).samba_accounts:
        if account.name == name:
            observed = AccountState.DISABLED if account.is_disabled else AccountState.ENABLED
    return "" if observed == condition.args["state"] else observed.describe(name)


VERIFIERS = {"smb-account": _verify_account}
