"""Samples the metrics of all nodes, with one long-lived SSH session per node and a single thread for all of them."""

import shlex
import threading
import time
from collections import deque
from collections.abc import Callable
from typing import TYPE_CHECKING

from nasclustergui.core.errors import Cancelled, NasError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.core.threads import Deadline, DeadlineExceeded
from nasclustergui.remote.procfs import NodeFacts, ProcReading, parse_facts, parse_reading, to_sample
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.remote.ssh.login_output import ECHO_BEGIN_MARKER, LoginOutputFilter
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshChannel

DF_INTERVAL = 30.0  # In seconds.
MISSES_BEFORE_PROBE = 3  # Missed replies before the connection is probed.
MISSES_BEFORE_REOPEN = 10  # Missed replies before the session is reopened.
OPEN_TIMEOUT = 10.0
REOPEN_DELAY = 5.0  # Seconds after a failure to open the session.
PROBE_TIMEOUT = 3.0  # Seconds for a node with missed replies to answer a keepalive.
SAMPLE_GAP = 0.3  # Seconds between the two measurements of `sample_once`.
BATCH_FRACTION = 0.1  # The part of the interval during which replies accumulate. Waking up costs more than parsing.

OnSample = Callable[[str, NodeMetricsSample], None]


# Each node runs a loop that sends one reply per request line and ends at EOF.
READ = b"r\n"  # Counters.
READ_WITH_DF = b"d\n"  # Counters and file systems.
FACTS = b"f\n"  # Operating system, kernel and CPU count.
END = b"\n@end\n"  # Includes the preceding newline, because a mount point may end in @end.

# - It works in dash, bash and BusyBox sh, for any user and in containers. Files that a kernel lacks are omitted.
# - Where Perl is installed, it replaces the shell and reads the counters without starting a process. Otherwise, each
#   reply starts one `cat`.
# - A reply is written in one piece, because each write becomes an SSH packet, and packets cost the workstation CPU.
# - df skips remote mounts (-l), where a dead server would hang it; `timeout -s KILL` covers other hangs. BusyBox df
#   supports neither -l nor -x, so the parser filters as well.
# - The test for unreadable mount points starts no process. It skips those that the user may not reach.
# - Both scripts are one line without single quotes, exclamation marks or double backslashes, so that any login shell
#   passes them on unchanged.
_SCRIPT = ECHO_BEGIN_MARKER + (
    "PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; LC_ALL=C; export PATH LC_ALL; "
    "if timeout -s KILL 3 df -l -B1 -P -T / >/dev/null 2>&1; "
    'then df="timeout -s KILL 3 df -l -B1 -P -T -x tmpfs -x devtmpfs -x overlay -x squashfs 2>/dev/null"; '
    'grep -qs "^[^ ]* / overlay " /proc/mounts && df="$df; timeout -s KILL 3 df -B1 -P -T /"; '
    'else df="timeout 3 df -P -T 2>/dev/null || timeout 3 df -P 2>/dev/null"; fi; '
    r'df="$df; while read -r d m x; do case \$d in /dev/*) [ -e \"\$m\" ] || '
    r'{ [ -x \"\${m%/*}/\" ] && echo \"@unreadable \$m\"; } ;; esac; done 2>/dev/null </proc/mounts"; '
    'facts="cat /etc/os-release 2>/dev/null; echo; echo @kernel; uname -r; echo @cores; '
    r'grep -c \"^cpu[0-9]\" /proc/stat"; '
    'perl -e 1 2>/dev/null && exec perl -e "$1" "$facts" "$df"; '
    'while read -r q; do if [ "$q" = f ]; then '
    r'printf "%s\n@end\n" "$(eval "$facts")"; '
    "else "
    "read -r u </proc/uptime; read -r l </proc/loadavg; read -r c </proc/stat; "
    "r=$(cat /proc/net/dev /proc/diskstats /proc/meminfo 2>/dev/null); "
    r'if [ "$q" = d ]; then printf "%s\n%s\n%s\n%s\n@df\n%s\n@end\n" "$u" "$l" "$c" "$r" "$(eval "$df")"; '
    r'else printf "%s\n%s\n%s\n%s\n@end\n" "$u" "$l" "$c" "$r"; fi; fi; done'
)
_PERL_LOOP = (
    "my ($facts, $df) = @ARGV; $| = 1; "
    'sub first_line { open my $file, "<", "/proc/$_[0]" or return ""; scalar <$file> } '
    "sub whole_file { local $/; first_line @_ } "
    "while (my $request = <STDIN>) { "
    'my $reply = $request =~ /f/ ? qx($facts) : join "", '
    "map(first_line($_), qw(uptime loadavg stat)), map(whole_file($_), qw(net/dev diskstats meminfo)); "
    r'$reply .= "\@df\n" . qx($df) . "\n" if $request =~ /d/; '
    r'chomp $reply; print "$reply\n\@end\n" }'
)

COMMAND = f"exec sh -c {shlex.quote(_SCRIPT)} sh {shlex.quote(_PERL_LOOP)}"


