"""The parameters with which Samba confirms a lock or a flush that it has not carried out, or disregards open files."""

from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.workloads import STRICT_RENAME
from nasclustergui.subsystems.share.model.shares import STALE_SIZE_MODULE, SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState

_FUSE_MODULE = "glusterfs_fuse"
# Without one of these, Samba identifies a file by its mount's device number, which can differ between nodes.
_FILE_ID_MODULES = frozenset({_FUSE_MODULE, "glusterfs", "fileid"})


class ParameterCorrection(NamedTuple):
    name: str
    value: str
    reason: str
    changes_file_ids: bool = False
    lacks_module: bool = False


def parameter_corrections(state: ShareState, share: SmbShare) -> Iterator[ParameterCorrection]:
    """Yield the settings that a writable share on a volume needs to keep its files intact."""
    if not share.volume or share.is_read_only_for_all:
        return
    for name, value, reason in (
        ("strict sync", "yes", _("Data that a client has flushed can be lost in a power failure.")),
        ("locking", "yes", _("Samba grants byte-range locks without enforcing them.")),
        ("fake oplocks", "no", _("Several clients can cache changes to the same file.")),
    ):
        if parse_smb_bool(share.parameter_value(name, value)) != parse_smb_bool(value):
            yield ParameterCorrection(name, value, reason)
    if share.lacks_strict_rename:
        reason = _("A folder can be renamed while someone else has a file in it open, who then cannot save it.")
        yield ParameterCorrection(STRICT_RENAME, "yes", reason)
    yield from _cluster_corrections(state, share)


def _cluster_corrections(state: ShareState, share: SmbShare) -> Iterator[ParameterCorrection]:
    nodes = [node for node in state.clustered_nodes if node.name in share.nodes]
    if len(nodes) < 2:
        return
    reason = _("Clients of different nodes can both open the same file exclusively.")
    modules = [module for module in share.vfs_modules if module != STALE_SIZE_MODULE]
    size_reason = ""
    if STALE_SIZE_MODULE in share.vfs_modules:
        size_reason = _("With io_uring, clients can miss data that was appended through another node.")
    if _FILE_ID_MODULES.isdisjoint(modules):
        yield ParameterCorrection(
            "vfs objects",
            " ".join([*modules, _FUSE_MODULE]),
            join_sentences(reason, size_reason),
            changes_file_ids=True,
            lacks_module=any(node.missing_modules([_FUSE_MODULE]) for node in nodes),
        )
    elif size_reason:
        yield ParameterCorrection("vfs objects", " ".join(modules), size_reason)
    if "fileid" in modules and share.parameter_value("fileid:algorithm") == "hostname":
        yield ParameterCorrection("fileid:algorithm", "fsname", reason, changes_file_ids=True)


def unsafe_parameter_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        corrections = list(parameter_corrections(state, share))
        if not corrections or is_share_disabled(share):
            continue
        settings = ", ".join(f"{correction.name} = {correction.value}" for correction in corrections)
        advice = []
        if any(correction.lacks_module for correction in corrections):
            advice.append(_("First install Samba's module {module} on all nodes.").format(module=_FUSE_MODULE))
        if share.in_registry:
            advice.append(_("Tune the share, which sets {settings}.").format(settings=settings))
            action = Action("share.smb.tune", subject=share.name, label=_("Tune for a workload…"))
        else:
            advice.append(_("Set {settings} for the share in smb.conf on every node.").format(settings=settings))
            action = Action("share.smb", subject=share.name, label=_("Show share"))
        yield Problem(
            key=f"share/smb/{share.name}/unsafe-parameters",
            severity=Severity.WARN,
            title=_("The settings of share {name} can corrupt files").format(name=share.name),
            text=join_sentences(*(correction.reason for correction in corrections)),
            advice=tuple(advice),
            action=action,
            subject=share.name,
        )
