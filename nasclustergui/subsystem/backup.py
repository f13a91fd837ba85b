"""What a subsystem contributes to a cluster backup and its restore. See docs/design/cluster-backup.md."""

import gzip
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.manager import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage

if TYPE_CHECKING:
    from nasclustergui.machines.service_catalog import ServiceDefinition

ServiceFacts = Mapping[str, tuple[str, ...]]


@dataclass(frozen=True)
class SavedService:
    """One node's part of a service. The field names are stored.

    Attributes:
        archive: Its files as a .tar.gz in Base64, with paths relative to /.
        facts: The lines of `BackupService.facts_script` and the result of `read_facts`, by tag.
    """

    archive: str = field(default="", repr=False)
    packages: tuple[str, ...] = ()
    units: tuple[str, ...] = ()
    enabled_units: tuple[str, ...] = ()
    active_units: tuple[str, ...] = ()
    facts: ServiceFacts = field(default_factory=dict, repr=False)

    def fact(self, tag: str) -> str:
        """Return the first value of a tag, or ""."""
        return next(iter(self.facts.get(tag, ())), "")


@dataclass(frozen=True)
class RestoreProgress:
    """The steps that must not run twice and have run: by node, the names of the files in `directory`."""

    directory: str
    done: Mapping[str, frozenset[str]] = field(default_factory=dict)

    def once(self, name: str, title: str, node: str, command: Command) -> tuple[Step, ...]:
        """Return a step that records its success on the node, or none if it has succeeded before."""
        if name in self.done.get(node, ()):
            return ()
        record = f"{self.directory}/{name}"
        argv = ("sh", "-c", load_compact_script("backup", "run_once.sh"), "sh", record, *command.argv)
        command = replace(command, argv=argv, timeout=max(900.0, command.timeout or 0))
        is_recorded = command_succeeds(_("Each node has recorded its progress"), Command(("test", "-e", record)))
        return (Step(title, node, command, driver="nodes").with_postconditions(is_recorded),)


@dataclass(frozen=True)
class RestoreTarget:
    """One service of a backup, and the machines that get it.

    Attributes:
        saved: By node, for the nodes that are restored.
        data: The result of `BackupService.read_data`.
        addresses: The IP addresses that each machine has now.
    """

    saved: Mapping[str, SavedService]
    data: Mapping[str, str] = field(repr=False)
    created_at: float
    addresses: Mapping[str, tuple[str, ...]]
    progress: RestoreProgress

    def require_address(self, node: str, host: str) -> None:
        """Raise InvalidInput if the host is an IP address that the machine does not have."""
        if is_ip_address(host) and host not in self.addresses[node]:
            text = _("{node} lacks its former address {address}.").format(node=node, address=host)
            raise InvalidInput(text, hint=_("Configure its network as it was before."))


@dataclass(frozen=True)
class RestoreSteps:
    """What a service needs besides its packages, files and units. Each step can be cut off and repeated.

    Attributes:
        preparation: Runs before any service gets its files. Afterwards, `read_steps` gets a second chance to refuse.
        installation: Installs what the system's package sources lack, just before the service gets its files.
        recovery: Runs after `before_start` and before the start. Only these steps keep their order across nodes.
        ports: Further ports, which only the backup knows.
        left_out: Sentences on what is not restored. With any, the plan does not end as done.
        is_skipped: Whether the service gets neither its packages, files nor units.
    """

    preparation: tuple[Step, ...] = ()
    installation: tuple[Step, ...] = ()
    before_start: tuple[Step, ...] = ()
    recovery: tuple[Step, ...] = ()
    after_start: tuple[Step, ...] = ()
    ports: tuple[ServiceDefinition, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    left_out: tuple[str, ...] = ()
    is_skipped: bool = False

    @staticmethod
    def left_to_administrator(reason: str) -> RestoreSteps:
        advice = _("Restore it by hand from the backup's files, as the manual describes.")
        return RestoreSteps(left_out=(join_sentences(reason, advice),), is_skipped=True)


@dataclass(frozen=True)
class BackupService:
    """How to save and restore one service. Units and paths are shell patterns without spaces.

    Attributes:
        key: Its name in backups, which must never change.
        units: A node has the service if one is enabled or active, or if either test succeeds. Their files in
            /etc/systemd/system are saved too.
        packages: Those of them that a node has are installed again.
        in_use_test: A script that fails on a fresh system, even with the packages. Its success prevents a restore.
        facts_script: Prints lines "@TAG VALUE". "@path" and "@unit" add to `paths` and `units`, and "@item" to the
            subsystem's `backup_items`.
        finish_script: Runs after the files have been restored.
        is_required: Whether the backup is incomplete if no node has the service.
        manual_advice: If set, the service is saved but not restored, and this says what to do instead.
        find_gap: Returns a sentence on why a node's part is incomplete, or "".
        read_facts: Like `facts_script`, but runs on all nodes. A node for which it returns any has the service.
        read_data: Reads what belongs to no node. A value whose name ends in ".gz" is the result of `pack`.
        read_steps: Reads the machines without changing them. A NasError prevents the restore.
    """

    key: str
    title: str
    stage: RebuildStage = RebuildStage.SERVICES
    units: tuple[str, ...] = ()
    paths: tuple[str, ...] = ()
    excluded_paths: tuple[str, ...] = ()
    packages: tuple[str, ...] = ()
    ports: tuple[ServiceDefinition, ...] = ()
    presence_test: str = "false"
    in_use_test: str = "false"
    facts_script: str = ""
    finish_script: str = ""
    is_required: bool = False
    manual_advice: str = ""
    find_gap: Callable[[SavedService], str] | None = None
    read_facts: Callable[[Cluster, str, Job], ServiceFacts] | None = None
    read_data: Callable[[Cluster, Job], Mapping[str, str]] | None = None
    read_steps: Callable[[Cluster, RestoreTarget, Job], RestoreSteps] | None = None


def pack(content: bytes) -> str:
    """Compress with gzip and encode in Base64."""
    return b64encode(gzip.compress(content, compresslevel=6)).decode()


def unpack(value: str) -> bytes:
    return gzip.decompress(b64decode(value))


class BackupHooks[S]:
    """The hooks for `cluster backup` and `cluster restore`."""

    def backup_services(self) -> Iterable[BackupService]:
        """Declare what is saved. A backup reports a subsystem that has a state but declares nothing as missing."""
        return ()

    def backup_items(self, state: S) -> Iterable[str]:
        """Name the objects, such as shares, whose creation makes a backup outdated. The names are not translated."""
        return ()

    def describe_backup_item(self, item: str) -> str:
        """Return how one of `backup_items` is named in a sentence."""
        return item
