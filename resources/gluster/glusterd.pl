# Reads files and queries glusterd without starting a process. Needs only perl-base.

my $GLUSTERD_SOCKET = "/var/run/glusterd.socket";

sub text {
    open my $file, "<:unix", $_[0] or return "";
    my $text = "";
    1 while sysread $file, $text, 8192, length $text;
    $text;
}

sub entries {
    opendir my $directory, $_[0] or return;
    readdir $directory;
}

# Send the same request as `gluster pool list` and return the raw reply, or nothing if glusterd cannot be asked or
# reports a failure. Exits with status 3 if glusterd does not reply within the timeout, which is at most 3 s.
sub pool_list {
    my ($timeout) = @_;
    my ($AF_UNIX, $SOCK_STREAM, $LAST_FRAGMENT) = (1, 1, 1 << 31);
    my ($CLI_PROGRAM, $CLI_VERSION, $LIST_FRIENDS, $LIST_POOL_NODES) = (1238463, 2, 3, 2);
    local $SIG{ALRM} = sub { exit 3 };
    alarm 3;
    socket my $socket, $AF_UNIX, $SOCK_STREAM, 0 or return;
    connect $socket, pack "Sa108", $AF_UNIX, $GLUSTERD_SOCKET or return;
    # ONC RPC (RFC 5531): ID, "call", RPC version, program, version, procedure, no credentials, and the arguments.
    my $call = pack "N12", 1, 0, 2, $CLI_PROGRAM, $CLI_VERSION, $LIST_FRIENDS, 0, 0, 0, 0, $LIST_POOL_NODES, 0;
    syswrite $socket, pack("N", $LAST_FRAGMENT | length $call) . $call;
    vec(my $readable, fileno $socket, 1) = 1;
    select($readable, undef, undef, $timeout) or exit 3;
    read($socket, my $header, 4) == 4 or return;
    my $length = unpack("N", $header) - $LAST_FRAGMENT;
    $length > 0 && read($socket, my $reply, $length) == $length or return;
    alarm 0;
    # The same ID, "reply", "accepted", no verifier, "success", and glusterd's own return value 0.
    index($reply, pack "N7", 1, 1, 0, 0, 0, 0, 0) == 0 ? $reply : ();
}