class DataNotifier(threading.Event):
    """Replaces the Event of a channel's buffer, to queue the feed for the sampler thread when data arrives."""

    def __init__(self, arrived: Callable[[], None]) -> None:
        super().__init__()
        self._arrived = arrived

    def set(self) -> None:
        self._arrived()

    def clear(self) -> None:
        """Do nothing: the sampler's queue holds the state."""


class MetricsFeed:
    """The metrics session of one node. Only the sampler thread uses it, unless noted otherwise."""

    def __init__(self, node: SshNode) -> None:
        self.node = node
        self.channel: SshChannel | None = None
        self.opening = False
        self.next_open_at = 0.0  # The earliest monotonic time to open the session.
        self.pending_request = b""  # The request that is awaiting its reply.
        self.missed_replies = 0  # Consecutive replies that did not arrive in time.
        self.rounds_waited = 0  # For the pending request. Unlike `missed_replies`, it is reset with each session.
        self.needs_facts = True
        self.next_df_at = 0.0
        self.data = bytearray()
        self.login_filter = LoginOutputFilter()
        self.facts = NodeFacts()
        self.previous_reading: ProcReading | None = None
        self.filesystems: tuple[FileSystem, ...] = ()
        self.sample: NodeMetricsSample | None = None
        self.arrived_at = 0.0  # The Unix time of the latest data. Set by the connection's thread.

    def reset(self) -> None:
        """Reset for a new session. The node may have rebooted since the last one."""
        self.data = bytearray()
        self.login_filter = LoginOutputFilter()
        self.pending_request = b""
        self.previous_reading = None
        self.needs_facts = True
        self.next_df_at = 0.0

    def next_request(self, now: float) -> bytes:
        if self.needs_facts:
            self.needs_facts = False
            return FACTS
        return READ_WITH_DF if now >= self.next_df_at else READ

    def receive(self) -> bytes | None:
        """Return a complete reply, or None if there is none yet. Raises EOFError if the session has ended."""
        channel = self.channel
        while channel is not None and channel.recv_ready():
            self.data += self.login_filter.strip(channel.recv(1 << 16))
        if self.data.endswith(END):
            reply = bytes(self.data[: -len(END)])
            self.data.clear()
            return reply
        if channel is None or channel.closed or channel.eof_received:
            raise EOFError
        return None


def open_loop(node: SshNode, deadline: Deadline) -> SshChannel:
    channel = node.open_session(deadline)
    channel.settimeout(0.0)
    try:
        channel.request("exec", want_reply=True, text=COMMAND)
        # OpenSSH accepts input only after it has started the command.
        deadline.wait_until(lambda: channel.send_ready() or channel.closed)
    except BaseException:
        channel.terminate_and_close()
        raise
    return channel


