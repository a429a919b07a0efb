# Pauses the descendants of processes. This is a separate process, so that the tasks continue if skepd dies or hangs.
#
#   pause SECONDS PID...   prints "paused" when all descendants have stopped, and resumes them when the input ends.
#                          Exits with status 2 if the time limit has passed before that.
#   resume PID...          resumes all descendants, after a "pause" was killed
use strict;
use warnings;
use POSIX ();

my $mode = shift @ARGV;
my $deadline = $mode eq 'pause' ? uptime() + shift @ARGV : 0;
my %known = map { $_ => 1 } @ARGV;
# Children come before their parents, because a shell would report a child that it finds stopped.
my @stopped;
END { kill 'CONT', @stopped }

if ($mode eq 'resume') {
    while (my @children = next_generation()) { unshift @stopped, @children }
    exit 0;
}

POSIX::setsid();
$SIG{$_} = sub { fail("the pause ended with the signal $_[0]") } for qw(HUP INT PIPE QUIT TERM);
$| = 1;
while (my @children = next_generation()) {
    for my $pid (grep { is_running($_) } @children) {
        unshift @stopped, $pid;
        kill('STOP', $pid) or $!{ESRCH} or fail("cannot pause process $pid: $!");
    }
    wait_for_input(0.001) and exit 1 while grep { is_running($_) } @children;
}
print "paused\n";
1 until wait_for_input($deadline - uptime());
exit 0;

sub fail {
    print STDERR "$_[0]\n";
    exit 1;
}

sub wait_for_input {
    my ($seconds) = @_;
    exit 2 if uptime() >= $deadline;
    vec(my $input = '', fileno(STDIN), 1) = 1;
    return select($input, undef, undef, $seconds) > 0;
}

sub next_generation {
    my @children = grep { !$known{$_} && $known{ (stat_fields("/proc/$_"))[1] // 0 } } numbers_in('/proc');
    $known{$_} = 1 for @children;
    return @children;
}

# A thread stops only after its current system call.
sub is_running {
    my ($pid) = @_;
    return grep { ((stat_fields("/proc/$pid/task/$_"))[0] // 'X') !~ /[TtZX]/ } numbers_in("/proc/$pid/task");
}

sub numbers_in {
    opendir(my $directory, $_[0]) or return;
    return grep { /^\d+$/ } readdir $directory;
}

# Returns the fields that follow the process name, which may contain any character.
sub stat_fields {
    return split / /, read_file("$_[0]/stat") =~ s/^.*\) //sr;
}

sub uptime {
    return (split / /, read_file('/proc/uptime'))[0];
}

sub read_file {
    open(my $in, '<', $_[0]) or return '';
    local $/;
    return <$in> // '';
}
