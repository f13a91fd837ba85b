# Reports that all bricks on this node answer a ping at once and have no thread that is waiting for a disk, or fails.
# Arguments: the host, port, process ID and path of each brick.

# Loading the Socket module would cost more than the rest of this script.
my ($AF_INET, $SOCK_STREAM, $SOCK_NONBLOCK) = (2, 1, 2048);

$SIG{PIPE} = "IGNORE";
my @sockets;
while (my (undef, $port, $pid) = splice @ARGV, 0, 4) {
    opendir my $threads, "/proc/$pid/task" or exit 1;
    for (grep /^\d/, readdir $threads) {
        open my $stat, "<:unix", "/proc/$pid/task/$_/stat" or next;
        sysread $stat, my $fields, 64;
        exit 1 if $fields =~ /\) D /;
    }
    socket my $socket, $AF_INET, $SOCK_STREAM | $SOCK_NONBLOCK, 0 or exit 1;
    connect $socket, pack "S n C4 x8", $AF_INET, $port, 127, 0, 0, 1;
    # The same call as PING_CALL in liveness/probe.py.
    syswrite $socket, pack "N11", 1 << 31 | 40, 1, 0, 2, 123451501, 1, 2, 0, 0, 0, 0 or exit 1;
    push @sockets, $socket;
}
my $seconds_left = 0.25;
for my $socket (@sockets) {
    vec(my $readable, fileno $socket, 1) = 1;
    (my $ready, $seconds_left) = select $readable, undef, undef, $seconds_left;
    $ready > 0 or exit 1;
    sysread $socket, my $reply, 4096;
}
print "ping $_ 0\n" for 0 .. $#sockets;
