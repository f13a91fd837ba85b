"""What a failover volume promises, and what to expect of it on these machines."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.osd_memory import lacks_memory, memory_advice, memory_shortage_text
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.holders.facts import HolderFacts, PoolFacts

_SLOW_LINK_MEGABITS = 1000


def durability_consequence() -> Consequence:
    text = _(
        "Closed files, renames and deletions then survive a crash of the node, but creating small files is slower. "
        "A share for scratch data can have fast writes instead."
    )
    return Consequence(Severity.INFO, _("Each change is flushed to Ceph before it is confirmed"), text)


def backup_consequence() -> Consequence:
    text = _("Unlike bricks, Ceph's disks hold no readable files. The status warns until a backup job has saved it.")
    return Consequence(Severity.WARN, _("A failover volume needs a backup"), text)


def address_consequence(address: str, siblings: Sequence[str] = ()) -> Consequence:
    title = _("The volume's shares are served at {address}").format(address=address)
    text = _("It moves together with {volumes}.").format(volumes=summarize_names(siblings)) if siblings else ""
    return Consequence(Severity.INFO, title, text)


def expectation_consequences(pool: PoolFacts, nodes: Mapping[str, HolderFacts]) -> Iterator[Consequence]:
    for name, node in nodes.items():
        count = sum(disk.host == name for disk in pool.disks)
        if lacks_memory(node.memory, count):
            text = join_sentences(memory_shortage_text(name, node.memory, count), memory_advice())
            yield Consequence(Severity.WARN, _("{node} has too little memory").format(node=name), text)
    if any(disk.is_rotational for disk in pool.disks):
        text = _("Flushed writes can be slower than on GlusterFS, and a failover takes about 40 seconds.")
        yield Consequence(Severity.WARN, _("Ceph uses hard disks"), text)
    if slow := [name for name, node in nodes.items() if 0 < node.link_megabits <= _SLOW_LINK_MEGABITS]:
        title = _("The network of {nodes} has 1 Gbit/s or less").format(nodes=summarize_names(slow))
        yield Consequence(Severity.INFO, title, _("Each write crosses it about three times. Ceph advises 10 Gbit/s."))
    yield Consequence(Severity.INFO, _("Reading small files and listing large folders is fast"))


def timeouts_consequence() -> Consequence:
    text = _(
        "If the disks prove fast, Ceph gives up a silent OSD after 7 seconds instead of 20, for all pools. "
        "That shortens a failover. Timeouts that you have set are kept."
    )
    return Consequence(Severity.INFO, _("Ceph's timeouts may be shortened"), text)
