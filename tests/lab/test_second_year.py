"""An office's second year, in the window, behind a firewall and while a client writes, on both kinds of volume.

The volume fills, disks are added, one dies and is replaced, a fourth node joins, and the first one leaves.
The kernel's RBD client is a stand-in.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import pytest
from PySide6.QtCore import QTimer
from PySide6.QtWidgets import QAbstractButton

from nasclustergui.cluster.storage.add_space.dialog import AddSpaceDialog
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_save_rule
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.window.setup_wizard.services_step import DEFAULT_SHARE
from tests.lab import first_day, second_year_nodes
from tests.lab.cluster import Lab, take_down
from tests.lab.disk_replacement import CEPH_WORDS
from tests.lab.first_day import Office
from tests.lab.mail_sink import read_mails
from tests.lab.monitored_app import visible_texts
from tests.lab.requirements import lab_name, require_lab
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS
from tests.lab.services.shares import FLOATING_ADDRESSES
from tests.lab.setup_wizard import NUMBERS, TIMEOUT
from tests.lab.smb_cluster import WritingClient, smbclient
from tests.lab.test_shares_from_bare import run_form, run_plan

pytestmark = [pytest.mark.lab, pytest.mark.long]
SUBPARTS = ("gluster",)
PART_TIME_LIMIT = 4800
MAX_CLICKS = 8
ARCHIVE_FILES = 24
ARCHIVE_FILE_BYTES = 4 << 20
# Reserved space fills the volume like data, without taking the host's time and disk.
FILL = """cd "$0" && mkdir filler && size=$(df --output=size -B1 . | tail -n 1) && n=0 || exit
while [ "$(df --output=avail -B1 . | tail -n 1)" -gt $((size / 10)) ]; do
    fallocate --length $((size / 40)) "filler/$((n += 1))" && sync -f . || exit
