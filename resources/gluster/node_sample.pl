# Prints the GlusterFS processes, task states and disconnected peers of this node, and which of the bricks in @ARGV have
# an empty heal index and a working disk. Follows glusterd.pl. Prints nothing and fails unless glusterd responds.

sub start_time {
    (split " ", text "/proc/$_[0]/stat")[21];
}

sub index_is_empty {
    opendir my $index, "$_[0]/.glusterfs/indices/xattrop" or return 0;
    my $listed = 0;
    $! = 0;
    while (defined(my $name = readdir $index)) {
        return 0 if $name !~ /^(xattrop-|\.)/;
        $listed = 1;
    }
    $listed && !$!;
}

# Whether the brick can be listed and is not below a read-only mount. If not, the caller examines it in detail.
my @read_only_mounts = text("/proc/self/mounts") =~ m{^\S+ (/\S+) \S+ (?:ro\b|\S*,emergency_ro\b)}mg;
sub disk_works {
    my ($path) = @_;
    my @names = entries "$path/.glusterfs";
    @names && !grep index("$path/", "$_/") == 0, @read_only_mounts;
}

my ($peers) = pool_list 3 or exit 1;

my (@glusterd, @lines);
for my $pid (grep /^\d+$/, entries "/proc") {
    my ($name) = text("/proc/$pid/comm") =~ /^(glusterd|glusterfsd?)$/ or next;
    if ($name eq "glusterd") { push @glusterd, $pid }
    else { push @lines, "$pid $name " . text("/proc/$pid/cmdline") =~ tr/\0\n/ ?/r }
}
@glusterd or exit 1;
push @lines, map "$_ glusterd ", sort { start_time($a) <=> start_time($b) } @glusterd;
# Values that are zero, as for a volume that never had a task, are left out.
for my $path (map "/var/lib/glusterd/vols/$_/node_state.info", entries "/var/lib/glusterd/vols") {
    push @lines, map "$path:$_", text($path) =~ /^((?:status|rebalance_op|rebalance-id)=[0-]*[^0\n-].*)/mg;
}

# The reply holds a dictionary whose keys and values end with null bytes. State 3 is "Peer in Cluster".
my %peer = $peers =~ /friend(\d+\.(?:uuid|connected|stateId))\0([^\0]*)/g;
for my $number (map /^(\d+)\.uuid/, sort keys %peer) {
    next if $peer{"$number.connected"} ne "0" || $peer{"$number.stateId"} != 3;
    push @lines, $peer{"$number.uuid"} . " Disconnected";
}

# A child reads the bricks, so that a hung disk cannot block the rest of the sample.
pipe my $from_child, my $to_parent or exit 1;
my $child = fork // exit 1;
if (!$child) {
    close STDOUT;
    close STDERR;
    my @found = map "empty-index $_\n", grep index_is_empty($_), @ARGV;
    push @found, map "working-disk $_\n", grep disk_works($_), @ARGV;
    syswrite $to_parent, join "", @found;
    exit;
}
close $to_parent;
vec(my $readable, fileno $from_child, 1) = 1;
if (select($readable, undef, undef, 0.25) > 0) {
    print <$from_child>;
    waitpid $child, 0;
} else {
    kill "KILL", $child;
}
print "$_\n" for @lines;
