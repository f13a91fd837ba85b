"""The preconditions and postconditions of plans for images, snapshots and mappings."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed, PlanOutdated
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.images.validation import dependent_clones_error
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import ImageMapping
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text

_NOT_FOUND = 2  # rbd's exit status
_PRINT_FSID = r"s/^\s*fsid\s*=\W*\([-0-9a-fA-F]*\).*/\1/p"


def query_if_exists(manager: CephManager, *arguments: str, job: Job) -> Any:
    try:
        return manager.query_rbd(*arguments, job=job)
    except CommandFailed as error:
        if error.status != _NOT_FOUND:
            raise
        return None


def read_image(manager: CephManager, spec: str, job: Job) -> Any:
    """Return `rbd info` of an image or snapshot, or None if it does not exist."""
    return query_if_exists(manager, "info", spec, job=job)


def check_no_watchers(manager: CephManager, spec: str, job: Job) -> None:
    """Raise PlanOutdated, naming the machines, if a client has the image open for writing."""
    status = query_if_exists(manager, "status", spec, job=job)
    if status:
        _refuse_watchers(manager, spec, [watcher["address"] for watcher in status["watchers"]], job)


def check_no_watchers_in_trash(
    manager: CephManager, label: str, location: Sequence[str], image_id: str, job: Job
) -> None:
    """Like `check_no_watchers` for an image in the trash, which stays open although `rbd status` cannot name it.

    `location` has the options that select its pool and namespace.
    """
    reader = manager.rbd_reader(job)
    command = commands.rados(reader.profile, *location, "listwatchers", f"rbd_header.{image_id}")
    result = reader.node.run(command, job) if command else None
    # An interrupted deletion can leave an entry without a header.
    if result is None or (result.status and f"{image_id}: (2) " not in result.stderr):
        text = _("It is unknown whether {image} is in use, because “rados listwatchers” failed.").format(image=label)
        hint = _("Restore the image, then delete it permanently.")
        raise PlanOutdated(text, hint=hint, details=result.stderr if result else "")
    _refuse_watchers(manager, label, re.findall(r"^watcher=(?:v\d:)?(\S+)", result.stdout, re.MULTILINE), job)


def _refuse_watchers(manager: CephManager, spec: str, watchers: Sequence[str], job: Job) -> None:
    if not watchers:
        return
    state = manager.read(job)
    # An address looks like "10.0.0.1:0/2817" or "[fd00::1]:0/2817".
    addresses = {watcher.rpartition(":")[0].strip("[]") for watcher in watchers}
    nodes = summarize_names(sorted(state.node_with_address(address) or address for address in addresses))
    hint = _("Unmap it or stop the program that uses it. Ceph notices a crashed client after 30 seconds.")
    raise PlanOutdated(_("{image} is in use on {nodes}.").format(image=spec, nodes=nodes), hint=hint)


@dataclass(frozen=True)
class ImageCheck(Check[CephManager]):
    """A statement about POOL/IMAGE or POOL/IMAGE@SNAPSHOT."""

    spec: str


class HasNoClones(ImageCheck, precondition="image.no_clones"):
    """Unlike the state, this covers the clones in the trash and in namespaces."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        if children := query_if_exists(manager, "children", "--all", self.spec, job=job):
            error = dependent_clones_error(self.spec, (f"{child['pool']}/{child['image']}" for child in children))
            raise PlanOutdated(str(error), hint=error.hint)
        return ""


