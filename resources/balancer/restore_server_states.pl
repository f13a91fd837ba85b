# Wait for the new worker after a reload, and restore the servers' runtime states. Appended to service.pl and haproxy.pl.
# Standard input is the old worker's reply to "show info;show servers state". Without the first, any worker will do.

$SIG{TERM} = "DEFAULT";
# Bits of the columns srv_admin_state and srv_check_state.
my ($FORCED_MAINT, $CONFIGURED_MAINT, $FORCED_DRAIN, $CHECK_ENABLED) = (1, 4, 8, 4);

sub parse_server_states {
    my %servers;
    for (split /\n/, $_[0]) {
        my @fields = split / /;
        next unless @fields > 18 && $fields[0] =~ /^\d+$/;
        my %server;
        @server{qw(address running admin weight configured_weight check port)} = @fields[ 4 .. 8, 13, 18 ];
        $servers{"$fields[1]/$fields[3]"} = \%server;
    }
    \%servers;
}

my $input = join "", <STDIN>;
my ($old_pid) = $input =~ /^Pid: (\d+)/m;
my $before = parse_server_states $input;
my (@commands, %marked_down);
for my $name (sort keys %$before) {
    my $admin = $before->{$name}{admin};
    if ($admin & $FORCED_MAINT) {
        push @commands, "set server $name state maint" unless $admin & $CONFIGURED_MAINT;
        next;
    }
    if ($admin & $FORCED_DRAIN) { push @commands, "set server $name state drain" }
    elsif ($admin & $CONFIGURED_MAINT) { push @commands, "set server $name state ready" }
    next if $before->{$name}{running} || !($before->{$name}{check} & $CHECK_ENABLED);
    next if $admin & ~($FORCED_DRAIN | $CONFIGURED_MAINT);
    push @commands, "set server $name health down";
    $marked_down{$name} = 1;
}

# The first commands are sent with every poll for the new worker, so that it gets them as early as possible.
my $first_batch = join ";", "show info", splice @commands, 0, 50;
my $tries = 3000;
until (send_command($first_batch) =~ /^Pid: (\d+)/m && $1 != $old_pid) {
    exit 1 unless --$tries;
    select undef, undef, undef, 0.005;
}
send_commands @commands;

my $after = parse_server_states send_command "show servers state";
my @corrections;
for my $name (grep $after->{$_}, sort keys %$before) {
    my ($old, $new) = ($before->{$name}, $after->{$name});
    my $same_check = $new->{check} & $CHECK_ENABLED && "@$old{qw(address port)}" eq "@$new{qw(address port)}";
    push @corrections, "set server $name health up" if $marked_down{$name} && !$same_check;
    next if $old->{configured_weight} != $new->{configured_weight} || $old->{weight} == $new->{weight};
    push @corrections, "set server $name weight $old->{weight}";
}
send_commands @corrections;
