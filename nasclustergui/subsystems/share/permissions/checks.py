"""The postcondition of a change of permissions."""

import json
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import TextFormat
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.config.acl_texts import acl_text
from nasclustergui.subsystems.share.model.permissions import Acl, AclStorage
from nasclustergui.subsystems.share.permissions.read import read_acls


def _as_json(kind: type) -> TextFormat:
    return TextFormat(
        parse=lambda text: from_json_data(kind, json.loads(text)), format=lambda value: json.dumps(to_json_data(value))
    )


@dataclass(frozen=True)
class FolderHasAcl(Check[Nodes], postcondition="folder-acl"):
    storage: Annotated[AclStorage, _as_json(AclStorage)]
    path: str
    acl: Annotated[Acl, _as_json(Acl)]

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        observed = read_acls(nodes[step.node], self.storage, self.path, job).acl
        if observed == self.acl:
            return ""
        return _("The folder has these permissions: {acl}.").format(acl=acl_text(observed, {}).replace("\n", "; "))
