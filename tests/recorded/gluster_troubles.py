"""GlusterFS pools with one liveness or setup problem each; see `troubles`."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.model import PartlyConnectedClient
from tests.recorded.pools import peer, state, volume, with_bricks

DATA = volume()
TROUBLES = {
    "a brick hangs": state(with_bricks(DATA, {"online": False, "hung": True})),
    "a client has lost a brick": state(
        replace(DATA, partly_connected_clients=(PartlyConnectedClient("office", "/mnt/data", (DATA.bricks[0].name,)),))
    ),
    "nothing heals the backlog": state(
        with_bricks(replace(DATA, options={"cluster.self-heal-daemon": "off"}), {"heal_pending": 3})
    ),
    "each node is in a pool of its own": state(peers=[peer(1)], standalone_nodes=("node1", "node2", "node3")),
}
