"""The postconditions of plans for flags and health mutes."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core import check_args
from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.ceph.flags.model import is_flag_set
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.verification import describe_differences


@dataclass(frozen=True)
class FlagsAre(Check[CephManager], postcondition="flags.have"):
    expected: Mapping[str, str]  # "set" or "unset", by flag

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        flags = manager.query("osd", "dump", job=job)["flags"].split(",")
        observed = {flag: "set" if is_flag_set(flag, flags) else "unset" for flag in self.expected}
        return describe_differences(self.expected, observed)


@dataclass(frozen=True)
class MutesAre(Check[CephManager], postcondition="mutes.have"):
    expected: Mapping[str, str]  # "muted" or "unmuted", by health check code

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        muted = {mute["code"] for mute in manager.query("health", job=job)["mutes"]}
        observed = {code: "muted" if code in muted else "unmuted" for code in self.expected}
        return describe_differences(self.expected, observed)


@stored_as(is_set="expected")
@dataclass(frozen=True)
class OsdsHaveNoout(Check[CephManager], postcondition="drain-noout"):
    osds: tuple[str, ...]
    is_set: Annotated[bool, check_args.flag("set", "unset")]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        flagged = {osd.name for osd in manager.read(job).osds if "noout" in osd.flags}
        differing = [name for name in self.osds if (name in flagged) != self.is_set]
        return noout_text(differing, is_set=not self.is_set) if differing else ""


def noout_text(osds: Sequence[str], *, is_set: bool) -> str:
    text = _("noout is set for {osds}") if is_set else _("noout is not set for {osds}")
    return text.format(osds=summarize_names(osds))