class ImageUnused(ImageCheck, precondition="image.unused"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        check_no_watchers(manager, self.spec, job)
        return ""


class ImageDeletable(HasNoClones, precondition="image.deletable"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        check_no_watchers(manager, self.spec, job)
        if difference := super().find_difference(manager, step, job):
            return difference
        # rbd would refuse too, but only after the snapshots have been deleted.
        if group := (read_image(manager, self.spec, job) or {}).get("group"):
            text = _("{image} belongs to the group {group}.").format(image=self.spec, group=group)
            raise PlanOutdated(text, hint=_("Remove it with “rbd group image remove” first."))
        return ""


@dataclass(frozen=True)
class ImageHas(ImageCheck, postcondition="image.has"):
    properties: Mapping[str, str]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        image = read_image(manager, self.spec, job)
        if image is None:
            return does_not_exist_text(self.spec)
        parent = "{pool}/{image}@{snapshot}".format(**image["parent"]) if "parent" in image else ""
        return describe_differences(self.properties, {**image, "parent": parent})


class ImageAbsent(ImageCheck, postcondition="image.absent"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        if "@" in self.spec:
            exists = read_image(manager, self.spec, job) is not None
        else:  # A damaged image is listed although it cannot be opened.
            pool, _slash, name = self.spec.partition("/")
            exists = name in manager.query_rbd("ls", pool, job=job)
        return still_exists_text(self.spec) if exists else ""


@dataclass(frozen=True)
class TrashCheck(Check[CephManager]):
    pool: str
    id: str

    def read_entry(self, manager: CephManager, job: Job) -> Any:
        entries = manager.query_rbd("trash", "ls", "--all", "--long", self.pool, job=job)
        return next((entry for entry in entries if entry["id"] == self.id), None)


@dataclass(frozen=True)
class DeletableFromTrash(TrashCheck, precondition="trash.deletable"):
    """rbd would not keep the image after its snapshots have been deleted."""

    spec: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        location = ("--pool", self.pool)
        by_id = (*location, "--image-id", self.id)
        if commands.rados(manager.rbd_reader(job).profile):  # Otherwise rbd's own refusal still saves the image itself.
            check_no_watchers_in_trash(manager, self.spec, location, self.id, job)
        hint = _("Restore the image, then delete it permanently.")
        if (self.read_entry(manager, job) or {}).get("status", "").startswith("protected"):
            raise PlanOutdated(_("The deferment period of {image} has not ended.").format(image=self.spec), hint=hint)
        if "clone-parent" in manager.query_rbd("info", *by_id, job=job)["op_features"]:
            raise PlanOutdated(_("{image} has clones.").format(image=self.spec), hint=hint)
        if any(snapshot["protected"] == "true" for snapshot in manager.query_rbd("snap", "ls", *by_id, job=job)):
            raise PlanOutdated(_("{image} has protected snapshots.").format(image=self.spec), hint=hint)
        return ""


class InTrash(TrashCheck, postcondition="trash.contains"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return "" if self.read_entry(manager, job) else _("{image} is not in the trash.").format(image=self.id)


@dataclass(frozen=True)
class NotInTrash(TrashCheck, postcondition="trash.lacks"):
    spec: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return still_exists_text(self.spec) if self.read_entry(manager, job) else ""


@dataclass(frozen=True)
class MappingCheck(ImageCheck):
    node: str

    def read_mappings(self, manager: CephManager, job: Job) -> list[ImageMapping]:
        return [mapping for mapping in manager.read_host(self.node, job).mappings if mapping.spec == self.spec]


class CanMap(MappingCheck, precondition="mapping.possible"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        node = manager.nodes[self.node]
        if node.run(shell("command -v rbd && test -e /etc/ceph/ceph.conf"), job).status:
            hint = _(
                "The node needs the package ceph-common, and the cluster's ceph.conf and admin keyring in /etc/ceph."
            )
            error = PlanOutdated(_("{node} is not set up as a Ceph client.").format(node=self.node), hint=hint)
            raise error.with_missing_packages("ceph-common", nodes=[self.node])
        configuration = manager.run(self.node, Command(("sed", "-n", _PRINT_FSID, "/etc/ceph/ceph.conf")), job)
        if set(configuration.stdout.lower().split()) - {manager.read(job).fsid}:
            raise PlanOutdated(_("/etc/ceph/ceph.conf on {node} belongs to another cluster.").format(node=self.node))
        if node.run(shell("test -d /sys/bus/rbd || modprobe --dry-run rbd"), job).status:
            raise PlanOutdated(_("The kernel of {node} has no rbd module.").format(node=self.node))
        return ""


class CanMapExclusively(CanMap, precondition="mapping.exclusive"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        check_no_watchers(manager, self.spec, job)
        return super().find_difference(manager, step, job)


@dataclass(frozen=True)
class DeviceUnmounted(MappingCheck, precondition="mapping.unmounted"):
    device: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        result = manager.run(self.node, Command(("lsblk", "--noheadings", "--output", "MOUNTPOINT", self.device)), job)
        if paths := [line.strip() for line in result.stdout.splitlines() if line.strip()]:
            text = _("{device} is mounted at {path} on {node}.").format(
                device=self.device, path=summarize_names(paths), node=self.node
            )
            raise PlanOutdated(text, hint=_("Unmount it first."))
        return ""


class ImageMapped(MappingCheck, postcondition="mapping.exists"):
    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        for mapping in self.read_mappings(manager, job):
            if not mapping.snapshot:
                facts: dict[str, object] = {"image": mapping.spec, "node": mapping.node, "device": mapping.device}
                job.set_result_summary(_("{image} is mapped to {device} on {node}.").format(**facts), facts)
                return ""
        return _("{image} is not mapped on {node}.").format(image=self.spec, node=self.node)


@dataclass(frozen=True)
class DeviceUnmapped(MappingCheck, postcondition="mapping.absent"):
    device: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        devices = [mapping.device for mapping in self.read_mappings(manager, job)]
        return still_exists_text(self.device) if self.device in devices else ""
