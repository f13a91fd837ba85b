"""The service-independent part of the reboot check, with the real systemd, dpkg, ldd and sshd."""

import pytest

from nasclustergui.cluster.reboot.next_start import check_next_start
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1}

UNITS = "/etc/systemd/system"
DROP_INS = f"{UNITS}/glusterd.service.d"


def obstacles(session: Session) -> str:
    effects = check_next_start(session.nodes["node2"], ["glusterd.service", "etcd.service"], Job("check"))
    return "\n".join(f"{effect.title}: {effect.text}" for effect in effects)


def drop_in(*lines: str, prepare: str = "true") -> tuple[str, str]:
    """Return the commands that add a drop-in to glusterd without a reload, and that remove it."""
    text = "\n".join(lines)
    return f"{prepare}; mkdir -p {DROP_INS}; echo '{text}' > {DROP_INS}/zz.conf", f"rm {DROP_INS}/zz.conf"


def helper_program(source: str) -> tuple[str, str]:
    return drop_in("[Service]", "ExecStartPre=/opt/helper", prepare=f"{source} > /opt/helper; chmod +x /opt/helper")


def appended(path: str, text: str) -> tuple[str, str]:
    return f"cp -p {path} /root/kept; echo '{text}' >> {path}", f"cp -p /root/kept {path}"


def indirect_unit(*lines: str) -> tuple[str, str]:
    """Make glusterd need a target, which needs a service with these lines."""
    text = "\n".join(lines)
    prepare = f"echo '[Unit]\nBindsTo=far.service' > {UNITS}/near.target; echo '{text}' > {UNITS}/far.service"
    return drop_in("[Unit]", "Requires=near.target", prepare=prepare)


FAULTS = {
    "needs near.target, which needs far.service. The program /gone": indirect_unit("[Service]", "ExecStart=/gone"),
    "far.service, which needs /dev/gone": indirect_unit(
        "[Unit]", "Requires=dev-gone.device", "[Service]", "ExecStart=/bin/true"
    ),
    "needs b.mount, which needs a.mount, which needs /dev/gone": appended(
        "/etc/fstab", "/dev/gone /a xfs nofail\n/a/b /b none bind"
    ),
    "ask for its passphrase": ("echo 'vault /dev/null none luks' > /etc/crypttab", "rm /etc/crypttab"),
    "no access to /opt/private": drop_in(
        "[Service]", "User=nobody", "WorkingDirectory=/opt/private", prepare="mkdir -m 700 /opt/private"
    ),
    "program python1 is missing": helper_program("echo '#!/usr/bin/env python1'"),
    "nothing starts that unit": drop_in(
        "[Unit]", "Requisite=idle.service", prepare=f"echo '[Service]\nExecStart=/bin/true' > {UNITS}/idle.service"
    ),
    "gone.service not found": drop_in("[Unit]", "Requires=gone.service"),
    "off.service is masked": drop_in("[Unit]", "Requires=off.service", prepare=f"ln -s /dev/null {UNITS}/off.service"),
    "bad unit file setting": drop_in("[Service]", "ExecStart=/bin/true"),
    "ConditionPathExists=/gone failed": drop_in("[Unit]", "ConditionPathExists=/gone"),
    "sshd_not_to_be_run failed": ("touch /etc/ssh/sshd_not_to_be_run", "rm /etc/ssh/sshd_not_to_be_run"),
    "ordering cycle": drop_in("[Unit]", "After=etcd.service", "Before=etcd.service"),
    "program /gone is missing": drop_in("[Service]", "ExecStart=", "ExecStart=/gone"),
    "program /bin/python1 is missing": helper_program("echo '#!/bin/python1 -u'"),
    "libc.so.0 => not found": helper_program("sed s/libc.so.6/libc.so.0/ /bin/true"),
    "user gone does not": drop_in("[Service]", "User=gone"),
    "group gone does not": drop_in("[Service]", "SupplementaryGroups=root gone"),
    "group 4711 does not": drop_in("[Service]", "Group=4711"),
    "working directory /gone": drop_in("[Service]", "WorkingDirectory=/gone"),
    "environment file /gone": drop_in("[Service]", "EnvironmentFile=/gone"),
    "Bad configuration option": appended("/etc/ssh/sshd_config", "Misspelled yes"),
    "sshd_config: AllowGroups": appended("/etc/ssh/sshd_config", "AllowGroups operators"),
    "sshd_config: PubkeyAuthentication": appended("/etc/ssh/sshd_config", "Match User root\nPubkeyAuthentication no"),
    "/var/log on node2 has no space": (
        "mount --bind /bricks/d1 /var/log; fallocate -l $(($(stat -fc '%a * %S' /var/log) - 4000000)) /var/log/big",
        "rm /var/log/big; umount -l /var/log",
    ),
    "its state is “disabled”": ("systemctl disable ssh", "systemctl enable ssh"),
    "not finished with lab-half": appended(
        "/var/lib/dpkg/status", "\nPackage: lab-half\nStatus: install ok half-configured\nVersion: 1\nArchitecture: all"
    ),
}


def test_untidy_unit_is_no_obstacle(cluster: Lab, session: Session) -> None:
    assert obstacles(session) == ""
    edit, undo = drop_in(
        "[Unit]",
        "Wants=gone.service",
        "Requires=bricks-d1.mount",
        "ConditionPathExists=|/gone",
        "ConditionPathExists=|/etc",
        "[Service]",
        "Misspelled=yes",
        "ExecStartPre=-/gone",
        "ExecStartPre=+true",
        "ExecReload=/gone",
        "EnvironmentFile=-/gone",
        "StateDirectory=created",
        "WorkingDirectory=/var/lib/created",
        "Group=0",
    )
    cluster.sh(2, edit)
    try:
        assert obstacles(session) == ""
        cluster.sh(2, "systemctl daemon-reload && systemctl restart glusterd")
        assert obstacles(session) == ""
    finally:
        cluster.sh(2, f"{undo}; systemctl daemon-reload; systemctl start glusterd")


def test_condition_that_the_start_itself_reverses_is_no_obstacle(cluster: Lab, session: Session) -> None:
    edit, undo = drop_in("[Unit]", "ConditionPathIsMountPoint=!/bricks/d1")
    cluster.sh(2, edit)
    try:
        assert obstacles(session) == ""
    finally:
        cluster.sh(2, undo)


@pytest.mark.parametrize("reason", FAULTS)
def test_obstacle_is_named(cluster: Lab, session: Session, reason: str) -> None:
    session.nodes.connect_all()
    damage, repair = FAULTS[reason]
    cluster.sh(2, damage)
    try:
        assert reason in obstacles(session)
    finally:
        cluster.sh(2, repair)


@pytest.mark.parametrize("options", [("--reboot",), ()])
def test_maintenance_notices_that_its_work_broke_the_next_start(cluster: Lab, options: tuple[str, ...]) -> None:
    damage, repair = FAULTS["user gone does not"]
    process = cluster.sh(2, "pidof glusterd").stdout
    words = ("--cluster", str(cluster.profile_path), "node", "maintain", "node2", "--run", damage, "--yes")
    try:
        result = cluster.hub(*PROGRAM, *words, *options, check=False, timeout=300)
        assert "The user gone does not exist." in " ".join((result.stdout + result.stderr).split())
        assert bool(result.returncode) == bool(options)
        assert cluster.sh(2, "pidof glusterd").stdout == process
    finally:
        cluster.sh(2, repair)
