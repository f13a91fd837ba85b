"""The base of the features' checks."""

from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import TextFormat
from nasclustergui.core.job import Job
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import ObjectRef
from nasclustergui.subsystems.k3s.parse import ApiObject
from nasclustergui.subsystems.k3s.queries import get_object


@stored_as(ref="object")
@dataclass(frozen=True)
class ObjectCheck(Check[K3sManager]):
    """A statement about one Kubernetes object."""

    ref: Annotated[ObjectRef, TextFormat(parse=ObjectRef.from_key, format=lambda ref: ref.key)]

    def read_object(self, manager: K3sManager, job: Job) -> ApiObject:
        return get_object(manager.find_ready_client(job), self.ref, job)
