"""What was configured by hand on the nodes."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.nfs.facts import NfsNodeFacts


@dataclass(frozen=True)
class SambaFiles:
    """`texts` has smb.conf first, and then the files that it includes. `digest` stands for the settings in effect."""

    node: str
    texts: Mapping[str, str]
    digest: str


@dataclass(frozen=True)
class NfsFiles:
    """The NFS configuration of a node.

    Attributes:
        ganesha_tokens: The words of Ganesha's files, without secrets.
        controllers: What else starts or stops Ganesha.
    """

    setup: NfsNodeFacts
    ganesha_tokens: tuple[str, ...] = ()
    kernel_exports: str = ""
    is_ganesha_running: bool = False
    controllers: tuple[str, ...] = ()


@dataclass(frozen=True)
class AdoptedExports:
    """Exports in the application's terms. `differences` are sentences on what else changes for their clients."""

    exports: tuple[NfsExport, ...] = ()
    differences: tuple[str, ...] = ()
