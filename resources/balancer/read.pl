# What HAProxy and keepalived on this machine say, in one process: parts of "@NAME BYTES\n" and so many bytes, then a line end.
# Follows talk.pl and keepalived.pl. $ARGV[0]: the stamp of the last answer; what rarely changes is only sent where that is
# another one, or a minute old. $ARGV[1]: keepalived has to answer now.
my ($known, $fresh) = @ARGV;
my $home = "/var/lib/nascluster/haproxy";
my $MAX_CERTIFICATES = 500;
sub part { print "\@$_[0] ", length "$_[1]", "\n", $_[1], "\n" }

# keepalived writes down its state when it gets that signal, which takes a moment and is logged: so once a minute.
my $keepalived = keepalived;
my $pid = $keepalived->{pid};
my $dumps = $pid && text("/proc/$pid/status") =~ /^Sig(?:Blk|Cgt):\s*\w*[89a-f]\w{8}$/m;
my @dump_paths = $dumps ? dump_paths $keepalived : ();
my $configured = modified @{ $keepalived->{files} };
sub dumped { grep { my @stat = lstat; @stat && !$stat[4] && $stat[9] > $_[0] } @dump_paths }
if ($dumps && ($fresh || !dumped $configured > time - 60 ? $configured : time - 60)) {
    unlink @dump_paths;
    kill 36, $pid;
}

my $haproxy = haproxy;
my $said = talk "show info;show stat -1 7 -1";
my @stats = map [ (stat)[ 0, 1, 7, 9, 10 ] ], @{ $haproxy->{files} };
my $signature = 0;
$signature = ($signature * 31 + $_ % 1000000007) % 1000000007 for map @$_, @stats;
my $stamp = join ".", $signature, $said =~ /^Pid: (\d+)/m, $configured, length $keepalived->{text}, int time / 60;
part "stamp", $stamp;
part "written", modified(@{ $haproxy->{files} }) || 0;
part "oversized", "" if $haproxy->{too_large};
if ($stamp ne $known || grep time - $_->[4] < 3, @stats) {    # a file could change within that second
    part "file", $haproxy->{text};
    part "paths", join "\n", @{ $haproxy->{files} };

    # Only variables that are part of an address leave the node.
    my $variables = variables $haproxy->{text};
    my @addresses = $haproxy->{text} =~ /^[ \t]*(?:bind|server[ \t]+\S+|server-template[ \t]+\S+[ \t]+\S+)[ \t]+(\S+)/mg;
    my %used = map { $_ => 1 } grep exists $variables->{$_}, map /\$\{?(\w+)/g, @addresses;
    part "variables", join "\n", map "$_=$variables->{$_}", sort keys %used;
    part "listening", scalar `ss -Hltn 2>/dev/null`;
    my @certificates = $said ? grep /^[^#*\s;][^\s;]*$/, split /\n/, talk "show ssl cert" : ();
    splice @certificates, $MAX_CERTIFICATES if @certificates > $MAX_CERTIFICATES;
    my $details = talk_all map "show ssl cert $_", @certificates;
    part "certificates", join "", $details =~ /^((?:Filename|Status|notAfter|Subject): .*\n)/mg;
}
for (qw(trial reverted)) { part $_, text "$home/$_" if -e "$home/$_" && -M _ < 1 }    # what went back is news for a day
my @followers = map {
    my $report = "/run/nascluster-follow/$_";
    my @fields = (s/\.json$//r, text("/etc/nascluster-follow/$_"), time - (stat $report)[9] < 30 ? text($report) : "");
    join "\t", map s/[^ -~]/ /gr, @fields;
} grep /\.json$/, entries "/etc/nascluster-follow";
part "followers", join "\n", @followers if @followers;
if ($said) {
    part "said", $said;
    part "readonly", "" unless $socket_used->{admin};
} else {
    my ($program) = grep -x, grep(/haproxy[^\/]*$/, $haproxy->{arguments}[0]), "/usr/sbin/haproxy";
    if ($program && open my $version, "-|", $program, "-v") { part "version", join "", <$version> }
    part "silent", "" if $haproxy->{pid};
}

part "links", scalar `ip -j addr` if $pid || $keepalived->{text} || $stamp ne $known;
part "vrrp", $keepalived->{text};
part "vrrp_id", $keepalived->{id};
part "vrrp_limit", $keepalived->{limit} if $keepalived->{limit};
part "vrrp_runs", "" if $pid;
if ($dumps) {
    my $dump;
    for (1 .. ($keepalived->{text} !~ /vrrp_instance/ ? 3 : $fresh ? 100 : 25)) {
        ($dump) = map text($_), dumped 0;
        last if $dump =~ /[\]}]\s*$/ && ($dump =~ tr/[{//) == ($dump =~ tr/]}//);
        select undef, undef, undef, 0.02;
    }
    part "routers", $dump;
}
