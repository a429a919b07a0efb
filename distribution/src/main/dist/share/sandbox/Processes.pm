# Finds and kills the processes of a sandbox on this machine.
package Processes;
use strict;
use warnings;
use Exporter qw(import);
use Sandbox;

our @EXPORT = qw(tmpfs node_of processes kill_processes);

# The directory for a node's secrets. The name is short, because HAProxy limits the paths of its sockets there.
sub tmpfs { '/dev/shm/skep-' . short_hash("$dir/$_[0]", $<) }

# Every process that a node starts inherits this variable, including tasks that outlive their daemon.
sub node_of {
    my ($pid) = @_;
    # HAProxy changes its user or its privileges, which makes its variables unreadable.
    if (my ($directory) = (read_file("/proc/$pid/cmdline") // '') =~ m{^[^\0]*haproxy\0.*?\0-f\0(/dev/shm/[^/]+)/}s) {
        return (grep { tmpfs($_) eq $directory } map { "node$_" } 1 .. $MAX_NODES)[0] // '';
    }
    return (read_file("/proc/$pid/environ") // '') =~ m{(?:^|\0)SKEP_SANDBOX_NODE=\Q$dir\E/(node\d+)\0} ? $1 : '';
}

# Returns the processes of some or all nodes. Descendants are included, because a program can overwrite its variables.
sub processes {
    my %selected = map { $_ => 1 } @_;
    my (%children, %found, @queue);
    for my $pid (grep { /^\d+\z/ && $_ != $$ } entries('/proc')) {
        my (undef, $parent) = status_of($pid) or next;
        push @{ $children{$parent} }, $pid;
        my $node = node_of($pid);
        push @queue, $pid if $node && (!@_ || $selected{$node});
    }
    while (my $pid = shift @queue) {
        push @queue, @{ $children{$pid} // [] } unless $found{$pid}++;
    }
    return keys %found;
}

# Returns the state and the parent of a process, or nothing if the process has ended.
sub status_of {
    my ($pid) = @_;
    my ($state, $parent) = (read_file("/proc/$pid/stat") // '') =~ /.*\) (\S) (\d+)/s or return;
    # The first thread of a JVM is a zombie while its other threads still hold ports and locks.
    return $state eq 'Z' && entries("/proc/$pid/task") < 2 ? () : ($state, $parent);
}

# Stops all processes before killing any, so that no process can start a child, or report the end of another process.
sub kill_processes {
    my %stopped;
    local @SIG{qw(HUP INT TERM)} = ('IGNORE') x 3;
    while (my @new = grep { !$stopped{$_}++ } processes(@_)) {
        kill 'STOP', @new;
    }
    my @pids = keys %stopped;
    kill 'KILL', @pids;
    wait_until("the processes @pids have ended", sub { !grep { my @status = status_of($_) } @pids });
}

1;
