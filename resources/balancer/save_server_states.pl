# Save the input of restore_server_states.pl. Argument: the file. Appended to service.pl and haproxy.pl.

my ($path) = @ARGV;
my $states = send_command("show servers state");
$states =~ /^# be_id/m or fail(1, "HAProxy does not answer");
mkdir $path =~ s{/[^/]*$}{}r;
my $file;
open($file, ">", $path) && print($file $states) && close($file) or fail(1, "cannot write $path: $!");
