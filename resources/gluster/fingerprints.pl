# Print "@entry GFID FINGERPRINT" for files and directories of a brick that are not pending heal. Changes nothing.
# Arguments: the brick, then GFIDs. Without GFIDs, it takes the entries that changed last.
use strict;
my ($brick, @gfids) = @ARGV;
my $COUNT = 64;
my $SEARCH_SECONDS = 600;
my $SETTLING_SECONDS = 5;    # A newer change may be about to be listed as pending.
my $MAX_HASHED_BYTES = 64 << 20;
chdir $brick or die "$brick: $!\n";
my $settled_before = time - $SETTLING_SECONDS;

sub names {
    opendir(my $directory, $_[0]) or return ();
    return sort grep { !/^\.(\.?$|glusterfs|trashcan$)/ } readdir $directory;
}

sub handle { return join '/', '.glusterfs', substr($_[0], 0, 2), substr($_[0], 2, 2), $_[0] }

sub is_pending { return -e ".glusterfs/indices/dirty/$_[0]" || -e ".glusterfs/indices/xattrop/$_[0]" }

sub output_of {
    open(my $output, '-|', @_) or die "$_[0]: $!\n";
    return join '', <$output>;
}

sub keep_newest {
    my ($times) = @_;
    my @sorted = sort { $times->{$b} <=> $times->{$a} } keys %$times;
    delete @$times{ @sorted[ $COUNT .. $#sorted ] };
}

# Clients can set the modification time, and GlusterFS's own attributes move the change time, so both count.
sub newest_entries {
    my (%modified, %changed);
    my $end = time + $SEARCH_SECONDS;
    for my $first (grep { length == 2 } names('.glusterfs')) {
        for my $second (names(".glusterfs/$first")) {
            last if time >= $end;
            for my $gfid (grep { !/^00000000-0000-.*[^1]$/ } names(".glusterfs/$first/$second")) {
                my $path = handle($gfid);
                # A directory's handle is a symbolic link to its parent's. A link file of DHT has only the sticky bit.
                next if -l $path && $gfid !~ /^00000000-0000/ && readlink($path) !~ m{^\.\./\.\./\w\w/\w\w/};
                # The self-heal daemon keeps its own directory on the bricks that it reaches, and never heals it.
                next if -l $path && readlink($path) =~ m{/[0-]+1/\.glusterfs-anonymous-inode-};
                my ($mode, $links, $mtime, $ctime) = (stat $path)[ 2, 3, 9, 10 ];
                next unless -d _ || (-f _ && $links > 1 && ($mode & 07777) != 01000);
                next if $ctime > $settled_before || is_pending($gfid);
                $modified{$gfid} = $mtime < $ctime ? $mtime : $ctime;
                $changed{$gfid} = $ctime;
            }
        }
        keep_newest($_) for \%modified, \%changed;
    }
    return sort keys %{ { %modified, %changed } };
}

sub fingerprint {
    my ($path) = @_;
    my ($mode, $user, $group, $size) = (stat $path)[ 2, 4, 5, 7 ];
    return 'missing' unless $mode;
    if (-d _) {
        my $hash = 0;
        for my $name (names($path)) {
            $hash = ($hash * 257 + $_) % 2147483647 for unpack 'C*', "$name/";
        }
        return "directory $hash";
    }
    my $content;
    if ($size <= $MAX_HASHED_BYTES) {
        ($content) = output_of('md5sum', $path) =~ /^(\w+)/;
    } else {    # The modification time in this attribute is the client's, and so the same on all replicas.
        ($content) = output_of(qw(getfattr -e hex -n trusted.glusterfs.mdata), $path) =~ /=0x\w{50}(\w{16})/;
    }
    return "file $mode:$user:$group $size:$content";
}

for my $gfid (@gfids ? @gfids : newest_entries()) {
    my $fingerprint = fingerprint(handle($gfid));
    next if is_pending($gfid);
    next if !@gfids && ($fingerprint eq 'missing' || ((stat handle($gfid))[10] // time) > $settled_before);
    print "\@entry $gfid $fingerprint\n";
}
print "\@backlog\n" if grep { !/^xattrop-/ } names('.glusterfs/indices/xattrop');
print "\@end\n";
