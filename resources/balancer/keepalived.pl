# Read keepalived's configuration files, and locate its state dump. Appended to service.pl.

my ($MAX_KEEPALIVED_BYTES, $MAX_KEEPALIVED_FILES, $MAX_INCLUDE_DEPTH) = (4 << 20, 1000, 10);
my ($BEGIN_INCLUDE, $END_INCLUDE) = ("#>>> included file ", "#<<< end of included file\n");
my $INCLUDE = qr/^[ \t]*include[rmwba]?[ \t]+"?([^"\s]+)/;

# The text of a file, with each included file between two markers after its include line.
# Dies with "depth" or "size" if that limit is exceeded.
sub with_includes {
    my ($path, $found, $depth) = @_;
    die "depth\n" if $depth > $MAX_INCLUDE_DEPTH;
    return "" unless -f $path;
    $found->{size} += -s _;
    die "size\n" if $found->{size} > $MAX_KEEPALIVED_BYTES || push(@{ $found->{files} }, $path) > $MAX_KEEPALIVED_FILES;
    my $text = "";
    for my $line (split /^/, read_file $path) {
        $text .= $line;
        my ($pattern) = $line =~ $INCLUDE or next;
        $pattern = $path =~ s{[^/]*$}{$pattern}r unless $pattern =~ m{^/};
        require File::Glob;
        for my $included (grep -f, File::Glob::bsd_glob($pattern, File::Glob::GLOB_BRACE())) {
            $text .= "\n" if substr($text, -1) ne "\n";
            $text .= "$BEGIN_INCLUDE$included\n" . with_includes($included, $found, $depth + 1);
            $text .= "\n" if substr($text, -1) ne "\n";
            $text .= $END_INCLUDE;
        }
    }
    $text;
}

# Add the configuration to a result of unit_command or running_command. `limit` names an exceeded limit, if any.
sub with_configuration {
    my ($command) = @_;
    my $path = option_value($command, "-f", "--use-file") || "/etc/keepalived/keepalived.conf";
    $path = "/$path" unless $path =~ m{^/};
    my $id = option_value($command, "-i", "--config-id") || read_file("/proc/sys/kernel/hostname") =~ s/[.\n].*//sr;
    my %found = (files => []);
    my $text = eval { with_includes $path, \%found, 0 };
    return { %$command, path => $path, id => $id, files => $found{files}, text => $text, limit => $@ =~ s/\n//r };
}

# The command line and configuration of the running keepalived, or else those of its next start.
sub keepalived {
    my $unit = unit_command "keepalived";
    with_configuration running_command("keepalived", $unit) || $unit;
}

# Where the running keepalived may write its JSON dump. Its /tmp may be a private one, and 2.3.3 ignores json_file_location.
sub dump_paths {
    my ($keepalived) = @_;
    my @paths = ("", $keepalived->{text} =~ /^[ \t]*json_file_location[ \t]+"?([^"\s]+)/m);
    my $instance = join "_", map $keepalived->{text} =~ /^[ \t]*$_[ \t]+(\w[\w.-]*)/m, qw(net_namespace instance);
    for (@paths) {
        $_ .= "keepalived.json" if m{(^|/)$};
        $_ = ($keepalived->{environment}{TMPDIR} || "/tmp") . "/$_" unless m{^/};
    }
    push @paths, map s{(\.[^./]*|)$}{.$instance$1}r, @paths if $instance;
    map "/proc/$keepalived->{pid}/root$_", @paths;
}
