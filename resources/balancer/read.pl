# Print the state of HAProxy and keepalived on this node. Follows quick_poll.pl, service.pl, haproxy.pl and keepalived.pl.
# Each part of the output is a line "@NAME LENGTH", LENGTH bytes and a newline; see parse.py.
# $ARGV[0]: the "stamp" part of the previous output. Parts that rarely change are omitted while the stamp is the same,
# which it is for a minute at most.
# $ARGV[1]: if set, keepalived must dump its state now.
my ($previous_stamp, $fresh) = @ARGV;
my $state_dir = "/var/lib/nascluster/haproxy";
my $MAX_CERTIFICATES = 500;
my $MAX_BASELINE_PATHS = 200;
my $SOCKET_TIMEOUT = 3;    # seconds, as in send_command

# keepalived dumps its state as JSON on signal 36, if it handles that signal.
# This takes a moment and is logged, so a dump is reused for a minute.
my $keepalived = keepalived;
my $pid = $keepalived->{pid};
my $can_dump = $pid && read_file("/proc/$pid/status") =~ /^Sig(?:Blk|Cgt):\s*\w*[89a-f]\w{8}$/m;
my @dump_paths = $can_dump ? dump_paths $keepalived : ();
my $keepalived_mtime = newest_mtime @{ $keepalived->{files} };
# Only files that belong to root count, because anybody can write to /tmp.
sub dumps_newer_than { grep { my @stat = lstat; @stat && !$stat[4] && $stat[9] > $_[0] } @dump_paths }
if ($can_dump && ($fresh || !dumps_newer_than $keepalived_mtime > time - 60 ? $keepalived_mtime : time - 60)) {
    unlink @dump_paths;
    kill 36, $pid;
}

