"""The setup wizard with made-up machines. tests/lab/test_setup_wizard.py runs it against real ones."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from PySide6.QtWidgets import QApplication, QFileDialog
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.setup.checks.model import OsdUnit
from nasclustergui.cluster.setup.checks.report import build_report
from nasclustergui.cluster.setup.description import (
    ClusterDescription,
    FailoverVolumeDescription,
    ServicesDescription,
    StorageDescription,
)
from nasclustergui.cluster.setup.description_file import read_description, write_description
from nasclustergui.cluster.setup.drafts import draft_path, list_drafts
from nasclustergui.cluster.setup.lock import acquire_setup_lock
from nasclustergui.cluster.setup.workflow import SetupInspection, SetupProposal, SetupWorkflow
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan, Step
from nasclustergui.local.secret_store import SecretStore
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.jobs.runner import JobRunner, is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.widgets.parts import Banner, Button
from nasclustergui.window.setup_wizard.findings import group_findings
from nasclustergui.window.setup_wizard.step import WizardStep
from nasclustergui.window.setup_wizard.wizard import SetupWizard
from nasclustergui.window.welcome import WelcomePage
from tests.lab.app import save_when_settled
from tests.support.disk_surveys import disk_output, survey_of
from tests.support.setup_facts import OFFICE, fresh_facts, with_thin_support
from tests.support.setup_surveys import DESCRIPTION, DISKS, inspection_of, report_with, survey

pytestmark = pytest.mark.extended

ONLY_NODES = StorageDescription(client_networks=())
PLAN = Plan("Set up cluster web", "web", (Step("Install", "node1", Command(("true",)), "nodes"),))


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    runner = JobRunner()
    yield runner
    runner.close()


@pytest.fixture
def workflow() -> Mock:
    fake = Mock(SetupWorkflow, profile_file=Path("web.toml"))
    fake.inspect.return_value = inspection_of(report_with())
    fake.propose.return_value = SetupProposal(report_with(), DESCRIPTION.ssh_only_profile, PLAN)
    return fake


@pytest.fixture
def wizard(office_wizard: SetupWizard) -> SetupWizard:
    office_wizard.machines_step.purpose.other.click()
    return office_wizard


@pytest.fixture
def office_wizard(qtbot: QtBot, jobs: JobRunner, workflow: Mock) -> SetupWizard:
    dialog = SetupWizard(jobs, SecretStore())
    dialog.workflow = workflow
    qtbot.addWidget(dialog)
    dialog.show()
    dialog.machines_step.name.setText("web")
    QApplication.clipboard().setText("192.0.2.1\n192.0.2.2\n192.0.2.3")
    dialog.machines_step.nodes_form.paste_button.click()
    return dialog


def go_to(qtbot: QtBot, wizard: SetupWizard, step: WizardStep) -> None:
    while wizard.step is not step:
        assert wizard.next_button.isEnabled(), wizard.status.text()
        wizard.next_button.click()
        qtbot.waitUntil(lambda: wizard.job is None)


def run_plan(qtbot: QtBot, wizard: SetupWizard) -> None:
    go_to(qtbot, wizard, wizard.plan_step)
    wizard.next_button.click()
    wizard.findChildren(PlanDialog)[-1].run_button.click()


def with_disks(*disks: str) -> ClusterDescription:
    return replace(DESCRIPTION, machines=tuple(replace(machine, disks=disks) for machine in DESCRIPTION.machines))


def test_entries_become_the_description_and_the_cluster_opens(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock
) -> None:
    go_to(qtbot, wizard, wizard.disks_step)
    assert [(choice.check.isEnabled(), choice.check.isChecked()) for choice in wizard.disks_step.choices] == [
        (False, False),
        (True, False),
    ] * 3
    wizard.disks_step.select_all_button.click()
    go_to(qtbot, wizard, wizard.services_step)
    wizard.services_step.virtual_ip_check.click()
    assert wizard.status.text() == "Enter the virtual IP."
    wizard.services_step.virtual_ip.setText("192.0.2.100")
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.step is wizard.done_step and not list_drafts())
    assert workflow.propose.call_args.args[0] == replace(
        with_disks("4711"), storage=ONLY_NODES, services=ServicesDescription("data", "192.0.2.100/24")
    )
    with qtbot.waitSignal(wizard.open_requested) as opened:
        wizard.next_button.click()
    assert opened.args == [Path("web.toml")]


def test_too_few_machines_or_managers_block(qtbot: QtBot, wizard: SetupWizard) -> None:
    go_to(qtbot, wizard, wizard.roles_step)
    wizard.roles_step.editors["node3"].role.setCurrentText("Worker")
    assert not wizard.next_button.isEnabled()
    wizard.back_button.click()
    wizard.back_button.click()
    wizard.machines_step.nodes_form.model.remove([0])
    assert wizard.status.text() == "A cluster needs at least 3 machines."


def test_unreachable_machine_blocks_until_it_is_checked_again(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock
) -> None:
    report = build_report(DESCRIPTION, {"node1": survey(1), "node2": survey(2), "node3": Unreachable("node3")})
    workflow.inspect.side_effect = [inspection_of(report), inspection_of(report_with())]
    go_to(qtbot, wizard, wizard.checks_step)
    assert wizard.checks_step.findings.banner.title() == "node3 could not be checked"
    assert not wizard.next_button.isEnabled()
    wizard.checks_step.findings.check_again_button.click()
    qtbot.waitUntil(wizard.next_button.isEnabled)


def test_obstacle_prevents_the_plan(qtbot: QtBot, wizard: SetupWizard, workflow: Mock) -> None:
    workflow.propose.return_value = SetupProposal(
        report_with(survey(1, free_bytes_by_mount={"/": 0})), DESCRIPTION.ssh_only_profile
    )
    go_to(qtbot, wizard, wizard.plan_step)
    assert wizard.plan_step.findings.banner.title() == "The setup cannot start yet"
    assert not wizard.next_button.isEnabled()


def test_going_back_cancels_the_check(qtbot: QtBot, wizard: SetupWizard, workflow: Mock) -> None:
    workflow.inspect.side_effect = lambda _description, job: job.sleep(600)
    wizard.next_button.click()
    job = wizard.job
    wizard.back_button.click()
    qtbot.waitUntil(lambda: job is not None and is_finished(job))
    assert wizard.step is wizard.machines_step
    assert wizard.next_button.isEnabled()


def test_failure_shows_at_its_node_and_is_planned_again(qtbot: QtBot, wizard: SetupWizard, workflow: Mock) -> None:
    def fail(_plan: Plan, _job: Job, *, typed_confirmation: str, outcomes: list[StepOutcome]) -> None:
        states = (StepState.DONE, StepState.FAILED, StepState.NOT_RUN)
        outcomes[:] = [StepOutcome(n, "Install", f"node{n}", state) for n, state in enumerate(states, 1)]
        raise NasError("node2: the disk is full")

    workflow.run.side_effect = fail
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.job is None and "web" in list_drafts())
    assert wizard.progress_step.banner.title() == "node2: the disk is full"
    assert [row.cells[1].text for row in wizard.progress_step.tree.tree_model.visible_rows()] == [
        "Done",
        "Failed",
        "Stopped",
    ]
    go_to(qtbot, wizard, wizard.plan_step)
    assert workflow.propose.call_count == 2


def test_closing_a_running_setup_asks_first(qtbot: QtBot, wizard: SetupWizard, workflow: Mock) -> None:
    workflow.run.side_effect = lambda _plan, job, **_options: job.sleep(600)
    run_plan(qtbot, wizard)
    assert not wizard.close()
    wizard.findChildren(ConfirmationDialog)[0].confirm_button.click()
    qtbot.waitUntil(lambda: wizard.progress_step.banner.title() == "The setup was stopped")


def test_loaded_description_passes_all_steps_unchanged(
    qtbot: QtBot, wizard: SetupWizard, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    machines = tuple(
        replace(machine, rack="A", fingerprint="SHA256:" + "A" * 43) for machine in with_disks("/dev/sdb").machines
    )
    description = replace(
        DESCRIPTION,
        machines=machines,
        location="Köln",
        time_servers=("a", "b"),
        services=ServicesDescription(logs=True),
    )
    write_description(tmp_path / "in.toml", description)
    monkeypatch.setattr(QFileDialog, "getOpenFileName", lambda *_arguments: (str(tmp_path / "in.toml"), ""))
    monkeypatch.setattr(QFileDialog, "getSaveFileName", lambda *_arguments: (str(tmp_path / "out.toml"), ""))
    with qtbot.waitSignal(wizard.files.loaded):
        wizard.load_button.click()
    go_to(qtbot, wizard, wizard.plan_step)
    with qtbot.waitSignal(wizard.files.saved):
        wizard.save_button.click()
    assert read_description(tmp_path / "out.toml") == description


@pytest.mark.parametrize("disk", ["/dev/sda", "/dev/sdx"])
def test_described_disk_that_is_used_or_missing_blocks(qtbot: QtBot, wizard: SetupWizard, disk: str) -> None:
    wizard.files.loaded.emit(with_disks(disk))
    go_to(qtbot, wizard, wizard.disks_step)
    assert disk in wizard.status.text()
    assert not wizard.next_button.isEnabled()


def test_start_page_continues_and_discards_a_draft(qtbot: QtBot, wizard: SetupWizard, jobs: JobRunner) -> None:
    wizard.close_button.click()
    page = WelcomePage(jobs)
    qtbot.addWidget(page)
    page.refresh()
    qtbot.waitUntil(lambda: any("web" in banner.title() for banner in page.findChildren(Banner)))
    buttons = {button.text(): button for button in page.findChildren(Button)}
    with qtbot.waitSignal(page.setup_requested) as requested:
        buttons["Continue setup"].click()
    assert read_description(requested.args[0]) == replace(DESCRIPTION, storage=ONLY_NODES)
    buttons["Discard"].click()
    page.findChildren(ConfirmationDialog)[0].confirm_button.click()
    qtbot.waitUntil(lambda: not list_drafts())


def test_equal_findings_are_listed_once_and_worst_first() -> None:
    groups = group_findings(
        report_with(survey(1, cores=2), survey(2, cores=2), survey(3, free_bytes_by_mount={"/": 0})).findings
    )
    assert [[finding.node for finding in group] for group in groups[:2]] == [["node3"], ["node1", "node2"]]


def test_second_setup_of_a_cluster_is_refused(qtbot: QtBot, wizard: SetupWizard, workflow: Mock) -> None:
    workflow.propose.side_effect = lambda description, _job: acquire_setup_lock(description.name)
    with acquire_setup_lock("web"):
        go_to(qtbot, wizard, wizard.plan_step)
    assert any("Another setup of cluster web" in banner.title() for banner in wizard.plan_step.findChildren(Banner))
    assert not wizard.next_button.isEnabled()


def test_client_networks_are_checked_and_the_last_page_shows_the_address(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock
) -> None:
    go_to(qtbot, wizard, wizard.disks_step)
    wizard.disks_step.select_all_button.click()
    go_to(qtbot, wizard, wizard.services_step)
    wizard.services_step.client_networks.setText("office")
    assert wizard.status.text() == "“office” cannot be used as a client network."
    wizard.services_step.client_networks.setText("10.0.5.0/24, 10.0.9.1")
    wizard.services_step.smb_check.click()
    wizard.services_step.smb_addresses.setText("192.0.2.201/24")
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.step is wizard.done_step and not list_drafts())
    assert workflow.propose.call_args.args[0].storage.client_networks == ("10.0.5.0/24", "10.0.9.1")
    assert wizard.done_step.smb_line.text() == r"\\192.0.2.201"


def go_to_storage(qtbot: QtBot, wizard: SetupWizard) -> None:
    go_to(qtbot, wizard, wizard.disks_step)
    wizard.disks_step.select_all_button.click()
    go_to(qtbot, wizard, wizard.storage_step)


def go_to_services(qtbot: QtBot, wizard: SetupWizard) -> None:
    go_to_storage(qtbot, wizard)
    go_to(qtbot, wizard, wizard.services_step)


def test_office_gets_glusterfs_with_one_click(
    qtbot: QtBot, office_wizard: SetupWizard, workflow: Mock, output: Path
) -> None:
    wizard = office_wizard
    go_to_storage(qtbot, wizard)
    wizard.storage_step.gluster.radio.click()
    save_when_settled(wizard, output / "setup-storage-gluster.png")
    go_to(qtbot, wizard, wizard.services_step)
    assert wizard.status.text() == "Enter the floating addresses."
    wizard.back_button.click()
    go_to(qtbot, wizard, wizard.services_step)
    wizard.services_step.smb_addresses.setText("192.0.2.201")
    save_when_settled(wizard, output / "setup-gluster-services.png")
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.step is wizard.done_step and not list_drafts())
    assert workflow.propose.call_args.args[0].services == replace(
        OFFICE, smb_addresses=("192.0.2.201",), log_changes=True, server_name="web"
    )
    assert wizard.done_step.smb_line.text() == r"\\192.0.2.201\files"


def test_another_purpose_clears_the_services_of_the_office(qtbot: QtBot, office_wizard: SetupWizard) -> None:
    wizard = office_wizard
    go_to_services(qtbot, wizard)
    while wizard.step is not wizard.machines_step:
        wizard.back_button.click()
    wizard.machines_step.purpose.other.click()
    go_to(qtbot, wizard, wizard.plan_step)
    assert wizard.description.services == ServicesDescription("data")


def test_office_gets_a_failover_volume_and_needs_only_an_address(
    qtbot: QtBot, office_wizard: SetupWizard, workflow: Mock, output: Path
) -> None:
    wizard = office_wizard
    save_when_settled(wizard, output / "setup-purpose.png")
    go_to(qtbot, wizard, wizard.checks_step)
    save_when_settled(wizard, output / "setup-office-checks.png")
    wizard.next_button.click()
    assert wizard.subtitle_label.text() == "Step 3 of 8: Disks"
    go_to_storage(qtbot, wizard)
    storage = wizard.storage_step
    save_when_settled(wizard, output / "setup-storage.png")
    assert storage.reason.title() == "A failover volume is recommended"
    assert storage.failover.facts.values_by_name()["Usable space"].split()[:3] == ["3.4", "TiB", "of"]
    assert storage.gluster.facts.values_by_name()["Usable space"].split()[:3] == ["4.0", "TiB", "of"]
    go_to(qtbot, wizard, wizard.services_step)
    wizard.services_step.failover.address.setText("192.0.2.210")
    save_when_settled(wizard, output / "setup-office-services.png")
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.step is wizard.done_step and not list_drafts())
    save_when_settled(wizard, output / "setup-office-done.png")
    assert workflow.propose.call_args.args[0] == replace(
        with_disks("4711"),
        failover_volume=FailoverVolumeDescription("data", "192.0.2.210"),
        services=replace(OFFICE, volume="", smb_addresses=(), log_changes=True, server_name="web"),
    )
    assert wizard.done_step.smb_line.text() == r"\\192.0.2.210\files"
    assert wizard.done_step.server_name_line.text() == r"\\web\files"


def test_office_sees_the_roles_on_request(qtbot: QtBot, office_wizard: SetupWizard) -> None:
    go_to(qtbot, office_wizard, office_wizard.checks_step)
    office_wizard.checks_step.roles_check.click()
    office_wizard.next_button.click()
    assert office_wizard.subtitle_label.text() == "Step 3 of 9: Roles"


def test_server_name_must_differ_from_the_machines(qtbot: QtBot, office_wizard: SetupWizard) -> None:
    go_to_services(qtbot, office_wizard)
    office_wizard.services_step.failover.address.setText("192.0.2.210")
    office_wizard.services_step.server_name.setText("Node2")
    assert office_wizard.status.text() == "“Node2” is the name of a machine."
    assert not office_wizard.next_button.isEnabled()


def test_recommendation_follows_the_selected_disks(
    qtbot: QtBot, office_wizard: SetupWizard, workflow: Mock, output: Path
) -> None:
    wizard = office_wizard
    inspection = workflow.inspect.return_value
    stick = replace(DISKS[1], path="/dev/sdc", size=2 << 30, serial="stick")
    disks = {**inspection.disks, "node2": DiskSurvey("node2", (*DISKS, stick))}
    workflow.inspect.return_value = replace(inspection, disks=disks)
    go_to_storage(qtbot, wizard)
    storage = wizard.storage_step
    save_when_settled(wizard, output / "setup-storage-refused.png")
    assert storage.gluster.radio.isChecked()
    assert not storage.failover.radio.isEnabled()
    assert "node2: /dev/sdc has 2.0\N{NO-BREAK SPACE}GiB" in storage.reason.accessibleName()
    wizard.back_button.click()
    next(choice for choice in wizard.disks_step.choices if choice.name == "stick").check.click()
    wizard.next_button.click()
    assert storage.failover.radio.isChecked()


@pytest.mark.parametrize("is_office", [True, False])
def test_draft_from_before_the_services_keeps_its_purpose(
    qtbot: QtBot, office_wizard: SetupWizard, jobs: JobRunner, workflow: Mock, is_office: bool
) -> None:
    if not is_office:
        office_wizard.machines_step.purpose.other.click()
    go_to_storage(qtbot, office_wizard)
    office_wizard.close_button.click()
    resumed = SetupWizard(jobs, SecretStore())
    resumed.workflow = workflow
    qtbot.addWidget(resumed)
    with qtbot.waitSignal(resumed.files.loaded):
        resumed.files.load_draft(draft_path("web"))
    qtbot.waitUntil(lambda: resumed.job is None)
    go_to(qtbot, resumed, resumed.services_step)
    assert resumed.description.uses_gluster is not is_office
    assert resumed.services_step.share_check.isChecked() is is_office


@pytest.mark.parametrize("services", [OFFICE, ServicesDescription(server_name="web")])
def test_loaded_description_without_a_failover_volume_gets_none(
    qtbot: QtBot, office_wizard: SetupWizard, services: ServicesDescription
) -> None:
    office_wizard.files.loaded.emit(replace(with_disks("/dev/sdb"), services=services))
    office_wizard.machines_step.purpose.office.click()
    go_to(qtbot, office_wizard, office_wizard.services_step)
    assert office_wizard.description.uses_gluster
    assert office_wizard.services_step.server_name.text() == services.server_name


def test_loaded_description_gets_no_services_of_the_office(qtbot: QtBot, office_wizard: SetupWizard) -> None:
    office_wizard.files.loaded.emit(with_disks("/dev/sdb"))
    assert office_wizard.machines_step.purpose.other.isChecked()
    go_to(qtbot, office_wizard, office_wizard.plan_step)
    assert office_wizard.description.services == ServicesDescription()


@pytest.mark.parametrize("is_supported", [True, False])
def test_thin_lvm_is_the_default_where_it_is_supported(wizard: SetupWizard, is_supported: bool) -> None:
    facts = with_thin_support(fresh_facts()) if is_supported else fresh_facts()
    step = wizard.storage_step.gluster_form
    step.show_description(
        facts.description, SetupInspection(disks={machine.name: machine.disk_survey for machine in facts.machines})
    )
    assert step.thin_check.isChecked() is is_supported
    assert step.apply_to(facts.description).storage.thin_lvm is None
    step.thin_check.click()
    assert step.apply_to(facts.description).storage.thin_lvm is (False if is_supported else None)


def test_used_disk_can_be_selected_after_a_confirmed_wipe(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock, output: Path
) -> None:
    inspection = workflow.inspect.return_value
    used = replace(survey_of(disk_output("sdb", "data")), node="node1")
    workflow.inspect.return_value = replace(inspection, disks={**inspection.disks, "node1": used})
    workflow.wipe_disk.return_value = replace(survey_of(disk_output("sdb")), node="node1")
    go_to(qtbot, wizard, wizard.disks_step)
    wizard.grab().save(str(output / "setup-used-disk.png"))
    assert not wizard.disks_step.choices[0].check.isEnabled()

    buttons = wizard.disks_step.findChildren(Button)
    next(button for button in buttons if button.accessibleName() == "Wipe /dev/sdb on node1").click()
    dialog = wizard.findChild(PlanDialog)
    assert not dialog.run_button.isEnabled()
    dialog.confirm_field.setText("node1:sdb")
    dialog.run_button.click()

    qtbot.waitUntil(lambda: wizard.disks_step.choices[0].check.isEnabled())
    assert workflow.wipe_disk.call_args.kwargs == {"typed_confirmation": "node1:sdb"}


def test_failover_volume_takes_the_place_of_glusterfs(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock, output: Path
) -> None:
    go_to_storage(qtbot, wizard)
    assert wizard.storage_step.gluster.radio.isChecked()
    wizard.storage_step.failover.radio.click()
    assert not wizard.storage_step.gluster_form.isVisible()
    go_to(qtbot, wizard, wizard.services_step)
    assert not wizard.services_step.tls_check.isVisible()
    assert wizard.status.text() == "The volume needs a floating address of its own."
    form = wizard.services_step.failover
    form.address.setText("192.0.2.210")
    form.volume_size.setText("4TB")
    assert "at most 3.4" in wizard.status.text()
    form.volume_size.setText("1TB")
    wizard.grab().save(str(output / "setup-failover-volume.png"))
    run_plan(qtbot, wizard)
    qtbot.waitUntil(lambda: wizard.step is wizard.done_step and not list_drafts())
    volume = FailoverVolumeDescription("data", "192.0.2.210", "1TB")
    assert workflow.propose.call_args.args[0] == replace(with_disks("4711"), failover_volume=volume)
    assert wizard.done_step.smb_line.text() == r"\\192.0.2.210"
    assert not wizard.done_step.mount_line.isVisible()


def test_kernel_without_rbd_leaves_only_glusterfs(qtbot: QtBot, office_wizard: SetupWizard, workflow: Mock) -> None:
    workflow.inspect.return_value = inspection_of(report_with(survey(2, missing_drivers=("rbd",))))
    go_to_storage(qtbot, office_wizard)
    assert "node2: The kernel lacks the module rbd" in office_wizard.storage_step.reason.accessibleName()
    go_to(qtbot, office_wizard, office_wizard.services_step)
    assert office_wizard.description.uses_gluster


def test_described_failover_volume_is_refused_rather_than_replaced(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock
) -> None:
    workflow.inspect.return_value = inspection_of(report_with(survey(2, missing_drivers=("rbd",))))
    volume = FailoverVolumeDescription("fast", "192.0.2.210")
    wizard.files.loaded.emit(replace(with_disks("/dev/sdb"), failover_volume=volume))
    go_to(qtbot, wizard, wizard.storage_step)
    assert wizard.status.text().startswith("node2: The kernel lacks the module rbd")
    assert not wizard.next_button.isEnabled()
    wizard.storage_step.gluster.radio.click()
    go_to(qtbot, wizard, wizard.plan_step)
    assert workflow.propose.call_args.args[0] == replace(with_disks("/dev/sdb"), storage=ONLY_NODES)


def test_osd_of_a_loaded_description_stays_and_cannot_be_wiped(
    qtbot: QtBot, wizard: SetupWizard, workflow: Mock
) -> None:
    member = survey(1, is_member=True, osds_by_disk={"/dev/sdb": OsdUnit("ceph-osd@0", is_active=True)})
    inspection = inspection_of(report_with(member))
    used = replace(survey_of(disk_output("sdb", "data")), node="node1")
    workflow.inspect.return_value = replace(inspection, disks={**inspection.disks, "node1": used})
    volume = FailoverVolumeDescription("fast", "192.0.2.210", keep_ceph_timeouts=True)
    description = replace(with_disks("/dev/sdb"), failover_volume=volume)
    wizard.files.loaded.emit(description)
    go_to(qtbot, wizard, wizard.plan_step)
    assert not [button for button in wizard.disks_step.findChildren(Button) if button.text() == "Wipe…"]
    assert workflow.propose.call_args.args[0] == description
