# Check and replace keepalived's configuration files. Appended to service.pl and keepalived.pl.
# $ARGV[0] names one of the actions at the end.

my $keepalived = $ARGV[0] eq "boot" ? with_configuration unit_command "keepalived" : keepalived;
my $main_path = $keepalived->{path};
fail 1, "$main_path is too large, or its includes are nested too deeply" if $keepalived->{limit};

# The reverse of with_includes: path => content.
sub split_files {
    my ($text) = @_;
    my @open = ([ $main_path, "" ]);
    my %contents;
    for my $line (split /^/, $text) {
        if ($line =~ /^\Q$BEGIN_INCLUDE\E(.*)/) {
            push @open, [ $1, "" ];
        } elsif ($line eq $END_INCLUDE && @open > 1) {
            my ($path, $content) = @{ pop @open };
            fail 1, "$path is included twice" if exists $contents{$path} && $contents{$path} ne $content;
            $contents{$path} = $content;
        } else {
            $open[-1][1] .= $line;
        }
    }
    return (%contents, $main_path => $open[0][1]);
}

# The path for a temporary or backup copy. Except for the main file's backup it is hidden, so that no include matches it.
sub sibling_path {
    my ($path, $suffix) = @_;
    $path eq $main_path && $suffix eq "old" ? "$path.old" : resolve_links($path) =~ s{([^/]*)$}{.$1.$suffix}r;
}

# Replace the files that differ from this text. Each is written in full before the first is replaced.
sub install {
    my %new = split_files $_[0];
    my %old = split_files $keepalived->{text};
    my @changed = grep $new{$_} ne $old{$_}, sort keys %new;
    for my $path (@changed) {
        next if exists $old{$path} && write_replacement(sibling_path($path, "new"), $path, $new{$path})
            && system("cp", "-p", $path, sibling_path $path, "old") == 0;
        unlink map sibling_path($_, "new"), @changed;
        fail 1, "cannot write $path";
    }
    rename sibling_path($_, "new"), resolve_links $_ for @changed;
    print "$_\n" for @changed;
}

# The errors that keepalived finds in this text, without line numbers.
# Script users are replaced with root, because 2.2.7 aborts the check otherwise.
sub config_errors {
    my ($text) = @_;
    my $path = sibling_path $main_path, "test$$";
    umask 077;
    open my $out, ">", $path or fail 1, "cannot write $path";
    print $out map s/^(\s*(?:script_)?user)\s.*/$1 root/r, grep $_ !~ $INCLUDE, split /^/, $text;
    close $out or unlink($path), fail 1, "cannot write $path";
    my @command = ("keepalived", "--config-test", "--use-file=$path", "--config-id=$keepalived->{id}");
    open my $output, "-|", "sh", "-c", 'exec "$@" 2>&1', "sh", @command;
    my @lines = <$output>;
    my $accepted = close $output;
    unlink $path;
    $accepted ? () : grep !/^SECURITY VIOLATION/, map s/^\([^)]*Line \d+\) //r, @lines;
}

sub print_new_errors {
    my %known = map { $_ => 1 } config_errors $keepalived->{text};
    print grep !$known{$_}++, config_errors $_[0];
}

# Check the files for the next start, and print the config ID and their text.
# keepalived starts despite most errors, so files that are unchanged since its start are not checked.
sub check_boot {
    my $running = keepalived;
    if ($running->{pid}) {
        my ($booted) = read_file("/proc/stat") =~ /^btime (\d+)/m;
        my $ticks = (split / /, read_file("/proc/$running->{pid}/stat") =~ s/.*\) //sr)[19];
        my $unchanged = $running->{path} eq $main_path && newest_mtime(@{ $keepalived->{files} }) < int($booted + $ticks / 100);
        my @errors = $unchanged || $keepalived->{text} !~ /\S/ ? () : config_errors $keepalived->{text};
        fail 5, join "", @errors if @errors;
    }
    print "$keepalived->{id}\n$keepalived->{text}";
}

my %actions = (
    path    => sub { print $main_path },
    print   => sub { print $keepalived->{text} },
    errors  => sub { print_new_errors read_file $ARGV[1] },
    install => sub { install read_file $ARGV[1] },
    restore => sub { rename sibling_path($_, "old"), resolve_links $_ for split /\n/, $ARGV[1] },
    expire  => sub { unlink dump_paths $keepalived if $keepalived->{pid} },
    boot    => \&check_boot,
);
$actions{ $ARGV[0] }->();