my $haproxy = haproxy;
my $asked_at = time;
my $statistics = send_command "show info;show stat -1 7 -1";
my $has_timed_out = !$statistics && time - $asked_at >= $SOCKET_TIMEOUT;
# Device, inode, size, mtime and ctime of each file.
my @stats = map [ (stat)[ 0, 1, 7, 9, 10 ] ], @{ $haproxy->{files} };
my $signature = 0;
$signature = ($signature * 31 + $_ % 1000000007) % 1000000007 for map @$_, @stats;
my $stamp = join ".", $signature, $statistics =~ /^Pid: (\d+)/m, $keepalived_mtime, length $keepalived->{text}, int time / 60;
print_part "stamp", $stamp;
print_part "written", newest_mtime(@{ $haproxy->{files} }) || 0;
print_part "oversized", "" if $haproxy->{too_large};
# A file that was just changed may change again without getting a new timestamp.
if ($stamp ne $previous_stamp || grep time - $_->[4] < 3, @stats) {
    print_part "file", $haproxy->{text};
    print_part "paths", join "\n", @{ $haproxy->{files} };

    # Only variables that are part of an address leave the node.
    my $variables = config_variables $haproxy->{text};
    my @addresses = $haproxy->{text} =~ /^[ \t]*(?:bind|server[ \t]+\S+|server-template[ \t]+\S+[ \t]+\S+)[ \t]+(\S+)/mg;
    my %used = map { $_ => 1 } grep exists $variables->{$_}, map /\$\{?(\w+)/g, @addresses;
    print_part "variables", join "\n", map "$_=$variables->{$_}", sort keys %used;
    print_part "listening", scalar `ss -Hltn 2>/dev/null`;
    my @certificates = $statistics ? grep /^[^#*\s;][^\s;]*$/, split /\n/, send_command "show ssl cert" : ();
    splice @certificates, $MAX_CERTIFICATES if @certificates > $MAX_CERTIFICATES;
    my $details = send_commands map "show ssl cert $_", @certificates;
    print_part "certificates", join "", $details =~ /^((?:Filename|Status|notAfter|Subject): .*\n)/mg;
}
# The configuration that is pending confirmation ("trial") and the last automatic rollback, for one day.
for (qw(trial reverted)) { print_part $_, read_file "$state_dir/$_" if -e "$state_dir/$_" && -M _ < 1 }
my @followers = map {
    my $report = "/run/nascluster-follow/$_";
    my @fields = (s/\.json$//r, read_file("/etc/nascluster-follow/$_"), time - (stat $report)[9] < 30 ? read_file($report) : "");
    join "\t", map s/[^ -~]/ /gr, @fields;
} grep /\.json$/, list_folder "/etc/nascluster-follow";
print_part "followers", join "\n", @followers if @followers;
if ($statistics) {
    print_part "said", $statistics;
    print_part "readonly", "" unless $socket_used->{admin};
} else {
    my ($program) = grep -x, grep(/haproxy[^\/]*$/, $haproxy->{arguments}[0]), "/usr/sbin/haproxy";
    if ($program && open my $version, "-|", $program, "-v") { print_part "version", join "", <$version> }
    # HAProxy is running, but its stats socket did not reply.
    print_part "silent", $has_timed_out ? "hung" : "" if $haproxy->{pid};
}

print_part "links", scalar `ip -j addr` if $pid || $keepalived->{text} || $stamp ne $previous_stamp;
print_part "vrrp", $keepalived->{text};
print_part "vrrp_id", $keepalived->{id};
print_part "vrrp_limit", $keepalived->{limit} if $keepalived->{limit};
print_part "vrrp_runs", "" if $pid;
if ($can_dump) {
    # Wait until the dump is complete, that is, until its brackets are balanced.
    my $dump;
    for (1 .. ($keepalived->{text} !~ /vrrp_instance/ ? 3 : $fresh ? 100 : 25)) {
        ($dump) = map read_file($_), dumps_newer_than 0;
        last if $dump =~ /[\]}]\s*$/ && ($dump =~ tr/[{//) == ($dump =~ tr/]}//);
        select undef, undef, undef, 0.02;
    }
    print_part "routers", $dump;
}

# The baseline lets quick_poll.pl answer the next polls, until a path changes, the minute ends or the dump gets old.
my @paths = (@{ $haproxy->{files} }, grep(-d, @{ $haproxy->{arguments} }), $keepalived->{path}, @dump_paths);
push @paths, "$state_dir/trial", "$state_dir/reverted", "/etc/nascluster-follow", "/run/keepalived.pid";
push @paths, $pid ? "/proc/$pid/exe" : map "/sys/fs/cgroup$_/system.slice/keepalived.service", "", "/unified", "/systemd";
my $versions = file_versions @paths;
my ($socket_path) = $statistics ? $socket_used->{address} =~ m{^(?:unix@)?(/.+)} : ();
my $expires_at = $^T - $^T % 60 + 60;
my $dump_expires_at = newest_mtime(dumps_newer_than 0) + 60;
$expires_at = $dump_expires_at if $can_dump && $dump_expires_at < $expires_at;
# Timestamps cannot reveal a second change within the same second.
my $is_trackable = @paths <= $MAX_BASELINE_PATHS && !grep { m{[^\w./\@ -]} || (stat)[10] > $^T - 3 } @paths;
# The paths cover neither keepalived's includes, nor every way to start a stopped one, nor relative HAProxy folders.
$is_trackable &&= $pid ? $keepalived->{text} !~ /^\s*include/m && !$keepalived->{limit} : !$keepalived->{text};
$is_trackable &&= !grep $_ eq "-C", @{ $haproxy->{arguments} };
if ($socket_path && $is_trackable && !@followers) {
    my ($haproxy_pid) = $statistics =~ /^Pid: (\d+)/m;
    my $needs_links = $pid ? 1 : 0;
    print_part "baseline", join "\n", $^T, $expires_at, $socket_path, $haproxy_pid, $needs_links, $versions, @paths;
}
