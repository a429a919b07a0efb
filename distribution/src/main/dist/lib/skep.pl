# The fast client for skepd: sends a command over the local socket and prints the output. The package org.skep.shell.frames
# implements the server and documents the frame types. Help, errors, remote hosts and unusual cases fall back to the Java client.
# Loading a module would take longer than everything else, so a few Linux constants are hard-coded.
use strict;
use warnings;

my ($EINTR, $EAGAIN, $EPIPE) = (4, 11, 32);
my ($DEFAULT_PIPE_SIZE, $CHUNK_SIZE) = (1 << 16, 1 << 18);
my ($home, @arguments) = @ARGV;
delete $ENV{PERL_BADLANG};
my $cwd = readlink('/proc/self/cwd') // '/';

sub java { exec "$home/lib/skep-java", @arguments or die "skep: cannot run $home/lib/skep-java: $!\n" }

# The client's flags come before the command.
my (%value, @batch, $batch_only);
my @command = @arguments;
while (@command && $command[0] =~ /^-./s) {
    my $flag = shift @command;
    last if $flag eq '--';
    if ($flag =~ /^(?:-e|--echo|--keep-going)$/) {
        push @batch, $flag;
    } elsif ($flag eq '--check' || $flag =~ /^--var(?:-file)?=./s || $flag =~ /^--var(?:-file)?$/ && @command) {
        push @batch, $flag =~ /^--var(?:-file)?$/ ? "$flag=" . shift @command : $flag;
        $batch_only = 1;
    } elsif ($flag =~ /^(--state-dir|--file)(?:=(.*))?$/s || $flag =~ /^(-f)(.+)?$/s) {
        $value{$1 eq '-f' ? '--file' : $1} = $2 // shift(@command) // '';
    } else {
        java();
    }
}
java() if grep { $_ eq '' } values %value;
java() if length $ENV{SKEP_HOST} && !defined $value{'--state-dir'};

my $state = $value{'--state-dir'} // ($ENV{SKEP_STATE_DIR} || configured_state_dir());

