"""`node disk prepare --replace` keeps the layout of the failed disk."""

from argparse import Namespace
from dataclasses import replace

import pytest

from nasclustergui.cluster.disks import cli
from tests.support.disk_surveys import disk_output, survey_of

THIN = "/dev/mapper/brick_0a1b2c3d-brick"


@pytest.mark.parametrize(
    ("old_source", "no_thin", "is_thin", "warns"),
    [(THIN, False, True, False), (THIN, True, False, True), ("UUID=1234", False, False, False)],
)
def test_layout(monkeypatch: pytest.MonkeyPatch, old_source: str, no_thin: bool, is_thin: bool, warns: bool) -> None:
    survey = replace(survey_of(disk_output("sdb"), "@thin"), fstab={"/bricks/old": old_source})
    monkeypatch.setattr(cli, "_read_survey", lambda _session, _node: survey)
    monkeypatch.setattr(cli, "run_plan_command", lambda _session, plan, _options: plan)
    options = Namespace(
        name="node1", disks=["sdb"], mount_point="/bricks/old", replace=True, thin=False, no_thin=no_thin
    )
    plan = cli.prepare(Namespace(profile=Namespace(name="lab")), options)
    assert any("on thin LVM" in step.title for step in plan.steps) is is_thin
    assert any("no longer uses thin LVM" in item.title for item in plan.consequences) is warns
