"""Stand-ins for live nodes that replay a recording. They cannot change anything."""

import threading
from bisect import bisect_right
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.clock import note_response_timestamp
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NodeError, NotRecorded, UnexpectedOutput, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.threads import DaemonPool, Deadline, WakeupEvent
from nasclustergui.local.credentials import CredentialCache, Credentials
from nasclustergui.recording.answers import deserialize_link_info, deserialize_result_or_raise, playback_keys
from nasclustergui.recording.earlier_digests import EARLIER_DIGESTS
from nasclustergui.recording.file import InvalidRecording, RecordedAnswer, unreadable_error
from nasclustergui.recording.playback import TICK_INTERVAL, Playback
from nasclustergui.recording.recorder import LINK_STATE_REQUEST, METRICS_STREAM, NODE_FACTS_REQUEST
from nasclustergui.remote.procfs import parse_facts, parse_reading, to_sample
from nasclustergui.remote.sampler import MISSES_BEFORE_PROBE, Sampler
from nasclustergui.remote.ssh.link import LinkInfo, LinkState, NodeLink
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.channel import StreamHandler
    from nasclustergui.remote.ssh.transport import SshTransport

HISTORY_SECONDS = 3600.0  # Seconds of metrics that are loaded after a seek.
SILENCE_SECONDS = 30.0  # Seconds without metrics after which a connected node counts as not responding.


class PlaybackLink(NodeLink):
    """The connection state at the playback position.

    All changes are kept in memory, because the GUI thread reads it.
    """

    _playback: Playback
    _changes: tuple[tuple[float, LinkInfo], ...] = ()
    _loaded_until = 0.0  # The Unix time up to which changes are loaded.

    def attach(self, playback: Playback) -> PlaybackLink:
        self._playback = playback
        self.load_new_data()
        return self

    def load_new_data(self) -> None:
        """Load what has been recorded since the last call."""
        if self._loaded_until != (last := self._playback.clock.end_time):
            changes = self._playback.answer_history(self._node, LINK_STATE_REQUEST)
            self._changes = tuple((recorded.since, deserialize_link_info(recorded.body)) for recorded in changes)
            self._loaded_until = last

    @property
    def info(self) -> LinkInfo:
        changes = self._changes
        index = bisect_right(changes, self._playback.clock.now(), key=lambda change: change[0])
        return changes[index - 1][1] if index else LinkInfo(LinkState.CONNECTING)

    @info.setter
    def info(self, _info: LinkInfo) -> None:
        """Ignore the initial value that the base class sets."""

    def start(self) -> None: ...

    def retry_now(self) -> None: ...

    def retry_unless_refused(self) -> None: ...

    def wait_for_transport(self, deadline: Deadline) -> SshTransport:
        raise self.info.error or playback_error(self._node)


def playback_error(node: str) -> NodeError:
    message = _("connections are not possible in a recording")
    return Unreachable(node, message, hint=_("Connect to the cluster to do this."))


class PlaybackNode(SshNode):
    def __init__(self, profile: NodeProfile, link: NodeLink, keepalive_pool: DaemonPool, playback: Playback) -> None:
        super().__init__(profile, link, CredentialCache(Credentials()), keepalive_pool)
        self.playback: Playback = playback

    def run(self, command: Command, job: Job | None = None) -> Result:
        """Return the recorded result of the command."""
        if job is not None:
            job.raise_if_cancelled()
        if (error := self.link.info.error) is not None:
            raise error
        recorded = self._recorded_answer(command)
        note_response_timestamp(recorded.until)
        with self.sudo_refusals.watch(command):
            return replace(deserialize_result_or_raise(recorded.body), at=recorded.until)

    def _recorded_answer(self, command: Command) -> RecordedAnswer:
        for key in self._possible_keys(command):
            with suppress(NotRecorded):
                # A command that takes a cluster-wide lock, such as gluster's, gives the same response on every node.
                return self.playback.node_answer(self.name, key, any_node=bool(command.lock_name))
        raise NotRecorded(self.name)

    def _possible_keys(self, command: Command) -> Iterator[str]:
        yield from playback_keys(command, EARLIER_DIGESTS)
        if command.identifying_words:
            files = reversed(self.playback.files)
            recorded = [key for file in files for node, key in file.requests() if node == self.name]
            for start in playback_keys(Command(command.argv[: command.identifying_words]), EARLIER_DIGESTS):
                yield from (key for key in recorded if f"{key} ".startswith(f"{start} "))

    def stream(
        self, command: Command, handler: StreamHandler, job: Job, input_ready: WakeupEvent | None = None
    ) -> Result:
        raise playback_error(self.name)


