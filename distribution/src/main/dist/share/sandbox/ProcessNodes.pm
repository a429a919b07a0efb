# Runs each node as a skepd of the user, with its own state directory and loopback address.
package ProcessNodes;
use strict;
use warnings;
use Fcntl qw(O_CREAT O_WRONLY);
use POSIX qw(WNOHANG);
use Processes;
use Sandbox;

sub node_address { address($_[1]) }
sub manager_address { address($_[1]) . ":$sandbox{port}" }

sub create {
    for my $node (nodes()) {
        my $address = address($node);
        write_file("$dir/$node.conf", <<"END", $sandbox{engine} ? "docker-host = $sandbox{engine}\n" : ());
hostname = $node
runtime = @{[$sandbox{engine} ? 'docker' : 'process']}
publish-addr = $address
ssh-addr = $address:@{[ssh_port()]}
ui-addr = 127.0.0.1:0
reboot-command = echo 'this node has no host to reboot: use skep-sandbox restart, or start --containers' >&2 && exit 1
END
    }
}

sub remove {
    ProcessNodes->power_off(nodes());
    delete_tmpfs("node$_") for 1 .. $MAX_NODES;
}

sub host_key { read_file("$dir/$_[1]/ssh/host_key.pub") }

# Returns a function that closes the port.
sub open_port {
    my (undef, $port) = @_;
    my $pid = open(my $output, '-|', $^X, "$home/share/sandbox/forward-port", '127.0.0.1', $port, "$dir/exchange")
        or die "cannot run forward-port: $!\n";
    my $result = readline($output) // "forward-port has failed\n";
    die $result unless $result eq "ready\n";
    return sub { kill 'TERM', $pid; close $output };
}

sub is_running {
    my (undef, $node) = @_;
    my ($pid) = (read_file("$dir/$node/lock") // '') =~ /^(\d+)/;
    return defined $pid && node_of($pid) eq $node;
}

sub power_on {
    my (undef, @nodes) = @_;
    my %daemons = map { $_ => start_daemon($_) } @nodes;
    for my $node (@nodes) {
        wait_until("$node has started (see $dir/$node/log/skepd.log)", sub {
            my $exited = waitpid($daemons{$node}, WNOHANG);
            my $output = (read_file("$dir/$node.out") // '') =~ tr/\0//dr;
            die "$node cannot start: ", $output || "skepd ended without a message\n" if $exited;
            return $output =~ /^skepd \S+ ready/m;
        });
    }
}

sub start_daemon {
    my ($node) = @_;
    create_private_directory($_) for "$dir/$node.tmp", -w '/dev/shm' ? tmpfs($node) : ();
    # The file is cleared in place, so that the daemon can report its start on a full disk too.
    my $output;
    sysopen($output, "$dir/$node.out", O_WRONLY | O_CREAT) && syswrite($output, "\0" x 4096) && sysseek($output, 0, 0)
        && truncate($output, 4096) or die "cannot write $dir/$node.out: $!\n";
    my $pid = fork() // die "cannot start $node: $!\n";
    return $pid if $pid;
    POSIX::setsid();
    chdir '/';
    open(STDIN, '<', '/dev/null');
    open(STDOUT, '>&', $output);
    open(STDERR, '>&', \*STDOUT);
    delete @ENV{qw(SKEPD_INSTALLED SKEP_STATE_DIR)};
    @ENV{qw(SKEP_SANDBOX_NODE SKEPD_CONFIG SKEPD_TMPFS TMPDIR SKEPD_SANDBOX)} =
        ("$dir/$node", "$dir/$node.conf", tmpfs($node), "$dir/$node.tmp", "$dir/exchange");
    # The optimizing compiler costs memory and start time. Class-data archives would be written outside the sandbox.
    $ENV{SKEPD_OPTS} = "-XX:TieredStopAtLevel=1 -Dskep.cds.after=1000000000 -Djava.io.tmpdir=$ENV{TMPDIR} "
        . ($ENV{SKEPD_OPTS} // '');
    exec "$home/bin/skepd", '--state-dir', "$dir/$node" or print "cannot run $home/bin/skepd: $!\n";
    POSIX::_exit(1);
}

# Removes everything that a host loses in a power failure.
sub power_off {
    my (undef, @nodes) = @_;
    return unless @nodes;
    kill_processes(@nodes);
    for my $node (@nodes) {
        remove_containers($node) if $sandbox{engine};
        rmdir "/sys/fs/cgroup/skep/$_" for entries("$dir/$node/tasks");
        unmount_below("$dir/$node");
        delete_tmpfs($node);
    }
}

sub delete_tmpfs {
    my $path = tmpfs($_[0]);
    delete_tree($path) if lstat($path) && -o _;
}

sub remove_containers {
    my ($node) = @_;
    my ($id) = (read_file("$dir/$node/node.json") // '') =~ /"nodeId"\s*:\s*"(\w+)"/ or return;
    my @docker = ('docker', '--host', $sandbox{engine});
    my @containers = split ' ', run(@docker, qw(ps --all --quiet --filter), "label=org.skep.node=$id");
    run(@docker, qw(rm --force --volumes), @containers) if @containers;
}

1;
