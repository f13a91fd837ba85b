"""A backup file that cannot be used is refused with its own cause."""

import random
import struct
import tracemalloc
from dataclasses import replace
from hashlib import sha256

import pytest

from nasclustergui.cluster.backup import file as backup_file
from nasclustergui.cluster.backup.file import decrypt_backup, encrypt_backup, require_intact, write_backup
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from tests.support.cluster_backups import BACKUP, SAMPLE_FILE, SAMPLE_PASSPHRASE

SAMPLE = SAMPLE_FILE.read_bytes()


def test_format_1_opens_however_the_umlaut_is_encoded():
    require_intact(SAMPLE)
    opened = decrypt_backup(SAMPLE, Secret(SAMPLE_PASSPHRASE.replace("ü", "u\u0308")))
    assert opened.profile == BACKUP.profile
    assert replace(opened, workstation=replace(opened.workstation, profile=BACKUP.workstation.profile)) == BACKUP


def test_a_change_of_any_byte_is_damage():
    generator = random.Random(51)
    for position in range(len(SAMPLE)):
        content = bytearray(SAMPLE)
        content[position] ^= generator.randrange(1, 256)
        with pytest.raises(InvalidInput, match="damaged"):
            require_intact(bytes(content))
    with pytest.raises(InvalidInput, match="damaged"):
        require_intact(SAMPLE + b"\n")


def test_every_shorter_file_is_truncated():
    for size in range(len(SAMPLE)):
        with pytest.raises(InvalidInput, match="truncated"):
            require_intact(SAMPLE[:size])


def test_a_newer_format_and_another_kind_of_file():
    preamble = SAMPLE[:16] + struct.pack(">HQ", 2, 100)
    with pytest.raises(InvalidInput, match="newer release, in format 2"):
        require_intact(preamble + sha256(preamble).digest())
    with pytest.raises(InvalidInput, match="not a cluster backup"):
        require_intact(random.Random(1).randbytes(500))


def test_a_wrong_passphrase():
    with pytest.raises(InvalidInput, match="passphrase is wrong"):
        decrypt_backup(SAMPLE, Secret("something else entirely"))


@pytest.mark.extended
def test_a_name_cannot_leave_its_folder():
    backup = replace(BACKUP, workstation=replace(BACKUP.workstation, credentials={"../outside": b""}))
    with pytest.raises(InvalidInput, match="damaged"):
        decrypt_backup(encrypt_backup(backup, Secret(SAMPLE_PASSPHRASE)), Secret(SAMPLE_PASSPHRASE))


def test_a_file_that_cannot_be_read_back_does_not_appear(tmp_path, monkeypatch):
    monkeypatch.setattr(backup_file, "encrypt_backup", lambda *_arguments: SAMPLE[:-1])
    with pytest.raises(InvalidInput, match="truncated"):
        write_backup(tmp_path / "new", BACKUP, Secret(SAMPLE_PASSPHRASE))
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("start", "cause"), [(b"a film", "not a cluster backup"), (SAMPLE, "damaged")], ids=["other", "padded"]
)
def test_a_large_file_is_refused_without_being_read(tmp_path, start, cause):
    with (tmp_path / "large").open("wb") as file:
        file.write(start)
        file.truncate(64 << 20)
    tracemalloc.start()
    try:
        with pytest.raises(InvalidInput, match=cause):
            backup_file.read_intact_file(tmp_path / "large")
        assert tracemalloc.get_traced_memory()[1] < 32 << 20
    finally:
        tracemalloc.stop()
