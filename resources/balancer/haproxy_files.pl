# Check and replace HAProxy's configuration files. Appended to service.pl and haproxy.pl.
# $ARGV[0] names one of the actions at the end. Exit statuses: see `rejection_error` in commands.py.

use Socket qw(:DEFAULT :addrinfo IPPROTO_IPV6 IPV6_V6ONLY SO_REUSEPORT);

my ($NEW, $OLD) = (".nascluster-new", ".nascluster-old");    # sibling_path each file, so that a rename replaces it
my @targets = map resolve_links($_), @{ haproxy->{files} };

# Run "haproxy -c" on the files with the service's options and environment. Return "" if they are valid.
sub config_errors {
    my ($command, @files) = @_;
    my ($program, @arguments) = @{ $command->{arguments} };
    my @options = map split(/\0/), join("\0", "", @arguments) =~ /\0(-[CL]\0[^\0]+|-d[a-zA-Z][^\0]*)/g;
    local %ENV = (PATH => $ENV{PATH}, %{ $command->{environment} });
    delete @ENV{ grep /^(HAPROXY_(MWORKER|PROCESSES|CFGFILES|MASTER_CLI|CLI$|LOAD_SUCCESS|STARTUP)|NOTIFY_SOCKET)/, keys %ENV };
    $program = "haproxy" unless $program =~ m{^/.*haproxy[^/]*$};
    open my $output, "-|", "sh", "-c", 'cd / && exec "$@" 2>&1', "sh", $program, "-c", @options, map { ("-f", $_) } @files;
    my $messages = join "", <$output>;
    close $output ? "" : $messages || "haproxy -c failed";
}

# The TCP addresses that a configuration binds, as [host, port, v6only]. Those inside an .if are skipped.
sub bind_addresses {
    my ($text) = @_;
    my $variables = config_variables $text;
    my ($depth, @binds);
    for my $section (split /^(?=[ \t]*(?:frontend|listen|backend|defaults|global|peers|log-forward)\b)/m, $text) {
        my $disabled = $section =~ /^[ \t]*disabled\b/m;
        for (split /\n/, $section) {
            $depth++ if /^\s*\.if\b/;
            $depth-- if /^\s*\.endif\b/;
            my ($addresses, $options) = /^\s*bind\s+([^\s#]+)([^#]*)/ or next;
            next if $depth || $disabled || $options =~ /\b(transparent|namespace|interface)\b/;
            for my $address (split /,/, expand_variables $addresses, $variables) {
                my ($host, $low, $high) = $address =~ m{^(?:(?:ipv|tcp)[46]?@)?\[?([^@/]*?)\]?:(\d+)(?:-(\d+))?$} or next;
                $host = $address =~ /^\w+6@/ ? "::" : "0.0.0.0" if $host =~ /^\*?$/;
                next if $low > 65535 || $high > 65535;
                push @binds, map [$host, $_, scalar $options =~ /\bv6only\b/], $low .. $high || $low;
            }
        }
    }
    @binds;
}

# Try to bind each new address as HAProxy will, and return the first error or "".
# This is checked in advance because a new process that cannot bind pauses all listeners of the old one.
sub bind_error {
    my ($text) = @_;
    my ($started) = send_command("show info") =~ /^Start_time_sec: (\d+)/m;
    my @bound = $started >= newest_mtime(@targets) ? bind_addresses haproxy->{text} : ();
    my $exclusive = haproxy->{text} =~ /^[ \t]*noreuseport\b/m;
    my %bound = map { ($exclusive ? $_->[1] : "$_->[0]:$_->[1]") => 1 } @bound;
    for (bind_addresses $text) {
        my ($host, $port, $v6only) = @$_;
        next if $bound{"$host:$port"} || $bound{$port};
        my (undef, $found) = getaddrinfo $host, $port, { socktype => SOCK_STREAM };
        $found && socket my $probe, $found->{family}, SOCK_STREAM, 0 or next;
        setsockopt $probe, SOL_SOCKET, $_, 1 for SO_REUSEADDR, SO_REUSEPORT;
        setsockopt $probe, IPPROTO_IPV6, IPV6_V6ONLY, 1 if $v6only;
        return "cannot bind $host:$port ($!)" unless bind $probe, $found->{addr};
    }
    "";
}

# Write each changed file next to the original, then check the resulting configuration.
sub stage {
    my ($text) = @_;
    my ($first, @rest) = split /^\.file (.*?)\r?\n/m, $text, -1;
    my @paths = (haproxy->{files}[0], @rest[ grep $_ % 2 == 0, 0 .. $#rest ]);
    my @contents = ($first, @rest[ grep $_ % 2, 0 .. $#rest ]);
    "@paths" eq "@{ haproxy->{files} }" or fail 13, join ", ", @{ haproxy->{files} };
    grep $_->{admin}, stats_sockets $text or fail 11, "no stats socket";
    my @checked = @targets;
    for my $index (grep $contents[$_] ne read_file($targets[$_]), 0 .. $#targets) {
        $checked[$index] .= $NEW;
        write_replacement $checked[$index], $targets[$index], $contents[$index] or fail 4, "cannot write $checked[$index]";
    }
    my $errors = config_errors haproxy, @checked;
    fail 5, $errors =~ s/\Q$NEW//gr if $errors;
    my $bind_error = bind_error $text;
    fail 14, $bind_error if $bind_error;
}

# Fail unless HAProxy would start with its current configuration at the next boot.
sub check_boot {
    my $unit = unit_command "haproxy";
    $unit = haproxy if $unit->{arguments}[0] !~ /haproxy[^\/]*$/;    # started by a wrapper
    my @files = haproxy_files @{ $unit->{arguments} };
    my $errors = config_errors $unit, @files;
    fail 5, $errors if $errors;
    fail 13, join ", ", @files if joined_files(@files) ne haproxy->{text};
}

my %actions = (
    print   => sub { print haproxy->{text} },
    stage   => sub { stage read_file $ARGV[1] },
    boot    => \&check_boot,
    discard => sub { unlink map "$_$NEW", @targets },
    cleanup => sub { unlink map "$_$OLD", @targets },
    backup  => sub { unlink "$_$OLD" for @targets; link $_, "$_$OLD" or exit 1 for grep -e "$_$NEW", @targets },
    install => sub { rename "$_$NEW", $_ for @targets },
    restore => sub { rename "$_$OLD", $_ for @targets },
);
fail 4, "the configuration is too large" if haproxy->{too_large};
$actions{ $ARGV[0] }->();
