"""Upgrades and installations with the real apt, dpkg and systemd.

The nodes share the host's kernel, so a new kernel is a dummy file, and a wrapper of `uname` stands in for booting it.
Proxmox VE is only a program named `pveversion`, and a distribution with dnf is a node whose apt-get was moved away.
"""

import json
import platform
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.details import parse, scripts
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.commands import install_command
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER
from tests.lab.cluster import Lab
from tests.lab.package_updates import PackageSource
from tests.lab.rolling_maintenance import maintain
from tests.lab.test_packages import changed, install

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 1}
NEW_KERNEL = f"9{platform.release()}"
KERNEL_PACKAGE = "linux-image-99.0.0-lab"
UNAME = f'#!/bin/sh\nif [ "$1" = -r ]; then echo {NEW_KERNEL}; else exec /usr/bin/uname "$@"; fi\n'
POLICY = "/usr/sbin/policy-rc.d"


@pytest.fixture
def source(cluster: Lab) -> PackageSource:
    cluster.sh(1, "rm -f /boot/vmlinuz-* /usr/local/bin/uname /usr/local/bin/pveversion")
    return PackageSource(cluster, 1)


def publish_kernel(source: PackageSource) -> None:
    source.publish(KERNEL_PACKAGE, 1, postinst=f"echo kernel > /boot/vmlinuz-{NEW_KERNEL}")
    source.add_outdated("linux-image-lab", f"Depends: {KERNEL_PACKAGE}")


def upgrade(lab: Lab, *words: str, status: Exit = Exit.OK) -> dict[str, Any]:
    done = maintain(lab, "node1", "--upgrade", "--json", *words, check=False)
    data = json.loads(done.stdout)
    assert done.returncode == status, (data.get("error"), data.get("details"))
    return data


def error_before_drain(lab: Lab) -> str:
    data = upgrade(lab, status=Exit.FAILED)
    assert {step["state"] for step in data["steps"][1:]} == {"not run"}
    return data["error"]


def test_installs_the_listed_updates_and_names_the_rest(cluster: Lab, session: Session, source: PackageSource) -> None:
    publish_kernel(source)
    source.add_outdated("lab-held")
    source.add_outdated("lab-plain")
    source.add_outdated("lab-phased", "Phased-Update-Percentage: 0")
    source.add_outdated("lab-stuck", "Depends: lab-missing")
    source.publish("lab-obsolete", 1)
    source.add_outdated("lab-successor", "Conflicts: lab-obsolete", "Replaces: lab-obsolete", "Priority: required")
    cluster.sh(1, "dpkg -i /srv/packages/lab-obsolete_1.deb && apt-mark hold lab-held && apt-get update", timeout=120)
    listed = parse.parse_updates("node1", session.nodes["node1"].run(scripts.UPDATES)).updates
    assert {update.package for update in listed} == {KERNEL_PACKAGE, "linux-image-lab", "lab-plain"}

    result = upgrade(cluster)["result"]
    assert all(source.installed_version(update.package) == update.available_version for update in listed)
    assert result["pending_kernels"] == {"node1": NEW_KERNEL}
    assert result["pending_updates"]["node1"] == {
        "lab-held": "held",
        "lab-phased": "phased",
        "lab-stuck": "kept-back",
        "lab-successor": "needs-removal",
    }


@pytest.mark.parametrize("has_own_policy", [False, True])
def test_installation_restarts_no_service(
    cluster: Lab, session: Session, source: PackageSource, has_own_policy: bool
) -> None:
    own_policy = "#!/bin/sh\nexit 101\n" if has_own_policy else ""
    if has_own_policy:
        cluster.exec(1, "install", "/dev/stdin", POLICY, text=own_policy)
    restarts = "deb-systemd-invoke try-restart glusterd.service; invoke-rc.d etcd stop; invoke-rc.d etcd start"
    source.add_outdated("lab-library", postinst=f"{restarts}; echo $NEEDRESTART_SUSPEND > /run/suspended")
    unit = f"lab-new-{has_own_policy}"
    source.publish(
        "lab-tool",
        1,
        "Depends: lab-library (>= 2)",
        postinst=f"systemd-run -u {unit} sleep 600; deb-systemd-invoke stop {unit}",
    )
    read_pids = "systemctl show -p MainPID glusterd etcd"
    before = cluster.sh(1, read_pids).stdout

    install(session, "lab-tool")
    assert source.installed_version("lab-library") == "2"
    assert cluster.sh(1, read_pids).stdout == before
    assert cluster.sh(1, "cat /run/suspended").stdout == "1\n"
    assert cluster.sh(1, f"cat {POLICY}*", check=False).stdout == own_policy
    is_running = cluster.exec(1, "systemctl", "is-active", unit, check=False).returncode == 0
    assert is_running == has_own_policy, "only the administrator's policy applies to a new unit"


