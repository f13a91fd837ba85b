"""Metrics of all nodes: one session per node that stays open, one thread that asks and gathers."""

from __future__ import annotations

import shlex
import threading
import time
from collections import deque
from collections.abc import Callable
from typing import TYPE_CHECKING

from nasclustergui.core.errors import Cancelled, NasError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import FileSystem, Sample
from nasclustergui.remote.link import LinkInfo, LinkState
from nasclustergui.remote.proc import NodeFacts, Reading, parse_facts, parse_reading, to_sample
from nasclustergui.remote.ssh.greeting import END_IT, Greeting
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.waiting import TimeUp, Watch

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshChannel

DF_EVERY = 30.0  # seconds
LOST = 3  # replies
GIVE_UP = 10  # replies, after which the session is opened anew
OPEN_TIMEOUT = 10.0
OPEN_AGAIN = 5.0  # seconds after a failure to open the session
SURVIVAL = 3.0  # seconds to prove that a node without replies is still there
GAP = 0.3

OnSample = Callable[[str, Sample], None]


# What runs on a node for its metrics: a POSIX shell loop, one line in, one reply out, ended by EOF.
READ = b"r\n"  # counters
READ_WITH_DF = b"d\n"  # counters and file systems
FACTS = b"f\n"
END = b"\n@end\n"  # with the newline before, because a mount point may end with @end

# - Runs in dash, bash and busybox sh, as any user, in containers: what a kernel lacks is left out.
# - `read` takes a file's first line without a process; one `cat` per reply is all that is started.
# - A reply is written at once: every write becomes an SSH packet, and packets are what costs the workstation.
# - df leaves out remote mounts (-l), because a dead server would hang it; `timeout -s KILL` is for the rest.
#   Busybox's df knows neither -l nor -x; the parser leaves out what should not be there.
# - One line without single quotes, exclamation marks and double backslashes: any login shell passes it on as it is.
_SCRIPT = END_IT + (
    "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; LC_ALL=C; export PATH LC_ALL; "
    "if timeout -s KILL 3 df -l -B1 -P -T / >/dev/null 2>&1; "
    "then d() { timeout -s KILL 3 df -l -B1 -P -T -x tmpfs -x devtmpfs -x overlay -x squashfs 2>/dev/null; }; "
    "else d() { timeout 3 df -P -T 2>/dev/null || timeout 3 df -P 2>/dev/null; }; fi; "
    'while read -r q; do if [ "$q" = f ]; then '
    r'printf "%s\n@end\n" "$(cat /etc/os-release 2>/dev/null; echo; echo @kernel; uname -r; echo @cores; '
    'grep -c "^cpu[0-9]" /proc/stat)"; '
    "else "
    "read -r u </proc/uptime; read -r l </proc/loadavg; read -r c </proc/stat; "
    "r=$(cat /proc/net/dev /proc/diskstats /proc/meminfo 2>/dev/null); "
    r'if [ "$q" = d ]; then printf "%s\n%s\n%s\n%s\n@df\n%s\n@end\n" "$u" "$l" "$c" "$r" "$(d)"; '
    r'else printf "%s\n%s\n%s\n%s\n@end\n" "$u" "$l" "$c" "$r"; fi; fi; done'
)

COMMAND = f"exec sh -c {shlex.quote(_SCRIPT)}"


class Arrival(threading.Event):
    """Stands in for the Event of a channel's buffer: puts the feed on the gatherer's list when data came."""

    def __init__(self, arrived: Callable[[], None]) -> None:
        super().__init__()
        self._arrived = arrived

    def set(self) -> None:
        self._arrived()

    def clear(self) -> None:
        """Nothing to clear: the list is."""


