"""What the package scripts predict and repair, with the real apt, dpkg and invoke-rc.d of Debian 13."""

import pytest

from nasclustergui.cluster.reboot.checks import run_live_checks
from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect
from nasclustergui.core.errors import CommandFailed, InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.packages import apt_script_command, install_step, require_available_packages
from nasclustergui.machines.upgrades import download_command, read_pending_updates
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.package_updates import PackageSource
from tests.lab.test_packages import changed, held_lock, install

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "bare": True}
APT_CONFIG = "/etc/apt/apt.conf.d/99test"
DISABLED_SERVICE = r"""
printf '[Service]\nExecStart=sleep 600\n[Install]\nWantedBy=multi-user.target\n' > /etc/systemd/system/lab-off.service
install /bin/true /etc/init.d/lab-off
"""


@pytest.fixture
def source(cluster: Lab) -> PackageSource:
    cluster.exec(1, "rm", "-f", APT_CONFIG)
    return PackageSource(cluster, 1)


def check(session: Session, *packages: str) -> None:
    plan = Plan("Install", session.profile.name, (install_step("node1", packages),))
    require_available_packages(session.nodes, plan, Job("check"))


def download(session: Session) -> None:
    session.nodes_manager.run("node1", download_command(), Job("download"))


def test_check_changes_nothing(cluster: Lab, session: Session, source: PackageSource) -> None:
    source.publish("lab-tool", 1)
    source.publish("lab-stuck", 1, "Depends: lab-missing")
    cluster.exec(1, "tee", APT_CONFIG, text='APT::Update::Post-Invoke-Success { "touch /var/lib/apt/stamp"; };')
    list_files = "find /var/lib/apt /var/cache/apt /var/tmp -type f"
    before = cluster.sh(1, list_files).stdout
    check(session, "lab-tool", "docker-cli")
    with pytest.raises(CommandFailed, match="lab-missing is not available"):
        check(session, "lab-tool", "lab-missing")
    with pytest.raises(CommandFailed, match="need others"):
        check(session, "lab-stuck")
    assert cluster.sh(1, list_files).stdout == before


def test_without_the_source_only_cached_packages_count(cluster: Lab, session: Session, source: PackageSource) -> None:
    source.publish("lab-cached", 1)
    source.publish("lab-listed", 1)
    cluster.sh(1, "apt-get update && apt-get install -dy lab-cached && rm -r /srv/packages")
    check(session, "lab-cached")
    with pytest.raises(CommandFailed):
        check(session, "lab-listed")


def test_interrupted_installation_is_no_obstacle(cluster: Lab, session: Session, source: PackageSource) -> None:
    source.publish("lab-library", 1)
    source.publish("lab-unpacked", 1, "Depends: lab-library")
    source.publish("lab-tool", 1)
    cluster.sh(1, "dpkg --unpack /srv/packages/lab-unpacked_1.deb")
    check(session, "lab-tool")
    install(session, "lab-tool")


def test_dry_run_is_refused_without_apt(cluster: Lab, session: Session) -> None:
    plan = Plan("Download", session.profile.name, (Step("Download", "node1", download_command(), driver="nodes"),))
    with (
        changed(cluster, "mv /usr/bin/apt-get /root", "mv /root/apt-get /usr/bin"),
        pytest.raises(InvalidInput, match="no apt on node1"),
    ):
        session.executor.dry_run(plan, Job("dry run"))


def test_disabled_service_stays_stopped(cluster: Lab, session: Session, source: PackageSource) -> None:
    cluster.sh(1, DISABLED_SERVICE)
    source.publish("lab-tool", 1, postinst="invoke-rc.d lab-off start && invoke-rc.d --quiet lab-off restart")
    install(session, "lab-tool")
    assert cluster.sh(1, "systemctl is-active lab-off", check=False).stdout == "inactive\n"


def test_pending_triggers_are_processed(cluster: Lab, session: Session, source: PackageSource) -> None:
    source.publish("lab-tool", 1, postinst="dpkg-trigger --no-await ldconfig")
    cluster.sh(1, "dpkg --no-triggers -i /srv/packages/lab-tool_1.deb && apt-get -y upgrade")
    assert read_pending_updates(session.nodes["node1"], Job("read")) == {"libc-bin": "unconfigured"}
    download(session)
    assert not read_pending_updates(session.nodes["node1"], Job("read"))


def test_debug_symbols_need_no_room_in_boot(cluster: Lab, session: Session, source: PackageSource) -> None:
    source.add_outdated("linux-image-99.0.0-lab-dbg")
    with changed(cluster, "mount -t tmpfs -o size=8m boot /boot; fallocate -l 6M /boot/initrd.img-1", "umount /boot"):
        download(session)


def test_lock_message_of_dpkg_is_recognized(cluster: Lab, session: Session) -> None:
    cluster.exec(1, "tee", APT_CONFIG, text='DPkg::Lock::Timeout "0";')
    command = apt_script_command("when_unlocked dpkg --configure -a; true")
    with held_lock(cluster, "/var/lib/dpkg/lock-frontend"), pytest.raises(CommandFailed, match=r"by process \d+"):
        session.nodes_manager.run("node1", command, Job("configure"))


def test_reboot_waits_for_the_package_manager(cluster: Lab, session: Session) -> None:
    state = session.read_all_with_details(Job("read"))

    def answers() -> list[RebootAnswer]:
        reasons = run_live_checks(session, state, ["node1"], Job("check")).reasons
        return [answer_for_effect(reason.effect) for reason in reasons if "package manager" in reason.effect.title]

    with held_lock(cluster, "/var/lib/dpkg/lock-frontend"):
        assert answers() == [RebootAnswer.WAIT]
    assert answers() == []
