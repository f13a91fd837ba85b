"""The walk through what a boot needs: the real systemd-analyze and fstab generator on sample files."""

import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.reboot.next_start import check_next_start
from nasclustergui.core.command import Command, Result
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job

pytestmark = pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="runs the nodes' scripts")
UNIT = "[Unit]\nDefaultDependencies=no\n"
SERVICE = "[Service]\nExecStart=/bin/true\n"
PROGRAMS = {
    "lsblk": 'case "$*" in *mapper/on-drbd | *by-label/data) printf "dm-0\\ndrbd0\\nsdb\\n" ;; esac',
    "systemctl": """case "$*" in
        *UnitPath) echo "$ROOT/etc/systemd/system $ROOT/run/systemd/generator" ;;
        *MainPID*) cat pid || echo 0 ;;
        *state=active*) ls etc/systemd/system | grep -x etcd.service || true ;;
        *is-active*) exit 3 ;;
    esac""",
    **dict.fromkeys(("dpkg-query", "stat", "findmnt", "ss", "cryptsetup", "clevis"), ""),
    "systemd-detect-virt": "exit 1",
}
FILES = {
    **{f"bin/{name}": f"#!/bin/sh\n{script}\n" for name, script in PROGRAMS.items()},
    "run/systemd/system/empty": "",
    "etc/fstab": "",
    "etc/systemd/system/default.target": UNIT,
    "etc/systemd/system/local-fs.target": UNIT,
}


def effects(root: Path, files: dict[str, str]) -> list[FailureEffect]:
    for name, text in (FILES | files).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
        (root / name).chmod(0o755)
    environment = {"PATH": f"{root}/bin:{os.environ['PATH']}", "ROOT": str(root), "SYSTEMD_FSTAB": f"{root}/etc/fstab"}
    environment |= {"SYSTEMD_SYSFS_CHECK": "0", "SYSTEMD_PROC_CMDLINE": ""}

    def run(command: Command, _job: Job) -> Result:
        _shell, _option, script, *arguments = map(str, command.argv)
        for folder in ("/etc/", "/proc/", "/run/systemd", "/var/lib/"):
            script = script.replace(folder, f"{root}{folder}")
        script = script.replace('PATH="/usr', f'PATH="{root}/bin:/usr').replace("-p /run", f"-p {root}")
        argv = ("sh", "-c", script, *arguments)
        done = subprocess.run(argv, cwd=root, env=environment, capture_output=True, text=True, check=False)
        return Result(done.returncode, done.stdout, done.stderr)

    return check_next_start(Mock(run=run), [], Job("check"))


def obstacles(root: Path, files: dict[str, str]) -> list[str]:
    found = effects(root, files)
    assert all(effect.harm is Harm.OUTAGE for effect in found), found
    return [effect.text for effect in found]


def etcd(unit_lines: str = "", service_lines: str = "") -> dict[str, str]:
    return {"etc/systemd/system/etcd.service": f"{UNIT}{unit_lines}\n{SERVICE}{service_lines}\n"}


def test_only_absent_local_devices_block_the_boot(tmp_path: Path) -> None:
    fstab = "/dev/null /a-b\\040c ext4 rw\n#/dev/absent /b ext4 rw\n/dev/absent /c ext4 rw\n"
    assert obstacles(tmp_path, {"etc/fstab": fstab}) == [
        "local-fs.target (/etc/fstab) needs c.mount, which needs /dev/absent. The device /dev/absent does not exist."
    ]


@pytest.mark.extended
@pytest.mark.parametrize("source", ["/dev/drbd0", "/dev/drbd/by-res/r0/0", "/dev/mapper/on-drbd", "LABEL=data"])
def test_drbd_device_in_fstab_blocks_the_boot(tmp_path: Path, source: str) -> None:
    (text,) = obstacles(tmp_path, {"etc/fstab": f"{source} /srv ext4 defaults 0 2"})
    assert "DRBD devices cannot be used" in text
    for option in ("noauto", "nofail", "_netdev"):
        assert not obstacles(tmp_path, {"etc/fstab": f"{source} /srv ext4 {option}\n"})


