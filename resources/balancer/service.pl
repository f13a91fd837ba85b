# Find a service's command line and environment, from its running process or from its systemd unit.
# The other Perl scripts of this folder are appended to this one. They need only perl-base.

sub read_file {
    open my $in, "<", $_[0] or return "";
    local $/;
    my $content = <$in>;
    defined $content ? $content : "";
}

sub list_folder {
    opendir my $folder, $_[0] or return;
    sort grep !/^\./, readdir $folder;
}

# Split a value of a unit file into words and remove their quotes.
sub unit_words {
    map { s/"([^"]*)"|'([^']*)'/$1$2/gr } $_[0] =~ /((?:"[^"]*"|'[^']*'|\S)+)/g;
}

# The KEY=VALUE lines of a unit file or environment file, as pairs.
sub read_assignments {
    map { /^\s*(\w+)\s*=\s*(.*\S|)/ ? [$1, $2] : () } split /\n/, read_file($_[0]) =~ s/\\\n/ /gr;
}

# The command line and environment of the next start, from the unit, its drop-ins and its environment files.
sub unit_command {
    my ($name) = @_;
    my @units = map "$_/systemd/system/$name.service", qw(/etc /run /usr/local/lib /usr/lib /lib);
    my ($unit) = grep -e, @units;
    my (%drop_ins, %environment, @environment_files, $command);
    for my $folder (map "$_.d", reverse @units) {
        $drop_ins{$_} = "$folder/$_" for grep /\.conf$/, list_folder $folder;
    }
    for (map read_assignments($_), $unit, @drop_ins{sort keys %drop_ins}) {
        my ($key, $value) = @$_;
        if ($key eq "ExecStart") {
            $command = $value =~ s/^[-+!:]+//r;
        } elsif ($key eq "Environment") {
            %environment = $value eq "" ? () : (%environment, map /^(\w+)=(.*)/, unit_words $value);
        } elsif ($key eq "EnvironmentFile") {
            @environment_files = $value eq "" ? () : (@environment_files, $value =~ s/^-//r);
        }
    }
    $environment{$_->[0]} = $_->[1] =~ s/^(["'])(.*)\1$/$2/r for map read_assignments($_), @environment_files;
    my @arguments = map { /^\$(\w+)$/ ? unit_words($environment{$1}) : s/\$\{(\w+)\}/$environment{$1}/gr }
        unit_words $command;
    return { arguments => \@arguments, environment => \%environment };
}

# The value of the last of these options: "-f X", "-fX", "--use-file X" or "--use-file=X".
sub option_value {
    my ($command, $short, $long) = @_;
    my @values = join("\0", @{ $command->{arguments} }) =~ /\0(?:$short\0?|$long[=\0])([^\0]+)/g;
    $values[-1];
}

# Whether the process runs the named program. Processes in containers do not count.
sub is_process {
    my ($pid, $name) = @_;
    $pid && readlink("/proc/$pid/exe") =~ m{/$name[^/]*$} && readlink("/proc/$pid/ns/pid") eq readlink "/proc/self/ns/pid";
}

# The main process of the service with its command line and environment; nothing if it does not run.
sub running_command {
    my ($name, $unit, @more_pids) = @_;
    my @pid_files = (option_value($unit, "-p", "--pid"), "/run/$name.pid", "/run/$name/$name.pid");
    my @groups = map "/sys/fs/cgroup$_/system.slice/$name.service/cgroup.procs", "", "/unified", "/systemd";
    my ($pid) = grep is_process($_, $name), map(read_file($_) =~ /(\d+)/g, @pid_files, @groups), @more_pids or return;
    while (my ($parent) = read_file("/proc/$pid/status") =~ /^PPid:\s*(\d+)/m) {
        last unless is_process $parent, $name;
        $pid = $parent;
    }
    my @arguments = split /\0/, read_file "/proc/$pid/cmdline" or return;
    my %environment = map /^([^=]+)=(.*)/s, split /\0/, read_file "/proc/$pid/environ";
    return { pid => $pid, arguments => \@arguments, environment => \%environment };
}

sub newest_mtime {
    my ($newest) = sort { $b <=> $a } map { (stat)[9] } @_;
    $newest;
}

# The file that a chain of symbolic links ends at.
sub resolve_links {
    my ($path) = @_;
    for (1 .. 20) {
        my $link = readlink $path or last;
        $path = $link =~ m{^/} ? $link : $path =~ s{[^/]*$}{$link}r;
    }
    $path;
}

# Write a file with the owner and permissions of the original that it will replace.
sub write_replacement {
    my ($path, $original, $content) = @_;
    system("cp", "--attributes-only", "--preserve=all", $original, $path) == 0 or return 0;
    open my $out, ">", $path or return 0;
    print $out $content;
    close $out;
}

sub fail {
    my ($status, $reason) = @_;
    print STDERR "$reason\n";
    exit $status;
}