class Sampler:
    """Samples all nodes every `interval` seconds. An unresponsive node does not delay the others.

    After three missed replies, the connection must answer a keepalive or it counts as lost. `feeds` holds the latest
    data of each node. `on_sample` is called from the sampler thread.
    """

    def __init__(self, nodes: SshNodes, interval: float = 1.0, on_sample: OnSample | None = None) -> None:
        self.interval = interval
        self._nodes = nodes
        self.on_sample = on_sample
        self.feeds = {name: MetricsFeed(nodes[name]) for name in nodes}
        self._ready = threading.Condition()
        self._arrived: deque[MetricsFeed] = deque()
        self._stopped = False
        self._thread: threading.Thread | None = None
        self._unsubscribe: Callable[[], None] = lambda: None

    def start(self) -> None:
        self._unsubscribe = self._nodes.add_connection_listener(self._on_link)
        self._nodes.connect_all()
        self._thread = threading.Thread(target=self._run, name="sampler", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Stop sampling within a fraction of a second. EOF ends the loops on the nodes."""
        self._unsubscribe()
        with self._ready:
            self._stopped = True
            self._ready.notify()
        if self._thread is not None:
            self._thread.join(1.0)

    def sync_to_playback(self) -> bool:
        """Update `feeds` to the current time without I/O, and return whether that is possible: only in playback."""
        return False

    def _run(self) -> None:
        due = time.monotonic()
        while not self._stopped:
            now = time.monotonic()
            for feed in self.feeds.values():
                self._send_request(feed, now)
            due = max(due + self.interval, now)  # Avoid a burst after a suspend.
            if all(feed.sample is not None for feed in self.feeds.values()):
                time.sleep(min(self.interval, 1.0) * BATCH_FRACTION)
            self._collect_replies(due)
        for feed in self.feeds.values():
            self._close_session(feed)

    def _send_request(self, feed: MetricsFeed, now: float) -> None:
        """Send the next request without waiting for the reply."""
        if feed.channel is None:
            feed.missed_replies += 1
            self._open_soon(feed, now)
            return
        if feed.pending_request:
            feed.missed_replies += 1
            feed.rounds_waited += 1
            if feed.missed_replies == MISSES_BEFORE_PROBE:
                feed.node.link.probe(PROBE_TIMEOUT)
            if feed.rounds_waited >= MISSES_BEFORE_REOPEN:
                self._close_session(feed)
            return
        feed.pending_request = feed.next_request(now)
        feed.rounds_waited = 0
        if feed.pending_request == READ_WITH_DF:
            feed.next_df_at = now + DF_INTERVAL
        if not feed.channel.try_send(feed.pending_request):
            self._close_session(feed)

    def _open_soon(self, feed: MetricsFeed, now: float) -> None:
        if not feed.opening and now >= feed.next_open_at and feed.node.link.info.state is LinkState.ONLINE:
            feed.opening = True
            self._nodes.connect_pool.submit(lambda: self._open(feed))

    def _on_link(self, name: str, info: LinkInfo) -> None:
        """Sample a node as soon as it comes online. Called from any thread."""
        if info.state is LinkState.ONLINE:
            feed = self.feeds[name]
            feed.next_open_at = 0.0
            feed.missed_replies = 0
            self._enqueue(feed)

    def _open(self, feed: MetricsFeed) -> None:
        """Open the feed's session. Runs in a pool thread."""
        channel = None
        try:
            with Deadline(OPEN_TIMEOUT) as deadline:
                channel = open_loop(feed.node, deadline)
        except NasError, DeadlineExceeded, Cancelled:
            feed.next_open_at = time.monotonic() + REOPEN_DELAY
        if channel is not None and self._stopped:
            channel.terminate_and_close()
        elif channel is not None:
            feed.reset()
            feed.channel = channel
            channel.set_wakeup_event(DataNotifier(lambda: self._enqueue(feed)))
            self._enqueue(feed)
        feed.opening = False

    def _enqueue(self, feed: MetricsFeed) -> None:
        """Queue a feed that has data. Called from the connection's thread."""
        feed.arrived_at = time.time()
        with self._ready:
            self._arrived.append(feed)
            self._ready.notify()

    def _collect_replies(self, due: float) -> None:
        """Process replies as they arrive, until the next round is due."""
        while True:
            with self._ready:
                if not self._arrived and not self._stopped:
                    self._ready.wait(max(0.0, due - time.monotonic()))
                if self._stopped or not self._arrived:
                    if self._stopped or time.monotonic() >= due:
                        return
                    continue
                feed = self._arrived.popleft()
            self._receive(feed)

    def _receive(self, feed: MetricsFeed) -> None:
        if feed.channel is None:
            self._open_soon(feed, time.monotonic())
            return
        try:
            reply = feed.receive()
            if reply is not None:
                self._handle_reply(feed, reply)
        except EOFError, NasError:
            self._close_session(feed)
        else:
            # Send the first requests without waiting for the next round.
            if feed.needs_facts or (reply is not None and feed.sample is None):
                self._send_request(feed, time.monotonic())

    def _handle_reply(self, feed: MetricsFeed, reply: bytes) -> None:
        request = feed.pending_request
        feed.pending_request = b""
        feed.missed_replies = 0
        if feed.node.recorder is not None:
            feed.node.recorder.record_sample(feed.node.name, reply, is_facts_reply=request == FACTS)
        if request == FACTS:
            feed.facts = parse_facts(reply)
            return
        reading = parse_reading(reply)
        feed.sample = to_sample(reading, feed.previous_reading, feed.arrived_at, feed.filesystems)
        feed.previous_reading = reading
        feed.filesystems = feed.sample.filesystems
        if self.on_sample is not None:
            self.on_sample(feed.node.name, feed.sample)

    def _close_session(self, feed: MetricsFeed) -> None:
        """Close the session. It is reopened when the node is online."""
        channel = feed.channel
        feed.channel = None
        feed.pending_request = b""
        feed.next_open_at = time.monotonic() + REOPEN_DELAY
        if channel is not None:
            self._nodes.keepalive_pool.submit(channel.terminate_and_close)


def sample_once(
    node: SshNode, sample_interval: float = SAMPLE_GAP, timeout: float = 15.0, job: Job | None = None
) -> NodeMetricsSample:
    """Take one sample, including file systems, with rates averaged over `sample_interval` seconds.

    `sample_interval` should be at least 0.2, as the kernel counts in 10 ms. Raises NodeError, UnexpectedOutput or
    Cancelled.
    """
    feed = MetricsFeed(node)
    with Deadline(timeout, job) as deadline:
        try:
            feed.channel = open_loop(node, deadline)
            first = parse_reading(_request_reply(feed, READ_WITH_DF, deadline))
            sleep = time.sleep if job is None else job.sleep
            sleep(sample_interval)
            second = parse_reading(_request_reply(feed, READ, deadline))
        except DeadlineExceeded:
            raise node.timeout_error(timeout) from None
        except EOFError as error:
            raise Unreachable(node.name, _("the connection was lost")) from error
        finally:
            if feed.channel is not None:
                feed.channel.terminate_and_close()
    return to_sample(second, first, time.time(), first.filesystems or ())


def _request_reply(feed: MetricsFeed, request: bytes, deadline: Deadline) -> bytes:
    assert feed.channel is not None
    feed.channel.try_send(request)
    replies: list[bytes] = []

    def complete() -> bool:
        reply = feed.receive()
        if reply is not None:
            replies.append(reply)
        return reply is not None

    deadline.wait_until(complete)
    return replies[0]