@pytest.mark.parametrize(
    ("entries", "blocks"),
    [
        ("/data/docker /docker none bind", True),
        ("/data /export none bind", True),
        ("/dev/null /data/inner ext4 rw", True),
        ("/b/c /c none bind\n/data/b /b none bind,nofail", True),
        ("/absent.img /image ext4 loop", True),
        ("/data/docker /docker none bind,nofail", False),
        ("/database /docker none bind", False),
        ("nas:/home /data/home nfs rw", False),
    ],
)
def test_required_entry_needs_the_file_systems_that_hold_it(tmp_path: Path, entries: str, blocks: bool) -> None:
    fstab = f"/dev/absent /data/ ext4 nofail\n{entries}\n"
    assert bool(obstacles(tmp_path, {"etc/fstab": fstab})) is blocks


@pytest.mark.parametrize(
    ("files", "blocks"),
    [
        ({}, True),
        ({"etc/crypttab": "# vault /dev/zero /dev/urandom\n"}, True),
        ({"etc/crypttab": "vault /dev/zero /dev/urandom\n"}, False),
        ({"proc/cmdline": "ro rd.luks.name=1234=vault"}, False),
        ({"bin/findmnt": "#!/bin/sh\necho /dev/null"}, False),
    ],
)
def test_encrypted_device_must_be_unlocked_at_boot(tmp_path: Path, files: dict[str, str], blocks: bool) -> None:
    encrypted = {
        "etc/fstab": "/dev/null /data ext4 nofail\n/data/docker /docker none bind\n",
        "bin/lsblk": '#!/bin/sh\ncase "$*" in *TYPE*/dev/null) echo crypt vault ;; esac',
    }
    chain = "local-fs.target (/etc/fstab) needs docker.mount, which needs data.mount, which needs /dev/null"
    expected = [f"{chain}, which needs vault. The encrypted device vault is not in /etc/crypttab."] if blocks else []
    assert obstacles(tmp_path, encrypted | files) == expected


@pytest.mark.parametrize(
    ("entry", "prompts"),
    [
        ("/dev/null", True),
        ("/dev/null /absent.key luks", True),
        ("/dev/null /dev/urandom swap", False),
        ("/dev/null none luks,tpm2-device=auto", False),
        ("/dev/null none luks,initramfs,keyscript=/bin/fetch-key", False),
        ("/dev/null none luks,keyscript=/bin/fetch-key", True),
        ("/dev/null disks luks,initramfs,keyscript=decrypt_keyctl", True),
        ("/dev/null none luks,noauto", False),
        ("/dev/absent none luks", False),
    ],
)
def test_passphrase_prompt_blocks_the_boot(tmp_path: Path, entry: str, prompts: bool) -> None:
    found = obstacles(tmp_path, {"etc/crypttab": f"vault {entry}\n"})
    assert ["ask for its passphrase" in text for text in found] == ([True] if prompts else [])


def test_service_needs_a_disk_that_the_boot_does_without(tmp_path: Path) -> None:
    (text,) = obstacles(
        tmp_path, etcd("RequiresMountsFor=/data/etcd") | {"etc/fstab": "/dev/absent /data xfs nofail\n"}
    )
    assert text.startswith("etcd.service needs data.mount, which needs /dev/absent.")


def test_service_needs_a_disk_that_was_mounted_by_hand(tmp_path: Path) -> None:
    findmnt = '#!/bin/sh\ncase "$*" in */data/etcd) echo /dev/sdb / /data ;; esac'
    (text,) = obstacles(tmp_path, etcd("RequiresMountsFor=/data/etcd") | {"bin/findmnt": findmnt})
    assert text == "etcd.service needs data.mount. systemd reports: Unit data.mount not found."


@pytest.mark.parametrize(("setting", "blocks"), [("Requires=etcd.service", True), ("ConditionPathExists=/gone", False)])
def test_required_service_must_start_unless_it_is_skipped(tmp_path: Path, setting: str, blocks: bool) -> None:
    helper = {"etc/systemd/system/helper.service": f"{UNIT}{setting}\n[Service]\nExecStart=/gone\n"}
    text = "etcd.service needs helper.service. The program /gone is missing, empty or not executable."
    assert obstacles(tmp_path, etcd("Requires=helper.service") | helper) == ([text] if blocks else [])


