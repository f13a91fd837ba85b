# Prints the GlusterFS processes and task states of this node, and which of the bricks in @ARGV have an empty heal index.
# Follows glusterd.pl. Prints nothing and fails unless glusterd responds.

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

pool_list 3 or exit 1;

my (@glusterd, @lines);
for my $pid (grep /^\d+$/, entries "/proc") {
    my ($name) = text("/proc/$pid/comm") =~ /^(glusterd|glusterfsd?)$/ or next;
    if ($name eq "glusterd") { push @glusterd, $pid }
    else { push @lines, "$pid $name " . text("/proc/$pid/cmdline") =~ tr/\0\n/ ?/r }
}
@glusterd or exit 1;
push @lines, map "$_ glusterd ", sort { start_time($a) <=> start_time($b) } @glusterd;
for my $path (map "/var/lib/glusterd/vols/$_/node_state.info", entries "/var/lib/glusterd/vols") {
    push @lines, map "$path:$_", text($path) =~ /^((?:status|rebalance_op|rebalance-id)=.*)/mg;
}

# A child reads the indices, so that a hung disk cannot block the rest of the sample.
pipe my $from_child, my $to_parent or exit 1;
my $child = fork // exit 1;
if (!$child) {
    close STDOUT;
    close STDERR;
    syswrite $to_parent, join "", map "empty-index $_\n", grep index_is_empty($_), @ARGV;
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