# Reads a simple state-dir setting. The Java client parses any other form.
sub configured_state_dir {
    my $text = '';
    if (open my $file, '<', "$home/etc/skep.conf") { local $/; $text = <$file> // '' }
    my @settings = grep { !/^\s*#/ && /state.?dir/i } split /\n/, $text;
    return $1 if @settings == 1 && $settings[0] =~ m{^\s*state-dir\s*=\s*(/[\w/.+@%-]*)\s*$};
    java() if @settings || $text =~ /\0/;
    return '/var/lib/skep' if $< == 0;
    my $user_home = (getpwuid $<)[7] // java();
    return "$user_home/.local/state/skep";
}

sub open_socket {
    socket my $socket, 1, 1, 0 or return;
    my $path = "$state/shell/socket";
    # Unix socket paths are limited to 107 bytes.
    if (length $path > 107) {
        chdir "$state/shell" or return;
        $path = 'socket';
    }
    my $open = connect $socket, pack 'S a108', 1, $path;
    chdir $cwd;
    return $open ? $socket : undef;
}

my $terminal = -t STDIN && -t STDOUT && -t STDERR;
# Prompts go to standard error, so they work even if the output is redirected.
my $can_prompt = @command && -t STDIN && -t STDERR;
my $file = $value{'--file'};
if (defined $file) {
    java() if @command;
    $terminal = 0;
    $file eq '-' or !-d $file && open(STDIN, '<', $file) or java();
}
java() if $batch_only && (@command || $terminal);
@command = ('source', @batch, '-') if defined $file || !@command && !$terminal;
my $socket = open_socket() or java();

sub window {
    # 0x5413 is TIOCGWINSZ, which has another value on a few architectures.
    my $size = "\0" x 8;
    return ioctl(STDOUT, 0x5413, $size) ? join ' ', (unpack 'S2', $size)[1, 0] : '0 0';
}

sub send_frame {
    my $frame = pack 'a N/a*', @_;
    while (length $frame) {
        # 0x4000 is MSG_NOSIGNAL. The next read detects a closed connection.
        my $sent = send $socket, $frame, 0x4000;
        if (defined $sent) { substr $frame, 0, $sent, '' }
        elsif ($! != $EINTR) { return }
    }
}

sub request {
    my %sent = (%ENV, SKEP_PWD => $cwd);
    delete @sent{qw(COLUMNS LINES SKEP_SCREEN SKEP_ANSWERS)};
    $sent{SKEP_SCREEN} = window() if $terminal;
    $sent{SKEP_ANSWERS} = 'typed' if $can_prompt;
    $sent{SKEP_TZ} = $1 if (readlink('/etc/localtime') // '') =~ m{/zoneinfo/(.+)};
    send_frame(r => join "\0", scalar @command, @command, map { "$_=$sent{$_}" } keys %sent);
}

# Writes output, and exits on a broken pipe, as with "| head".
sub show {
    my ($stream, $text) = @_;
    while (length $text) {
        my $written = syswrite $stream, $text;
        if (defined $written) { substr $text, 0, $written, '' }
        elsif ($! == $EAGAIN) { vec(my $writable = '', fileno $stream, 1) = 1; select undef, $writable, undef, undef }
        elsif ($! == $EPIPE) { exit 141 }
        elsif ($! != $EINTR) { print STDERR "skep: cannot write the output: $!\n"; exit 1 }
    }
}

my $saved_stty;
sub set_terminal_mode {
    my ($mode) = @_;
    if ($mode) {
        $saved_stty //= `stty -g`;
        # Restore the terminal however the client exits.
        $SIG{$_->[0]} = do { my $status = $_->[1]; sub { exit $status } } for [HUP => 129], [QUIT => 131], [TERM => 143];
        system 'stty', $mode eq 'raw' ? ('raw', '-echo') : '-echo';
    } elsif (defined $saved_stty) {
        chomp(my $saved = $saved_stty);
        undef $saved_stty;
        system 'stty', $saved;
    }
}
END { my $status = $?; set_terminal_mode(''); $? = $status }

my ($prompt, $busy, $input_requested, $has_output, $typed, $replay) = (!@command, 0, 0, 0, '', '');

# The interactive shell survives a daemon restart, and keeps the unsubmitted input.
sub reconnect {
    show(*STDERR, "\r\nlost the connection to skepd; waiting to reconnect (Ctrl-C exits)\r\n");
    until ($socket = open_socket()) {
        vec(my $ready = '', 0, 1) = 1;
        next unless select($ready, undef, undef, 0.2) > 0;
        my $count = sysread STDIN, my $keys, 4096;
        exit 1 if !$count || $keys =~ /[\x03\x04]/;
        $typed .= $keys;
    }
    show(*STDERR, "connected again\r\n");
    $typed =~ s/.*[\r\n]//s;
    $typed = '' if $busy;
    ($busy, $input_requested, $has_output, $replay) = (0, 0, 0, $typed);
    request();
}

$SIG{PIPE} = 'IGNORE';
$SIG{WINCH} = sub { send_frame(w => window()) } if $terminal;
# Interrupts the command instead of the client, so that the daemon can report its state. A second interrupt exits.
$SIG{INT} = sub { $SIG{INT} = sub { exit 130 }; send_frame(s => 'INT') } unless ($SIG{INT} // '') eq 'IGNORE';
request();

my $received = '';
while (1) {
    vec(my $ready = '', fileno $socket, 1) = 1;
    vec($ready, 0, 1) = 1 if $input_requested && $replay eq '';
    # The timeout handles a signal that arrived just before select.
    next if select($ready, undef, undef, 1) <= 0;
    if (vec $ready, 0, 1) {
        my $count = sysread(STDIN, my $input, $CHUNK_SIZE);
        next if !defined $count && ($! == $EINTR || $! == $EAGAIN);
        # Each chunk costs a round trip, so enlarge a full pipe. 1031 is F_SETPIPE_SZ.
        fcntl STDIN, 1031, $CHUNK_SIZE if ($count // 0) == $DEFAULT_PIPE_SIZE;
        $input_requested = 0;
        $typed .= $input if $prompt && $count;
        send_frame(i => $count ? $input : '');
    }
    next unless vec $ready, fileno $socket, 1;
    my $count = sysread $socket, $received, $CHUNK_SIZE, length $received;
    next if !defined $count && $! == $EINTR;
    if (!$count) {
        if ($prompt && $has_output) { $received = ''; reconnect(); next }
        print STDERR "skep: the connection to skepd was lost before the command finished\n";
        exit 1;
    }
    while (length $received >= 5 && length $received >= 5 + unpack 'x N', $received) {
        my ($kind, $text) = unpack 'a N/a*', $received;
        substr $received, 0, 5 + length $text, '';
        if ($kind eq 'o') { show(*STDOUT, $text); $has_output = 1 }
        elsif ($kind eq 'e') { show(*STDERR, $text) }
        elsif ($kind eq 'i') { $input_requested = 1 }
        elsif ($kind eq 't') { set_terminal_mode($text) }
        elsif ($kind eq 'b') { $busy = $text; $typed = '' if $busy }
        elsif ($kind eq 'x') { exit $text }
    }
    if ($replay ne '' && $input_requested && $has_output) { send_frame(i => $replay); ($replay, $input_requested) = ('', 0) }
}