done"""


class Kind(NamedTuple):
    """`kill` ends the use of the first data disk, which a loop device survives."""

    name: str
    addresses: tuple[str, ...]
    lab_options: dict[str, object]
    kill: str


KINDS = {
    "failover": Kind(
        "failover",
        (ADDRESS,),
        {"disk_mb": ceph.OSD_MB, "rbd_stand_in": True},
        kill='systemctl kill --signal=KILL "ceph-osd@$(ls /var/lib/ceph/osd | cut -d - -f 2 | sort -n | head -n 1)"',
    ),
    "gluster": Kind("gluster", tuple(FLOATING_ADDRESSES), {}, kill="xfs_io -x -c shutdown /bricks/sdb"),
}


@pytest.fixture(scope="module", params=list(KINDS))
def kind(request: pytest.FixtureRequest) -> Kind:
    return KINDS[request.param]


@pytest.fixture(scope="module")
def cluster(kind: Kind) -> Iterator[Lab]:
    require_lab()
    name = lab_name(f"year{kind.name[0]}")
    try:
        yield Lab.up(name=name, nodes=4, bare=True, blank_disks=1, authorized_key=False, **kind.lab_options)
    finally:
        take_down(name)


@contextmanager
def recorded_texts(office: Office) -> Iterator[set[str]]:
    """Collect what the headline and the buttons say meanwhile."""
    texts: set[str] = set()

    def record() -> None:
        if office.window.opener.workspace is not None:
            verdict = office.overview.verdict
            texts.update((verdict.answers.headline, verdict.answers.text, *visible_texts(verdict).splitlines()))
        buttons = office.window.frame.findChildren(QAbstractButton)
        texts.update(button.text() for button in buttons if button.isVisible())

    timer = QTimer(interval=1000, timeout=record)
    timer.start()
    try:
        yield texts
    finally:
        timer.stop()


def ignore_the_load_of_the_host(office: Office) -> None:
    """The nodes report it as their own."""
    monitoring = office.window.controller.state.state_of(MONITORING)
    rule = next(rule for rule in monitoring.rules if rule.name == "cpu")
    office.window.opener.workspace.propose(plan_save_rule(monitoring, replace(rule, enabled=False), "office"))
    run_plan(office.window)


def save_archive(office: Office) -> Path:
    archive = office.folder / "archive"
    archive.mkdir()
    for number in range(ARCHIVE_FILES):
        (archive / f"scan-{number}").write_bytes(os.urandom(ARCHIVE_FILE_BYTES))
    copy_files(office, f"mkdir archive; cd archive; lcd {archive}; prompt; mput *")
    return archive


def copy_files(office: Office, commands: str) -> None:
    result = smbclient(office.lab, office.addresses[0], commands, share=DEFAULT_SHARE, seconds=TIMEOUT)
    assert (result.returncode, "NT_STATUS" in result.stdout) == (0, False), result.stdout + result.stderr


def assert_archive_is_whole(office: Office, archive: Path) -> None:
    copies = office.folder / "copies"
    copies.mkdir()
    copy_files(office, f"cd archive; lcd {copies}; prompt; mget *")
    assert [file.name for file in archive.iterdir() if (copies / file.name).read_bytes() != file.read_bytes()] == []


def size_seen_by_clients(office: Office) -> int:
    listing = smbclient(office.lab, office.addresses[0], "ls offer", share=DEFAULT_SHARE).stdout
    blocks, _blocks, _of, _size, block_size, *_rest = listing.strip().splitlines()[-1].split()
    return int(blocks) * int(block_size.rstrip("."))


def fill_the_volume(office: Office) -> None:
    shares = office.window.controller.state.state_of(SHARE)
    address = next(entry for entry in shares.public_addresses if entry.address == office.addresses[0])
    path = next(share.path for share in shares.shares if share.name == DEFAULT_SHARE)
    office.lab.exec(int(address.node.removeprefix("nas")), "sh", "-c", FILL, path, timeout=TIMEOUT)
    office.wait_for_answers("nearly full")
    office.take_picture("nearly-full")
    office.window.wait(lambda: office.mail.has_subject("full"), "the mail about the space", 2 * TIMEOUT)


def add_a_disk_to_each_node(office: Office) -> None:
    window = office.window
    size_before = size_seen_by_clients(office)
    for n in office.lab.spec.numbers:
        office.lab.add_disk(n)
    office.click_on_overview("Add space…")
    dialog = window.dialog(AddSpaceDialog)
    window.wait(dialog.add_all_button.isEnabled, "the blank disks", TIMEOUT)
    window.click(dialog.add_all_button)
    window.shot(office.pictures, f"{office.picture_prefix}-add-space", dialog)
    run_form(window, dialog, seconds=3 * TIMEOUT)
    office.wait_for_answers("All shares work.", "All copies are online.")
    assert size_seen_by_clients(office) > 1.9 * size_before


def assert_storage_page_lists_the_disks(office: Office, numbers: tuple[int, ...]) -> None:
    window = office.window
    serials = {serial for n in numbers for serial in office.lab.sh(n, "lsblk -dn -o SERIAL /dev/sd?").stdout.split()}

    def working_disks() -> set[str]:
        disks = window.opener.workspace.storage_page.report.disks
        return {item.disk.device.serial for item in disks if item.volumes and item.status[0] == "ok"}

    window.frame.show_page("storage")
    window.wait(lambda: working_disks() == serials, f"the disks {serials}", TIMEOUT)
    office.take_picture(f"storage-{numbers[0]}")


def do_task(office: Office, task: Callable[[Office], None], client: WritingClient) -> None:
    clicks_before = office.window.clicks
    task(office)
    assert office.window.clicks - clicks_before <= MAX_CLICKS
    client.wait_for_writes(3)


def test_second_year(kind: Kind, cluster: Lab, tmp_path: Path, output: Path) -> None:
    with first_day.open_office(cluster, tmp_path, kind.addresses, output, f"second-year-{kind.name}") as office:
        first_day.set_up(office, uses_failover_volume=kind.name == "failover")
        first_day.add_user(office)
        first_day.save_first_files(office)
        first_day.send_test_mail(office)
        ignore_the_load_of_the_host(office)
        archive = save_archive(office)
        first_day.back_up_and_prove_a_restore(office)
        client = WritingClient(cluster, kind.addresses[0], interval=3, share=DEFAULT_SHARE)
        with recorded_texts(office) as texts, client:
            fill_the_volume(office)
            do_task(office, add_a_disk_to_each_node, client)
            do_task(office, lambda office: first_day.replace_dead_disk(office, kill=kind.kill), client)
            assert_storage_page_lists_the_disks(office, NUMBERS)
            do_task(office, second_year_nodes.add_fourth_node, client)
            do_task(office, second_year_nodes.remove_first_node, client)
            assert_storage_page_lists_the_disks(office, (2, 3, 4))
        assert client.lost_files() == []
        assert_archive_is_whole(office, archive)
        mails = read_mails(office.folder)
        texts.update(line for mail in mails for line in (mail.subject, *mail.text.splitlines()))
        assert sorted(filter(CEPH_WORDS.search, texts)) == []
        assert not office.mail.has_subject("do not work")
        assert not office.mail.has_subject("cannot be reached")
        assert office.mail.has_subject("the failed disk in nas3 has been replaced"), office.mail.subjects()