class Feed:
    """The session of one node. Used by the gathering thread, except where said."""

    def __init__(self, node: SshNode) -> None:
        self.node = node
        self.channel: SshChannel | None = None
        self.opening = False
        self.open_at = 0.0  # monotonic: not before
        self.asked = b""  # the request that waits for its reply
        self.missed = 0  # replies in a row that did not come in time
        self.new = True
        self.df_at = 0.0
        self.data, self.greeting = bytearray(), Greeting()
        self.facts = NodeFacts()
        self.before: Reading | None = None
        self.filesystems: tuple[FileSystem, ...] = ()
        self.sample: Sample | None = None

    def begin(self) -> None:
        """A new session: the node may have been started anew since the last one."""
        self.data, self.greeting = bytearray(), Greeting()
        self.asked = b""
        self.before = None
        self.new, self.df_at = True, 0.0

    def question(self, now: float) -> bytes:
        if self.new:
            self.new = False
            return FACTS
        return READ_WITH_DF if now >= self.df_at else READ

    def receive(self) -> bytes | None:
        """A whole reply, None while it isn't complete. Raises EOFError when the session ended."""
        channel = self.channel
        while channel is not None and channel.recv_ready():
            self.data += self.greeting.cut(channel.recv(1 << 16))
        if self.data.endswith(END):
            reply = bytes(self.data[: -len(END)])
            self.data.clear()
            return reply
        if channel is None or channel.closed or channel.eof_received:
            raise EOFError
        return None


def open_loop(node: SshNode, watch: Watch) -> SshChannel:
    channel = node.open_session(watch)
    channel.settimeout(0.0)
    try:
        channel.request("exec", want_reply=True, text=COMMAND)
        watch.until(lambda: channel.send_ready() or channel.closed)  # OpenSSH takes no input before it started the loop
    except BaseException:
        channel.abandon()
        raise
    return channel


