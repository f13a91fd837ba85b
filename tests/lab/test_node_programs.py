"""Listing, updating and removing node programs, with real files and systemd."""

import pytest

from nasclustergui.cluster.programs.drift import program_drifts
from nasclustergui.cluster.programs.plans import plan_update_programs
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.programs.catalog import REPLICA_VERIFICATION
from nasclustergui.machines.programs.model import ProgramInventory
from nasclustergui.machines.programs.read import read_inventory
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.replicas.program import install_steps
from nasclustergui.subsystems.share.samba.bin_cleaner import cleaner_steps
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "gluster": False}


def test_life_of_a_program(cluster: Lab, session: Session) -> None:
    name = session.profile.name

    def run(plan: Plan) -> None:
        session.executor.run(plan, Job(plan.title), typed_confirmation=name)

    def read() -> ProgramInventory:
        return read_inventory(session.nodes, ["node1"], Job("read"))

    def statuses() -> dict[str, str]:
        return {installed.program.name: installed.status for installed in read().installed}

    install = Plan("Install", name, (*install_steps("node1"), *cleaner_steps(["node1"])))
    run(install)
    assert statuses() == {"verify": "current", "recycle": "current"}

    main_file = REPLICA_VERIFICATION.main_file
    cluster.sh(1, f"echo '# edited' | tee -a {main_file} /etc/systemd/system/nascluster-verify-agent.socket")
    assert [drift.key for drift in program_drifts(session.nodes["node1"], Job("drift"))] == [
        "nodes/program/node1/verify"
    ]
    update = plan_update_programs(read(), None, name)
    assert update.steps[-1].title == "Restart nascluster-verify-agent.socket"
    run(update)
    assert statuses()["verify"] == "current"

    cluster.sh(1, f"sed -i '1a # nascluster-verify 999' {main_file}")
    with pytest.raises(InvalidInput, match="has version 999"):
        run(update)
    run(install)  # It leaves the program alone.
    assert statuses()["verify"] == "newer"

    cluster.sh(1, f"sed -i 2d {main_file}")
    CommandLine(cluster)("node program uninstall node1 verify --yes")
    assert statuses() == {"recycle": "current"}
    assert not cluster.sh(1, "systemctl list-units --no-legend --state=active 'nascluster-verify*'").stdout
