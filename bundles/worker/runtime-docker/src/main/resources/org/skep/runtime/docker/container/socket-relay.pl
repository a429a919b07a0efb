# Listens on the socket that tasks mount, and forwards each connection to skepd's API socket.
# Usage: perl -e SCRIPT SOCKET API_SOCKET. Returns once SOCKET accepts connections, and leaves a process in the background.
# That process outlives skepd, and exits when SOCKET is deleted or replaced. Needs only perl-base.
use strict;
use warnings;
use IO::Select;
use IO::Socket::UNIX;
use POSIX ();

my ($path, $api) = @ARGV;
my $WAIT_SECONDS = 60;

my ($mode, $group) = (stat $api)[2, 5] or die "$api: $!\n";
unlink $path;
umask 0177;
my $listener = IO::Socket::UNIX->new(Local => $path, Listen => SOMAXCONN) or die "$path: $!\n";
chown -1, $group, $path;
chmod $mode & 0777, $path or die "$path: $!\n";
my $inode = (stat $path)[1];

exit 0 if fork // die "fork: $!\n";
POSIX::setsid();
open STDIN, '<', '/dev/null';
open STDOUT, '>', '/dev/null';
open STDERR, '>', '/dev/null';
$0 = "skep-socket-relay $path";
$SIG{CHLD} = $SIG{PIPE} = 'IGNORE';

my $select = IO::Select->new($listener);
while (((stat $path)[1] // 0) == $inode) {
    next unless $select->can_read(1);
    my $client = $listener->accept or next;
    my $child = fork // next;
    next if $child;
    close $listener;
    forward($client);
    exit 0;
}

sub forward {
    my ($client) = @_;
    # While skepd restarts, the client waits instead of failing.
    my $deadline = time + $WAIT_SECONDS;
    my $server;
    until ($server = IO::Socket::UNIX->new(Peer => $api)) {
        return if time > $deadline || !-e $path;
        select undef, undef, undef, 0.1;
    }
    # One process for each direction, so that a slow reader does not block the other direction.
    my $upload = fork // return;
    if (!$upload) {
        copy($client, $server);
        # A client may close only its sending side, as "docker run -i" does. If it closes both, the server must see that too.
        shutdown $server, 1;
        select undef, undef, undef, 1 while defined send $client, '', 0;
        shutdown $server, 2;
        return;
    }
    copy($server, $client);
    shutdown $_, 2 for $client, $server;
}

sub copy {
    my ($from, $to) = @_;
    while (my $length = sysread $from, my $data, 65536) {
        for (my $done = 0; $done < $length;) {
            $done += syswrite($to, $data, $length - $done, $done) // return;
        }
    }
}
