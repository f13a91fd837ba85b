"""Example plans for importing files, and the imports that they start from."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.core.secret import Secret
from nasclustergui.subsystems.share.file_import import plans
from nasclustergui.subsystems.share.file_import.model import (
    FileImport,
    ImportCredential,
    ImportFacts,
    ImportNode,
    ImportPermissions,
    ImportRun,
    ImportRunKind,
    ImportRunState,
    ImportSpec,
    ReportedDeletions,
    SourceAccount,
    SourceSurvey,
)
from nasclustergui.subsystems.share.file_import.repair import plan_repair_import
from nasclustergui.subsystems.share.file_import.validation import find_destination, parse_source
from tests.support.shares import OFFICE, TROUBLES

SPEC = ImportSpec(
    share="sales",
    source=parse_source("ssh://root@old-nas/srv/sales"),
    permissions=ImportPermissions.SOURCE,
    destination=find_destination(OFFICE, "sales", "node1"),
)
SMB_SPEC = replace(SPEC, source=parse_source("//old-nas/sales", "LAB\\anna"), permissions=ImportPermissions.SHARE)
ACCOUNTS = (
    SourceAccount("user:1001", name="alice", target="alice", files=900),
    SourceAccount("S-1-5-21-1-2-3-1000", name="alice", target="alice", files=40),
    SourceAccount("group:1001", name="@staff", target="", files=1200),
)
SURVEY = SourceSurvey(files=1200, folders=80, size=2**33, needed_bytes=2**20, free_bytes=2**40, accounts=ACCOUNTS)
CHECKED = ImportRun(
    ImportRunKind.CHECK, ImportRunState.ENDED, started_at=1.7e9, ended_at=1.7e9, findings={"renamed": 1}
)
COPIED = replace(CHECKED, kind=ImportRunKind.COPY, files=1200, size=2**33)
VERIFIED = replace(COPIED, kind=ImportRunKind.VERIFY)
LISTED = replace(CHECKED, started_at=1.7e9 + 60, for_switch=True, findings={"deleted-at-source": 12})
FINAL_PASS = replace(COPIED, started_at=1.7e9 + 120, for_switch=True)
DELETIONS = ReportedDeletions(LISTED.started_at, count=12, paths=("2019/old.txt", "2019/older.txt"))
COPYING = replace(
    COPIED,
    state=ImportRunState.RUNNING,
    ended_at=None,
    phase="copying",
    total_entries=1280,
    seconds_left=95,
    fraction=0.4,
)
UNREPAIRED = TROUBLES["The imported permissions of share team need a repair"]
NO_IMPORT = ImportFacts({"node1": ImportNode("node1", missing_programs=("rsync", "python3-samba"))})


def ssh_credentials() -> dict[ImportCredential, Secret]:
    return {
        ImportCredential.SSH_KEY: Secret("PRIVATE KEY of the example"),
        ImportCredential.KNOWN_HOSTS: Secret("old-nas ssh-ed25519 AAAA"),
    }


def facts_after(*runs: ImportRun, **changes: object) -> ImportFacts:
    item = replace(FileImport(SPEC, "node1", SURVEY, runs), **changes)
    return ImportFacts({"node1": ImportNode("node1", (item,), is_program_current=True)})


def examples() -> Iterator[Plan]:
    yield plans.plan_create_import(OFFICE, NO_IMPORT, SPEC, ssh_credentials(), "lab")
    yield plans.plan_edit_import(OFFICE, facts_after(CHECKED), replace(SPEC, limit_kib=1024), {}, "lab")
    for kind in ImportRunKind:
        yield plans.plan_run_import(OFFICE, facts_after(CHECKED), "sales", kind, "lab")
    yield plans.plan_run_import(
        OFFICE, facts_after(COPIED, LISTED), "sales", ImportRunKind.COPY, "lab", deletions=DELETIONS
    )
    yield plan_repair_import(UNREPAIRED, "team", "lab")
    yield plans.plan_cancel_import(facts_after(CHECKED, COPYING), "sales", "lab")
    yield plans.plan_finish_import(facts_after(CHECKED, COPIED, VERIFIED), "sales", "lab")
