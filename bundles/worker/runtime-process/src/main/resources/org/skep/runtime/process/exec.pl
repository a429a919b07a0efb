#!/usr/bin/perl
# Runs a command inside a task: with the task's environment, in a new session.
#
#   exec.pl DIR
#
# Standard input and output carry frames: a type letter, a four-byte big-endian length, and that many bytes.
#
#   In:  "s" the settings that differ from DIR/spec (always first), "i" input, "e" end of input,
#        "r" the terminal size as "COLUMNS ROWS"
#   Out: "o" standard output, "e" standard error, and last "x" the exit code or "f" why the command could not start
#
# The command is killed when standard input ends, or on SIGTERM.
use strict;
use warnings;
use Fcntl qw(O_RDWR O_NOCTTY F_GETFL F_SETFL O_NONBLOCK);
use POSIX ();

# The ioctl numbers on all architectures except MIPS, PowerPC, SPARC and Alpha.
my ($TIOCSPTLCK, $TIOCGPTN, $TIOCSCTTY, $TIOCSWINSZ) = (0x40045431, 0x80045430, 0x540E, 0x5414);
my $BUFFER_SIZE = 65536;

our %spec;
require($0 =~ s{[^/]*$}{task.pl}r);
my ($dir) = @ARGV;
my $parent = getppid();
my ($frames, $unsent, $to_command, $input_ends) = ('', '', '', 0);
my ($command_in, %outputs, $pid, $status, $kill_requested);

sub frame { return pack('a1 N', $_[0], length $_[1]) . $_[1] }

sub fail {
    my $text = frame('f', $_[0]);
    syswrite(STDOUT, $text);
    exit 1;
}

sub kill_command {
    $kill_requested = 1;
    kill 'KILL', -$pid if $pid && !defined $status;
}

my $problem = read_spec("$dir/spec");
fail($problem) if $problem;
read_overrides();
$SIG{TERM} = \&kill_command;
$SIG{PIPE} = 'IGNORE';
pipe(my $wakeup_read, my $wakeup_write) or fail("cannot create a pipe: $!");
nonblocking($wakeup_write);
$SIG{CHLD} = sub { syswrite($wakeup_write, '.') };
launch();
kill_command() if $kill_requested;
nonblocking($_) for \*STDOUT, defined $command_in ? $command_in : ();
pump();
exit 0;

# Reads the command's own settings, which override those of the task.
sub read_overrides {
    my $overrides;
    until (defined $overrides) {
        sysread(STDIN, $frames, $BUFFER_SIZE, length $frames) or exit 1;
        (undef, $overrides) = next_frame();
    }
    my @kept = $overrides =~ /(?:^|\0)user=[^\0]/ ? () : @{ $spec{group} };
    @spec{qw(arg group own)} = ([], \@kept, []);
    unshift @{ $spec{env} }, 'TERM=xterm' if $overrides =~ /(?:^|\0)terminal=1/;
    add_to_spec($overrides);
}

sub next_frame {
    return if length $frames < 5;
    my ($type, $size) = unpack('a1 N', $frames);
    return if length $frames < 5 + $size;
    my $content = substr($frames, 5, $size);
    substr($frames, 0, 5 + $size, '');
    return ($type, $content);
}

sub nonblocking {
    my ($handle) = @_;
    fcntl($handle, F_SETFL, fcntl($handle, F_GETFL, 0) | O_NONBLOCK);
}

sub launch {
    pipe(my $error_read, my $error_write) or fail("cannot create a pipe: $!");
    my ($redirect, @child_handles) = $spec{terminal} ? terminal() : pipes();
    adopt_orphans();
    $pid = fork();
    fail("cannot fork: $!") unless defined $pid;
    if (!$pid) {
        $SIG{TERM} = 'DEFAULT';
        POSIX::setsid();
        my $failed = $redirect->() || become_task(@{ $spec{arg} });
        syswrite($error_write, $failed);
        POSIX::_exit(127);
    }
    close $_ for $error_write, @child_handles;
    my $failed = do { local $/; <$error_read> };
    fail($failed) if length $failed;
}

sub pipes {
    pipe(my $out, my $child_out) && pipe(my $err, my $child_err) or fail("cannot create a pipe: $!");
    my $child_in;
    if ($spec{input}) { pipe($child_in, $command_in) or fail("cannot create a pipe: $!") }
    else              { open($child_in, '<', '/dev/null') }
    %outputs = (fileno($out) => [ 'o', $out ], fileno($err) => [ 'e', $err ]);
    return (
        sub {
            POSIX::dup2(fileno($child_in), 0);
            POSIX::dup2(fileno($child_out), 1);
            POSIX::dup2(fileno($child_err), 2);
            return '';
        },
        $child_in, $child_out, $child_err
    );
}

