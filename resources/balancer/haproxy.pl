# Read HAProxy's configuration files, and send commands to its stats socket. Appended to service.pl.

my ($MAX_HAPROXY_BYTES, $MAX_HAPROXY_FILES) = (8 << 20, 1000);

# The files that HAProxy loads with these arguments, in order. From a directory it loads *.cfg.
sub haproxy_files {
    my @arguments = @_;
    my ($base, @named) = ("");
    while (defined(my $argument = shift @arguments)) {
        if ($argument eq "-f") { push @named, shift @arguments }
        elsif ($argument eq "-C") { $base = shift @arguments }
        elsif ($argument eq "--") { push @named, splice @arguments }
    }
    @named = "/etc/haproxy/haproxy.cfg" unless @named;
    map {
        my $path = m{^/} ? s{/+$}{}r : "$base/$_";
        -d $path ? grep -f, map "$path/$_", grep /\.cfg$/, list_folder $path : $path;
    } @named;
}

# All files as one text: each but the first begins with a line ".file PATH".
sub joined_files {
    my ($first, @others) = @_;
    my $text = -f $first ? read_file $first : "";
    for my $path (@others) {
        $text .= "\n" if length $text && substr($text, -1) ne "\n";
        $text .= ".file $path\n" . (-f $path ? read_file $path : "");
    }
    $text;
}

# Add the paths and the text of the configuration to a result of unit_command or running_command.
sub with_files {
    my ($command) = @_;
    my @files = haproxy_files @{ $command->{arguments} };
    my $size = 0;
    $size += -s for @files;
    my $too_large = $size > $MAX_HAPROXY_BYTES || @files > $MAX_HAPROXY_FILES;
    return { %$command, files => \@files, too_large => $too_large, text => $too_large ? "" : joined_files @files };
}

# The pid, arguments, environment, files and text of the running HAProxy, or else those of its next start.
my $cached_haproxy;
sub haproxy {
    $cached_haproxy ||= do {
        my $unit = unit_command "haproxy";
        my $running = running_command("haproxy", $unit) || running_command("haproxy", $unit, grep /^\d+$/, list_folder "/proc");
        with_files $running || $unit;
    };
}

# HAProxy's environment after the setenv and presetenv lines of a configuration.
sub config_variables {
    my ($text) = @_;
    my %variables = %{ haproxy->{environment} };
    while ($text =~ /^[ \t]*(pre)?setenv[ \t]+(\w+)[ \t]+"?([^"\s]*)/mg) {
        my ($preset, $name, $value) = ($1, $2, $3);
        $variables{$name} = expand_variables($value, \%variables) unless $preset && exists $variables{$name};
    }
    \%variables;
}

sub expand_variables {
    my ($word, $variables) = @_;
    $word =~ s/\$\{(\w+)(?:-([^}]*))?\}|\$(\w+)/exists $variables->{"$1$3"} ? $variables->{"$1$3"} : $2/ge;
    $word =~ tr/"'//dr;
}

# The stats sockets of a configuration, those with "level admin" first.
sub stats_sockets {
    my ($text) = @_;
    my $variables = config_variables $text;
    my @found;
    while ($text =~ /^[ \t]*stats[ \t]+socket[ \t]+(\S+)([^#\n]*)/mg) {
        my ($address, $options) = ($1, $2);
        push @found, { address => expand_variables($address, $variables), admin => scalar $options =~ /\blevel\s+admin\b/ };
    }
    (grep($_->{admin}, @found), grep(!$_->{admin}, @found));
}

# Connect to an address in HAProxy's syntax. AF_UNIX and SOCK_STREAM are written as 1, to avoid loading Socket.
sub connect_to {
    my ($address) = @_;
    my $connection;
    if (my ($abstract, $path) = $address =~ m{^(?:(abns@)|unix@|(?=/))(.+)}) {
        $path = "\0$path" if $abstract;
        return socket($connection, 1, 1, 0) && connect($connection, pack "Sa108", 1, $path) && $connection;
    }
    my ($host, $port) = $address =~ /^(?:\w+@)?\[?(.*?)\]?:(\d+)$/ or return;
    require Socket;
    $host = "127.0.0.1" if $host =~ /^\*?$/;
    my (undef, $found) = Socket::getaddrinfo($host, $port, { socktype => 1 });
    $found && socket($connection, $found->{family}, 1, 0) && connect($connection, $found->{addr}) && $connection;
}

# Send a line to the first stats socket that accepts a connection. Return the reply, or "" after a timeout.
my (@sockets, $socket_used);
sub send_command {
    my ($line) = @_;
    @sockets = (stats_sockets(haproxy->{text}), { address => "/run/haproxy/admin.sock", admin => 1 }) unless @sockets;
    local $SIG{ALRM} = sub { die };
    local $SIG{PIPE} = "IGNORE";
    alarm 3;
    my $answer = eval {
        for my $socket (@sockets) {
            my $connection = connect_to $socket->{address} or next;
            $socket_used = $socket;
            syswrite $connection, "$line\n";
            local $/;
            return scalar <$connection>;
        }
    };
    alarm 0;
    $answer || "";
}

# Send the commands in batches, because a line has to fit into HAProxy's buffer.
sub send_commands {
    my @commands = @_;
    my $answers = "";
    while (my @batch = splice @commands, 0, 50) {
        $answers .= send_command(join ";", @batch) || "HAProxy does not answer\n";
    }
    $answers;
}
