# Print a line "@brick" with tab-separated fields for each GlusterFS brick in a directory. Changes nothing.
# Arguments: a label for the output, the directory, how many levels to descend, the seconds to spend on a brick's files.
# It needs only perl-base, since a fresh system has no getfattr.
use strict;
my ($label, $top, $depth, $seconds) = @ARGV;
my $SAMPLE_SIZE = 64;
my $directories_left = 5000;

require Config;
my %lgetxattr = (x86_64 => 192, aarch64 => 9, riscv64 => 9, i686 => 230, arm => 230, powerpc64le => 213, s390x => 228);
my ($architecture) = $Config::Config{archname} =~ /^([^-]+)/;
my $call = $lgetxattr{$architecture} or die "Extended attributes cannot be read on $architecture.\n";

sub attribute {
    my ($path, $name) = @_;
    my $value = "\0" x 64;
    my $length = syscall($call, $path, $name, $value, 64);
    return $length > 0 ? unpack('H*', substr($value, 0, $length)) : '';
}

sub entries {
    opendir(my $directory, $_[0]) or return ();
    return sort grep { !/^\./ } readdir $directory;
}

# Walk the files in the order of their GFIDs, which are random, so that the bricks of one set yield the same sample.
sub examine_files {
    my $internal = "$_[0]/.glusterfs";
    my $end = time + $seconds;
    my $last_active = (stat "$internal/health_check")[9] || 0;
    my $last_synced = 0;
    my (@sample, @synced);
    WALK: for my $first (grep { length == 2 } entries($internal)) {
        for my $second (entries("$internal/$first")) {
            last WALK if !$seconds || (time >= $end && @sample == $SAMPLE_SIZE);
            for my $gfid (grep { !/^00000000-0000/ } entries("$internal/$first/$second")) {
                my $path = "$internal/$first/$second/$gfid";
                # A directory is a symbolic link to its parent's GFID. A link file of DHT has only the sticky bit.
                next if -l $path && readlink($path) !~ m{^\.\./\.\./\w\w/\w\w/};
                # The self-heal daemon keeps its own directory on the bricks that it reaches, and never heals it.
                next if -l $path && readlink($path) =~ m{/[0-]+1/\.glusterfs-anonymous-inode-};
                my ($mode, $modified, $changed) = (stat $path)[2, 9, 10];
                next if !$mode || ($mode & 07777) == 01000;
                my $is_file = -f _;
                my $is_synced = !-e "$internal/indices/dirty/$gfid" && !-e "$internal/indices/xattrop/$gfid";
                $modified = $changed if $changed < $modified;
                $is_synced = 0 if $changed > time - 5;    # It may be about to be listed.
                $last_active = $modified if $modified > $last_active;
                $last_synced = $modified if $is_synced && $modified > $last_synced;
                push @sample, $gfid if $is_file && @sample < $SAMPLE_SIZE;
                push @synced, $gfid if $is_file && $is_synced && @synced < $SAMPLE_SIZE;
            }
        }
    }
    return ($last_active, $last_synced, "@sample", "@synced");
}

my @level = ('');
for (0 .. $depth) {
    my @below;
    for my $relative (@level) {
        my $path = "$top$relative/.";
        if (my $volume = attribute($path, 'trusted.glusterfs.volume-id')) {
            my $range = substr(attribute($path, 'trusted.glusterfs.dht'), -16);
            print '@brick ', join("\t", $label, $relative, $range, examine_files($path), $volume), "\n";
        } elsif ($depth && $directories_left-- > 0) {
            my $device = (stat $path)[0];
            push @below, map { "$relative/$_" } grep { !/\s/ && (lstat "$path/$_")[0] == $device && -d _ } entries($path);
        }
    }
    @level = @below;
}