def test_configured_listen_address_must_come_back(tmp_path: Path) -> None:
    files = {
        "pid": "7",
        "bin/ss": "#!/bin/sh\necho tcp LISTEN 0 9 192.0.2.9:2380 any pid=7,",
        "bin/ip": "#!/bin/sh\necho 2: eth0 inet 192.0.2.1/24 dynamic; echo 2: eth0 inet 192.0.2.9/24",
        "options": "URL=https://192.0.2.9:2380",
    }
    assert not obstacles(tmp_path, files | etcd())
    (text,) = obstacles(tmp_path, files | etcd(service_lines=f"EnvironmentFile={tmp_path}/options"))
    assert text.startswith("etcd.service needs 192.0.2.9.")


def test_mount_that_was_removed_since_the_last_reload_does_not_count(tmp_path: Path) -> None:
    link = tmp_path / "run/systemd/generator/local-fs.target.requires/old.mount"
    link.parent.mkdir(parents=True)
    link.symlink_to("../old.mount")
    unit = "# Automatically generated by systemd-fstab-generator\n[Mount]\nWhat=/dev/absent\nWhere=/old\n"
    assert not obstacles(tmp_path, {"run/systemd/generator/old.mount": unit})


@pytest.mark.parametrize("script", ["exit 127", "echo another format"])
def test_unreadable_units_are_unknown(tmp_path: Path, script: str) -> None:
    found = effects(tmp_path, {"bin/systemd-analyze": f"#!/bin/sh\n{script}"})
    assert {effect.harm for effect in found} == {Harm.UNKNOWN}


@pytest.mark.parametrize(
    ("unit", "files", "fault"),
    [
        ("a:b.service", {"a:b.service": UNIT + SERVICE}, ""),
        ("up@eth0:1.service", {"up@.service": UNIT + SERVICE}, ""),
        ("x:y.mount", {}, ""),
        ("a:b.service", {}, "Unit a:b.service not found"),
        ("a:b.service", {"a:b.service": ""}, "Unit a:b.service is masked"),
        (
            "up@eth0:1.service",
            {"up@.service": UNIT + SERVICE, "up@.service.d/disk.conf": "[Unit]\nRequires=dev-absent.device"},
            "needs up@eth0:1.service, which needs /dev/absent",
        ),
    ],
)
def test_unit_name_with_colon(tmp_path: Path, unit: str, files: dict[str, str], fault: str) -> None:
    units = {f"etc/systemd/system/{name}": text for name, text in files.items()}
    found = obstacles(tmp_path, etcd(f"Requires={unit}") | units | {"etc/fstab": "/dev/null /x:y ext4 noauto\n"})
    assert [fault in text for text in found] == ([True] if fault else [])


@pytest.mark.skipif(not shutil.which("cryptsetup"), reason="reads a real LUKS header")
@pytest.mark.parametrize("entry", ["{header} none luks", "/dev/null none luks,header={header},discard"])
@pytest.mark.parametrize(("token", "prompts"), [("clevis", False), ("systemd-tpm2", False), ("systemd-recovery", True)])
def test_token_unlocks_the_device(tmp_path: Path, entry: str, token: str, prompts: bool) -> None:
    header = tmp_path / "header"
    header.write_bytes(bytes(2 << 20))
    cryptsetup = [str(shutil.which("cryptsetup")), "--batch-mode", "--disable-locks", "--disable-external-tokens"]
    cheap = ("--pbkdf=pbkdf2", "--pbkdf-force-iterations=1000", "--luks2-keyslots-size=512k")
    subprocess.run([*cryptsetup, "luksFormat", *cheap, header, "-"], input=b"sample", check=True)
    document = json.dumps({"type": token, "keyslots": ["0"]})
    subprocess.run([*cryptsetup, "token", "import", header], input=document, text=True, check=True)
    files = {
        "etc/crypttab": f"vault {entry.format(header=header)}\n",
        "bin/cryptsetup": f'#!/bin/sh\nexec {shlex.join(cryptsetup)} "$@"',
    }
    assert bool(obstacles(tmp_path, files)) is prompts


def test_keyscript_unlocks_the_root_file_system(tmp_path: Path) -> None:
    files = {"etc/crypttab": "vault /dev/null none keyscript=/bin/key\n", "bin/lsblk": "#!/bin/sh\necho crypt vault"}
    assert not obstacles(tmp_path, files)
