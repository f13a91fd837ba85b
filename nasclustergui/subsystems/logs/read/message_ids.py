"""Explanations of GlusterFS message IDs. The numbers come from its `*-messages.h` files and are never reused."""

from typing import NamedTuple

from nasclustergui.core.i18n import _


class MessageExplanation(NamedTuple):
    """What a message means and what to do about it. `advice` is "" if no action is needed."""

    meaning: str
    advice: str = ""


def explain_message_id(message_id: str) -> MessageExplanation | None:
    """Return the explanation of a message ID, or None if there is none."""
    check_brick = _("Check on the GlusterFS page whether the brick is online. Its own log shows why it exited.")
    restore_quorum = _("Bring the missing nodes back online, or repair the network between the nodes.")
    check_peers = _("Check the peers on the GlusterFS page. A rejected peer can be repaired there.")
    add_space = _("Delete files, or add bricks and rebalance.")
    table = {
        106001: MessageExplanation(_("Server quorum is not met, so glusterd rejected the change."), restore_quorum),
        106002: MessageExplanation(
            _("Server quorum is lost. glusterd stops its bricks to keep the replicas from diverging."), restore_quorum
        ),
        106003: MessageExplanation(_("Server quorum is restored. glusterd starts its bricks.")),
        106004: MessageExplanation(
            _("A peer disconnected. Its glusterd was restarted, or the node is powered off or unreachable."),
            restore_quorum,
        ),
        106005: MessageExplanation(_("glusterd lost its connection to a local brick process."), check_brick),
        106010: MessageExplanation(_("The volume configuration differs between this node and a peer."), check_peers),
        106118: MessageExplanation(
            _("This change was rejected because another one was in progress."), _("Try again shortly.")
        ),
        108001: MessageExplanation(
            _("Client quorum is lost. This client reaches too few replicas to write to their files."), check_brick
        ),
        108002: MessageExplanation(_("Client quorum is restored. This client can write again.")),
        108006: MessageExplanation(
            _("This client cannot reach any replica, so the files of this replica set are inaccessible to it."),
            check_brick,
        ),
        108008: MessageExplanation(
            _("Split-brain: the replicas of a file differ, and it is unknown which is correct."),
            _("Compare them in the volume's Split-brain tab on the GlusterFS page, and select one."),
        ),
        108026: MessageExplanation(_("Self-heal is bringing a replica up to date.")),
        109008: MessageExplanation(
            _("The same name is a file on one subvolume and a directory on another."),
            _("Inspect both on the bricks, and rename one of them there."),
        ),
        109023: MessageExplanation(
            _("The rebalance could not move a file. It remains in its old location."), _("Rebalance again later.")
        ),
        109032: MessageExplanation(
            _("A subvolume is running out of inodes because it has too many small files."), add_space
        ),
        109033: MessageExplanation(_("No subvolume has enough space for the file."), add_space),
        113075: MessageExplanation(
            _("The file system of a brick failed its periodic health check. The brick process exits."),
            _("Check the node's disks, as one may have failed."),
        ),
        114018: MessageExplanation(
            _("The connection to a brick was lost. It is retried until it succeeds."), check_brick
        ),
        114046: MessageExplanation(_("The connection to a brick was established.")),
        114058: MessageExplanation(
            _("glusterd has no port for the brick, which means that the brick is not running."), check_brick
        ),
        115029: MessageExplanation(_("A client connected to the brick.")),
        115036: MessageExplanation(_("A client disconnected from the brick, or its connection was lost.")),
        122034: MessageExplanation(
            _("Too few bricks of a disperse set are reachable to read or write its files."), check_brick
        ),
    }
    return table.get(int(message_id)) if message_id.isdecimal() else None