class PlaybackNodes(SshNodes):
    """The nodes of a recording. Listeners are notified when playback or a seek changes a connection state."""

    def __init__(self, playback: Playback) -> None:
        self.playback = playback
        self._links: list[PlaybackLink] = []
        super().__init__(playback.profile)

    def _create_node(self, node: NodeProfile) -> SshNode:
        link = PlaybackLink(
            node=node.name,
            connect=lambda: self._connect(node),
            connect_pool=self.connect_pool,
            keepalive_pool=self.keepalive_pool,
            on_change=self._on_change,
        )
        self._links.append(link.attach(self.playback))
        return PlaybackNode(node, link, self.keepalive_pool, self.playback)

    def connect_separately(self, name: str, before_login: object = None) -> SshTransport:
        raise playback_error(name)

    def load_new_data(self) -> None:
        """Load what has been recorded since the last call."""
        for link in self._links:
            link.load_new_data()

    def notify_changed(self, names: Iterable[str]) -> None:
        for name in names:
            self._on_change(name, self.link_info(name))


class PlaybackSampler(Sampler):
    """Replays the recorded samples.

    After a seek, the latest samples are delivered first. The preceding `history_seconds` follow once seeking has
    stopped.
    """

    def __init__(self, nodes: PlaybackNodes, playback: Playback, history_seconds: float = HISTORY_SECONDS) -> None:
        super().__init__(nodes)
        self._playback_nodes = nodes
        self._playback = playback
        self._history_seconds = history_seconds
        self._delivered_until = float("inf")  # Samples up to this time have been delivered.
        self._history_pending = False  # The history before the last seek is still to be delivered.
        self._ended = threading.Event()
        self._links = dict.fromkeys(nodes, LinkState.CONNECTING)

    def start(self) -> None:
        self._thread = threading.Thread(target=self._run, name="sampler", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._ended.set()

    def _run(self) -> None:
        while not self._ended.wait(TICK_INTERVAL):
            with suppress(InvalidRecording):  # The file may be locked by a long write; retry at the next tick.
                self.advance()

    def sync_to_playback(self) -> bool:
        """Deliver the samples up to the playback position."""
        self.advance()
        return True

    def advance(self) -> None:
        """Deliver the samples since the last call."""
        self._playback_nodes.load_new_data()
        now = self._playback.clock.now()
        jumped = not self._delivered_until <= now < self._delivered_until + self._history_seconds
        since = now - SILENCE_SECONDS if jumped else self._delivered_until
        if self._history_pending and now - since < SILENCE_SECONDS:
            jumped = True
            since = now - self._history_seconds
            self._history_pending = False
        elif jumped:
            self._history_pending = self._history_seconds > SILENCE_SECONDS
        for name in self.feeds:
            self._deliver(name, since, now, jumped)
        self._delivered_until = now
        links = {name: self._playback_nodes.link_info(name).state for name in self.feeds}
        changed = [name for name, state in links.items() if state is not self._links[name]]
        self._links = links
        self._playback_nodes.notify_changed(changed)

    def _deliver(self, name: str, since: float, now: float, jumped: bool) -> None:
        feed = self.feeds[name]
        if jumped:
            feed.previous_reading = None
            feed.sample = None
            feed.filesystems = ()
            if (recorded := self._playback.latest_answer(name, NODE_FACTS_REQUEST)) is not None:
                feed.facts = parse_facts(recorded.body)
        for entry in self._playback.read_stream(f"{METRICS_STREAM} {name}", since, now):
            try:
                reading = parse_reading(entry.data)
            except UnexpectedOutput as error:
                raise unreadable_error(self._playback.files[-1].path, str(error)) from error
            feed.sample = to_sample(reading, feed.previous_reading, entry.at, feed.filesystems)
            feed.previous_reading = reading
            feed.filesystems = feed.sample.filesystems
            if self.on_sample is not None:
                self.on_sample(name, feed.sample)
        # With this many missed replies, the node is shown as not responding.
        feed.missed_replies = (
            MISSES_BEFORE_PROBE if feed.sample is not None and now - feed.sample.at > SILENCE_SECONDS else 0
        )