class Sampler:
    """Samples all nodes every `every` seconds. A node that doesn't answer delays no other.

    After three replies that did not come, the connection has to give a sign of life or counts as lost.
    `feeds`: what is known of each. `on_sample` is called from the gathering thread.
    """

    def __init__(self, nodes: SshNodes, every: float = 1.0, on_sample: OnSample | None = None) -> None:
        self.every = every
        self._nodes, self.on_sample = nodes, on_sample
        self.feeds = {name: Feed(nodes[name]) for name in nodes}
        self._ready = threading.Condition()
        self._arrived: deque[Feed] = deque()
        self._stopped = False
        self._thread: threading.Thread | None = None
        self._forget: Callable[[], None] = lambda: None

    def start(self) -> None:
        self._forget = self._nodes.listen(self._on_link)
        self._nodes.connect_all()
        self._thread = threading.Thread(target=self._run, name="sampler", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """End, within a fraction of a second. EOF ends the loops on the nodes."""
        self._forget()
        with self._ready:
            self._stopped = True
            self._ready.notify()
        if self._thread is not None:
            self._thread.join(1.0)

    def catch_up(self) -> bool:
        """Bring `feeds` up to now without asking anybody; False where that can't be."""
        return False

    def _run(self) -> None:
        due = time.monotonic()
        while not self._stopped:
            now = time.monotonic()
            for feed in self.feeds.values():
                self._ask(feed, now)
            due = max(due + self.every, now)  # after a sleep of the machine, no burst
            self._gather(due)
        for feed in self.feeds.values():
            self._drop(feed)

    def _ask(self, feed: Feed, now: float) -> None:
        """Scatter: send the question, never wait."""
        if feed.channel is None:
            feed.missed += 1
            self._open_soon(feed, now)
            return
        if feed.asked:
            feed.missed += 1
            if feed.missed == LOST:
                feed.node.link.probe(SURVIVAL)
            if feed.missed >= GIVE_UP:
                self._drop(feed)
            return
        feed.asked = feed.question(now)
        if feed.asked == READ_WITH_DF:
            feed.df_at = now + DF_EVERY
        if not feed.channel.try_send(feed.asked):
            self._drop(feed)

    def _open_soon(self, feed: Feed, now: float) -> None:
        if not feed.opening and now >= feed.open_at and feed.node.link.info.state is LinkState.ONLINE:
            feed.opening = True
            self._nodes.dialers.submit(lambda: self._open(feed))

    def _on_link(self, name: str, info: LinkInfo) -> None:
        """In any thread: a node that comes online is asked at once."""
        if info.state is LinkState.ONLINE:
            feed = self.feeds[name]
            feed.open_at, feed.missed = 0.0, 0
            self._arrive(feed)

    def _open(self, feed: Feed) -> None:
        """In a thread of the pool."""
        channel = None
        try:
            with Watch(OPEN_TIMEOUT) as watch:
                channel = open_loop(feed.node, watch)
        except (NasError, TimeUp, Cancelled):
            feed.open_at = time.monotonic() + OPEN_AGAIN
        if channel is not None and self._stopped:
            channel.abandon()
        elif channel is not None:
            feed.begin()
            feed.channel = channel
            channel.listen(Arrival(lambda: self._arrive(feed)))
            self._arrive(feed)
        feed.opening = False

    def _arrive(self, feed: Feed) -> None:
        """In the connection's thread: something came."""
        with self._ready:
            self._arrived.append(feed)
            self._ready.notify()

    def _gather(self, due: float) -> None:
        """Take replies as they come, until it is time to ask again."""
        while True:
            with self._ready:
                if not self._arrived and not self._stopped:
                    self._ready.wait(max(0.0, due - time.monotonic()))
                if self._stopped or not self._arrived:
                    if self._stopped or time.monotonic() >= due:
                        return
                    continue
                feed = self._arrived.popleft()
            self._take(feed)

    def _take(self, feed: Feed) -> None:
        if feed.channel is None:
            self._open_soon(feed, time.monotonic())
            return
        try:
            reply = feed.receive()
            if reply is not None:
                self._understand(feed, reply)
        except (EOFError, NasError):
            self._drop(feed)
        else:
            if feed.new or (reply is not None and feed.sample is None):  # the first ones don't wait for the clock
                self._ask(feed, time.monotonic())

    def _understand(self, feed: Feed, reply: bytes) -> None:
        asked, feed.asked = feed.asked, b""
        feed.missed = 0
        if feed.node.recorder is not None:
            feed.node.recorder.sampled(feed.node.name, reply, facts=asked == FACTS)
        if asked == FACTS:
            feed.facts = parse_facts(reply)
            return
        reading = parse_reading(reply)
        feed.sample = to_sample(reading, feed.before, time.time(), feed.filesystems)
        feed.before, feed.filesystems = reading, feed.sample.filesystems
        if self.on_sample is not None:
            self.on_sample(feed.node.name, feed.sample)

    def _drop(self, feed: Feed) -> None:
        """Close the session; a new one is opened when the node is online."""
        channel, feed.channel = feed.channel, None
        feed.asked = b""
        feed.open_at = time.monotonic() + OPEN_AGAIN
        if channel is not None:
            self._nodes.carers.submit(channel.abandon)


def sample_once(node: SshNode, gap: float = GAP, timeout: float = 15.0, job: Job | None = None) -> Sample:
    """One sample with rates over `gap` seconds (at least 0.2: the kernel counts in hundredths), with file systems.

    Raises NodeError, UnexpectedOutput, Cancelled.
    """
    feed = Feed(node)
    with Watch(timeout, job) as watch:
        try:
            feed.channel = open_loop(node, watch)
            before = parse_reading(_reply(feed, READ_WITH_DF, watch))
            job.sleep(gap) if job is not None else time.sleep(gap)
            now = parse_reading(_reply(feed, READ, watch))
        except TimeUp:
            raise node.no_answer(timeout) from None
        except EOFError as error:
            raise Unreachable(node.name, _("the connection broke")) from error
        finally:
            if feed.channel is not None:
                feed.channel.abandon()
    return to_sample(now, before, time.time(), before.filesystems or ())


def _reply(feed: Feed, question: bytes, watch: Watch) -> bytes:
    assert feed.channel is not None
    feed.channel.try_send(question)
    replies: list[bytes] = []

    def complete() -> bool:
        reply = feed.receive()
        if reply is not None:
            replies.append(reply)
        return reply is not None

    watch.until(complete)
    return replies[0]
