# Answer a poll with only the statistics and addresses if nothing else has changed since the last run of read.pl.
# This comes before the other scripts and exits in BEGIN, because compiling them takes most of a poll's CPU time.
# $ARGV[2]: the part "baseline" that read.pl printed, or "".

sub print_part { print "\@$_[0] ", length "$_[1]", "\n", $_[1], "\n" }

# The inode, size and ctime of each path, as one text.
sub file_versions { join ",", map join(".", (stat)[ 1, 7, 10 ]), @_ }

sub quick_poll {
    my ($read_at, $expires_at, $socket_path, $haproxy_pid, $needs_links, $versions, @paths) = @_;
    return if time < $read_at || time >= $expires_at || file_versions(@paths) ne $versions;
    local $SIG{ALRM} = sub { die };
    local $SIG{PIPE} = "IGNORE";
    local $/;
    alarm 1;
    my $statistics = eval {
        # AF_UNIX and SOCK_STREAM are written as 1, to avoid loading Socket.
        socket my $connection, 1, 1, 0;
        connect $connection, pack "Sa108", 1, $socket_path or die;
        syswrite $connection, "show info;show stat -1 7 -1\n";
        <$connection>;
    };
    alarm 0;
    return if index($statistics, "\nPid: $haproxy_pid\n") < 0;
    print_part "unchanged", "";
    print_part "said", $statistics;
    print_part "links", scalar `ip -j addr` if $needs_links;
    exit;
}

BEGIN { quick_poll split /\n/, $ARGV[2] }
