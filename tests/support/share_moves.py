"""The office while its share "sales" moves to the failover volume "fast"."""

from dataclasses import replace

from nasclustergui.core.share_volume import FailoverShareVolume
from nasclustergui.subsystems.share.model.move import MoveRecord, MoveStage, ShareLocation, with_record
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move.read import MoveFacts
from nasclustergui.subsystems.share.nfs.config import render_config
from nasclustergui.subsystems.share.storage.conversion import convert_share
from tests.plans.share_import import NO_IMPORT
from tests.support import nfs
from tests.support.failover_states import HEALTHY, PATH
from tests.support.shares import NODES

FACTS = MoveFacts(NO_IMPORT)
OLD = ShareLocation("files", "sales")
NEW = ShareLocation("fast", "sales")
EXPORT = NfsExport("reports", "files", "sales/reports", read_write=("10.20.0.0/24",), id=1)


def at_stage(stage: MoveStage, export: NfsExport | None = None) -> ShareState:
    sales = HEALTHY.require_share("sales")
    has_switched = stage in (MoveStage.SWITCHED, MoveStage.DONE, MoveStage.DELETING)
    moved = convert_share(sales, FailoverShareVolume("fast"), PATH) if has_switched else sales
    record = MoveRecord(stage, OLD if has_switched else NEW, export)
    moved = replace(moved, parameters=with_record(moved.parameters, record))
    state = replace(HEALTHY, shares=tuple(moved if share is sales else share for share in HEALTHY.shares))
    return with_exports(state) if export else state


def with_exports(state: ShareState, *exports: NfsExport) -> ShareState:
    config = NfsConfig(exports, revision=2, has_volume_servers=True)
    loaded = tuple(export.id for export in exports)
    state = replace(state, nfs=nfs.SERVING.nfs)
    return nfs.with_servers(state, *NODES, config=config, config_text=render_config(config), loaded_export_ids=loaded)


# Each state by the title of a problem that it has.
TROUBLES = {
    "Share sales is being moved to fast": at_stage(MoveStage.COPYING),
    "Share sales is closed for its move to fast": at_stage(MoveStage.CLOSED),
    "The move of share sales is not finished": at_stage(MoveStage.SWITCHED),
    "The NFS export of share sales is missing": at_stage(MoveStage.CANCELLED, EXPORT),
    "Share sales still has a copy in files/sales": at_stage(MoveStage.DONE),
}
