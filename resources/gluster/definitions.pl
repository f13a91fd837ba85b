# Prints a checksum of everything that `gluster pool list` and `gluster volume info` depend on, or fails.
# Follows glusterd.pl.

my $store = "/var/lib/glusterd";
text("/etc/glusterfs/glusterd.vol") =~ m{^\s*option working-directory $store/?\s*$}m or exit 1;
# On a full disk, glusterd may know of changes that it could not store.
`stat -f -c %a $store` > 256 or exit 1;

my ($peers) = pool_list 0.25 or exit 1;
my @volumes = sort grep !/^\.\.?$/, entries "$store/vols";
my @definitions = map text("$store/vols/$_/info") || exit(1), @volumes;
my @snapshots = sort +entries("$store/snaps");
my $started_at = (stat $GLUSTERD_SOCKET)[10];

open my $checksum, "|-", "sha256sum" or exit 1;
print $checksum join "\0", $peers, $started_at, text("$store/options"), @volumes, @definitions, @snapshots;
close $checksum or exit 1;