sub terminal {
    sysopen(my $master, '/dev/ptmx', O_RDWR | O_NOCTTY) or fail("cannot create a terminal: $!");
    my ($lock, $number) = (pack('i', 0)) x 2;
    ioctl($master, $TIOCSPTLCK, $lock) && ioctl($master, $TIOCGPTN, $number)
        or fail("cannot create a terminal: $!");
    my $name = '/dev/pts/' . unpack('i', $number);
    $command_in = $master;
    %outputs = (fileno($master) => [ 'o', $master ]);
    # Keep the slave open until the command has inherited it, or the first read of the master would fail.
    sysopen(my $slave, $name, O_RDWR | O_NOCTTY) or fail("cannot open $name: $!");
    return (
        sub {
            ioctl($slave, $TIOCSCTTY, 0) or return "cannot set the controlling terminal: $!";
            POSIX::dup2(fileno($slave), $_) for 0 .. 2;
            return '';
        },
        $slave
    );
}

# Copies input and output until the command has exited and all its output is sent.
sub pump {
    my $deadline;
    my $open = 1;
    # Handle the frames that arrived together with the settings.
    handle_frames();
    while (1) {
        if (!defined $status && defined($status = reap($pid))) {
            kill_descendants($pid);
            # A process that cannot be killed may keep the output pipes open forever.
            $deadline = time() + 2;
        }
        if (defined $status && (!%outputs || time() > $deadline)) {
            $unsent .= frame('x', exit_code($status));
            last;
        }
        my ($read, $write) = ('', '');
        vec($read, fileno($wakeup_read), 1) = 1;
        vec($read, fileno(STDIN), 1) = 1 if $open && length($to_command) < $BUFFER_SIZE;
        vec($write, fileno($command_in), 1) = 1 if defined $command_in && length $to_command;
        vec($write, fileno(STDOUT), 1) = 1 if length $unsent;
        # After the exit, drain the pipes even if the reader is slow. Their content is bounded.
        if (length($unsent) < (defined $status ? 32 : 1) * $BUFFER_SIZE) { vec($read, $_, 1) = 1 for keys %outputs }
        my $ready = select($read, $write, undef, defined $status ? 0.2 : 5);
        kill_command() if getppid() != $parent;
        next if $ready <= 0;
        sysread($wakeup_read, my $ignored, 16) if vec($read, fileno($wakeup_read), 1);
        if ($open && vec($read, fileno(STDIN), 1)) {
            $open = sysread(STDIN, $frames, $BUFFER_SIZE, length $frames);
            handle_frames();
            kill_command() unless $open;
        }
        read_output($_) for grep { vec($read, $_, 1) } keys %outputs;
        write_input() if defined $command_in && length $to_command;
        flush_output();
    }
    while (length $unsent && getppid() == $parent) {
        vec(my $write = '', fileno(STDOUT), 1) = 1;
        flush_output() if select(undef, $write, undef, 5) > 0;
    }
}

sub handle_frames {
    while (my ($type, $content) = next_frame()) {
        if    ($type eq 'i') { $to_command .= $content }
        elsif ($type eq 'e') { $spec{terminal} ? ($to_command .= "\x04") : ($input_ends = 1) }
        elsif ($type eq 'r' && $spec{terminal}) {
            my ($columns, $rows) = split / /, $content;
            ioctl($command_in, $TIOCSWINSZ, pack('S4', $rows, $columns, 0, 0)) if defined $command_in;
        }
    }
    write_input();
}

sub write_input {
    return unless defined $command_in;
    my $count = length $to_command ? syswrite($command_in, $to_command) : 0;
    if (defined $count) { substr($to_command, 0, $count, '') }
    # The command has closed its input.
    elsif (!$!{EAGAIN} && !$!{EINTR}) { $to_command = '' }
    undef $command_in if $input_ends && !length $to_command;
}

sub read_output {
    my ($fd) = @_;
    my ($type, $handle) = @{ $outputs{$fd} };
    my $count = sysread($handle, my $data, $BUFFER_SIZE);
    if ($count) { $unsent .= frame($type, $data) }
    # A terminal returns EIO once its slave is closed.
    elsif (defined $count || !($!{EINTR} || $!{EAGAIN})) { delete $outputs{$fd} }
}

sub flush_output {
    return unless length $unsent;
    my $count = syswrite(STDOUT, $unsent);
    if (defined $count) { substr($unsent, 0, $count, '') }
    elsif (!$!{EAGAIN} && !$!{EINTR}) { kill_command(); $unsent = '' }
}
