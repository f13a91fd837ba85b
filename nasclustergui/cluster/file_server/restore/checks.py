"""The postcondition of a restore."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step


@dataclass(frozen=True)
class FilesVerified(Check[object], postcondition="files_verified"):
    """The node has verified as many files as the plan names. It does so before users can change them again."""

    files: int

    def find_difference(self, driver: object, step: Step, job: Job) -> str:
        if job.result_data.get("files") == self.files:
            return ""
        return _("{node} reports “{output}”.").format(node=step.node, output=job.result_text)
