"""What happens to the cluster. The campaign handles the hardware, and follows the manual for the rest."""

from collections.abc import Callable, Collection, Sequence
from pathlib import PurePosixPath
from random import Random

from tests.faults.life.features import hand_over_profile
from tests.faults.life.office import REPLICAS, WAIT_SECONDS, Member, Office
from tests.lab.paths import LabError
from tests.lab.power import switch_on
from tests.lab.procs import wait_until
from tests.lab.services.shares import VOLUME

# An event that takes something away needs an earlier one that has added it.
PREREQUISITES = {"shrink": "grow", "remove": "add"}


def add_node(office: Office, random: Random) -> None:
    office.run_setup(office.add_machine("worker"))


def grow_volume(office: Office, random: Random) -> None:
    bricks = " ".join(_prepare_new_disk(office, member) for member in random.sample(office.members, REPLICAS))
    office.change(f"gluster volume add-brick {VOLUME} {bricks} --rebalance")


def shrink_volume(office: Office, random: Random) -> None:
    bricks = " ".join(brick.name for brick in random.choice(office.brick_sets()))
    office.change(f"gluster volume remove-brick {VOLUME} {bricks}")


def replace_disk(office: Office, random: Random) -> None:
    lab = office.lab
    brick = random.choice(random.choice(office.brick_sets()))
    machine = brick.member.machine
    device, mount_point = lab.exec(machine, "findmnt", "-no", "SOURCE,TARGET", "--target", brick.path).stdout.split()
    _delete_snapshots(office)
    lab.exec(machine, "xfs_io", "-x", "-c", "shutdown", mount_point)
    office.change(f"gluster volume failed-disk {VOLUME} --brick={brick.name} --unmount")
    lab.swap_disk(machine, device)
    node = brick.member.name
    office.change(f"node disk prepare {node} {device} --replace --mount-point={mount_point} --confirm={node}")
    office.change(f"gluster volume failed-disk {VOLUME} --brick={brick.name}")


def rebuild_node(office: Office, random: Random) -> None:
    member = random.choice(office.members)
    office.lab.reinstall(member.machine)
    office.prepare_system(member.machine)
    wait_until_missed(office, member)
    office.change(f"node rebuild {member.name} {office.first_login(member)}")


def replace_node(office: Office, random: Random) -> None:
    lab = office.lab
    old = random.choice(office.members)
    bricks = [brick for brick_set in office.brick_sets() for brick in brick_set if brick.member == old]
    _delete_snapshots(office)
    lab.poweroff(old.machine)
    office.members.remove(old)
    wait_until_missed(office, old)
    new = office.add_machine(old.role)
    disks = " ".join(f"--disk={lab.add_disk(new.machine)}" for _brick in bricks)
    host = lab.address(new.machine)
    office.change(f"node replace {old.name} {new.name} --host={host} {disks} {office.first_login(new)}")


def rename_node(office: Office, random: Random) -> None:
    member = random.choice(office.members)
    name = f"store{len(office.state.past_events)}"
    office.change(f"node rename {member.name} {name}")
    member.name = name


def change_address(office: Office, random: Random) -> None:
    member = random.choice(office.members)
    address = f"10.77.0.{50 + len(office.state.past_events)}"
    office.lab.change_address(member.machine, address)
    office.change(f"node change-address {member.name}={address}")


def remove_node(office: Office, random: Random) -> None:
    leaving = random.choice(office.members)
    destinations = []
    for brick_set in office.brick_sets():
        holders = [brick.member for brick in brick_set]
        if leaving in holders:
            heir = next(member for member in office.members if member not in holders)
            destinations.append(f"--to={_prepare_new_disk(office, heir)}")
    if leaving.role == "manager":
        successor = next(member for member in office.members if member.role == "worker")
        office.change(f"node promote {successor.name}")
        successor.role = "manager"
    _delete_snapshots(office)
    office.change(f"node remove {leaving.name} {' '.join(destinations)} --confirm={leaving.name}")
    office.members.remove(leaving)
    office.lab.poweroff(leaving.machine)


def replace_credentials(office: Office, random: Random) -> None:
    office.change("cluster replace-credentials")
    hand_over_profile(office)


def maintain_node(office: Office, random: Random) -> None:
    office.change(f"node maintain {random.choice(office.members).name} --reboot")


def shut_down(office: Office, random: Random) -> None:
    office.change("cluster shutdown")
    wait_for(lambda: not any(node.on for node in office.lab.status()), "all nodes are off")
    _start(office, random)


def cut_power(office: Office, random: Random) -> None:
    for machine in office.machines:
        office.lab.unplug(machine)  # Otherwise the last nodes would see the first ones close their connections.
    for machine in office.machines:
        office.lab.poweroff(machine)
        office.lab.plug(machine)
    _start(office, random)


Event = Callable[[Office, Random], None]
EVENTS: dict[str, Event] = {
    "add": add_node,
    "grow": grow_volume,
    "shrink": shrink_volume,
    "replace-disk": replace_disk,
    "rebuild": rebuild_node,
    "replace": replace_node,
    "rename": rename_node,
    "change-address": change_address,
    "remove": remove_node,
    "replace-credentials": replace_credentials,
    "maintain": maintain_node,
    "shut-down": shut_down,
    "cut-power": cut_power,
}


def is_possible(event: str, past_events: Sequence[str]) -> bool:
    return event not in PREREQUISITES or past_events.count(PREREQUISITES[event]) > past_events.count(event)


def draw_events(seed: int, count: int, events: Collection[str] = EVENTS) -> list[str]:
    """Return events in random order. None is repeated before all have happened."""
    random = Random(seed)
    drawn: list[str] = []
    for position in range(count):
        due = [event for event in events if drawn.count(event) == position // len(events)]
        drawn.append(random.choice([event for event in due if is_possible(event, drawn)]))
    return drawn


def _start(office: Office, random: Random) -> None:
    switch_on(office.lab, *random.sample(office.machines, len(office.machines)))
    office.change("cluster start")


def _prepare_new_disk(office: Office, member: Member) -> str:
    """Plug in a disk, and return the name of a brick on it."""
    device = office.lab.add_disk(member.machine)
    mount_point = f"/bricks/{PurePosixPath(device).name}-{len(office.state.past_events)}"
    office.change(f"node disk prepare {member.name} {device} --mount-point={mount_point}")
    return f"{member.name}:{mount_point}/{VOLUME}"


def _delete_snapshots(office: Office) -> None:
    """A snapshot cannot outlive one of its disks."""
    office.change(f"gluster snapshot delete volume {VOLUME} --confirm={VOLUME} --ensure")


def wait_until_missed(office: Office, lost: Member) -> None:
    others = [machine for machine in office.machines if machine != lost.machine]
    query = "timeout 20 ctdb status" if office.storage.is_failover else "gluster pool list"

    def is_missed() -> bool:
        return all("disconnected" in office.lab.sh(machine, query, check=False).stdout.lower() for machine in others)

    wait_for(is_missed, f"the other nodes miss {lost.name}")


def wait_for(condition: Callable[[], bool], description: str) -> None:
    if not wait_until(condition, WAIT_SECONDS, pause=3):
        raise LabError(f"waited in vain until {description}")