def test_plans_that_need_apt_change_nothing_without_it(cluster: Lab, session: Session) -> None:
    steps = (
        Step("Change", "node2", Command(("touch", "/run/changed")), driver="nodes"),
        Step("Install", "node1", install_command([PROMETHEUS_SERVER]), driver="nodes"),
    )
    with changed(cluster, "mv /usr/bin/apt-get /root", "mv /root/apt-get /usr/bin"):
        assert "no apt on node1" in upgrade(cluster, status=Exit.INVALID)["error"]
        for run in (session.executor.dry_run, session.executor.run):
            with pytest.raises(InvalidInput, match="no apt on node1"):
                run(Plan("Set up", session.profile.name, steps), Job("set up"))
    cluster.sh(2, "test ! -e /run/changed")


@pytest.mark.long
def test_unreachable_mirror(cluster: Lab, source: PackageSource) -> None:
    cluster.sh(1, "echo 'deb [trusted=yes] http://127.0.0.1:9/ ./' >> /etc/apt/sources.list")
    assert "mirror 127.0.0.1:9" in error_before_drain(cluster)


@pytest.mark.long
def test_full_boot_partition(cluster: Lab, source: PackageSource) -> None:
    publish_kernel(source)
    with changed(cluster, "mount -t tmpfs -o size=8m boot /boot; fallocate -l 6M /boot/initrd.img-1", "umount /boot"):
        assert "6 MiB in /boot, but only 2 MiB" in error_before_drain(cluster)


@pytest.mark.long
def test_full_upgrade_of_proxmox_removes_nothing(cluster: Lab, source: PackageSource) -> None:
    source.add_outdated("lab-old")
    source.add_outdated("lab-new", "Conflicts: lab-old", "Replaces: lab-old", "Priority: required")
    cluster.sh(1, "ln -s /bin/true /usr/local/bin/pveversion")
    assert "would remove packages: lab-old." in error_before_drain(cluster)


@pytest.mark.long
def test_half_configured_package(cluster: Lab, source: PackageSource) -> None:
    source.add_outdated("lab-broken", postinst="test -e /run/repaired")
    cluster.sh(1, "! dpkg -i /srv/packages/lab-broken_2.deb")
    assert "lab-broken could not be set up" in error_before_drain(cluster)
    cluster.sh(1, "touch /run/repaired")
    assert "result" not in upgrade(cluster)


@pytest.mark.long
def test_reboot_into_the_old_kernel_is_not_done(cluster: Lab, source: PackageSource) -> None:
    publish_kernel(source)
    assert f"although {NEW_KERNEL} is installed" in upgrade(cluster, "--reboot", status=Exit.NOT_IN_EFFECT)["error"]
    assert maintain(cluster, check=False).returncode == Exit.NOT_IN_EFFECT
    cluster.exec(1, "install", "/dev/stdin", "/usr/local/bin/uname", text=UNAME)
    source.add_outdated("lab-missed")
    assert "lab-missed (ready to install)" in maintain(cluster, check=False).stderr
    cluster.sh(1, "dpkg -i /srv/packages/lab-missed_2.deb")
    maintain(cluster)


@pytest.mark.long
def test_daemon_that_was_not_restarted_is_named(cluster: Lab, source: PackageSource) -> None:
    replace_program = "cp /usr/bin/etcd /usr/bin/etcd.new && mv /usr/bin/etcd.new /usr/bin/etcd"
    cluster.sh(1, f"{replace_program} && systemctl restart etcd", timeout=120)  # Moves it to the node's own layer.
    source.add_outdated("lab-server", postinst=replace_program)
    try:
        assert upgrade(cluster)["result"]["pending_restarts"] == {"node1": ["etcd"]}
    finally:
        cluster.sh(1, "systemctl restart etcd", timeout=120)
