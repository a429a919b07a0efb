# The quick client of skepd: passes on what it is given, and shows what it is told. The other end, with what each letter
# means, is org.skep.shell.local. Whatever it cannot do or has to explain, it leaves to the client in Java.
# No module is loaded, as that takes longer than the rest: so there are a few of Linux's own numbers.
use strict;
use warnings;

my ($EINTR, $EAGAIN, $EPIPE) = (4, 11, 32);
my ($home, @given) = @ARGV;
delete $ENV{PERL_BADLANG};
my $here = readlink('/proc/self/cwd') // '/';

sub java { exec "$home/lib/skep-java", @given or die "skep: cannot run $home/lib/skep-java: $!\n" }

# skep's own flags stand before the line
my (%value, @batch);
my @line = @given;
while (@line && $line[0] =~ /^-./s) {
    my $flag = shift @line;
    last if $flag eq '--';
    if ($flag =~ /^(?:-e|--echo|--keep-going)$/) {
        push @batch, $flag;
    } elsif ($flag =~ /^(--state-dir|--file)(?:=(.*))?$/s || $flag =~ /^(-f)(.+)?$/s) {
        $value{$1 eq '-f' ? '--file' : $1} = $2 // shift(@line) // '';
    } else {
        java();
    }
}
java() if grep { $_ eq '' } values %value;

my $state = $value{'--state-dir'} // ($ENV{SKEP_STATE_DIR} || configured());

# A state-dir that is not plainly written is for those who read the whole file
sub configured {
    my $text = '';
    if (open my $file, '<', "$home/etc/skep.conf") { local $/; $text = <$file> // '' }
    my @said = grep { !/^\s*#/ && /state.?dir/i } split /\n/, $text;
    return $1 if @said == 1 && $said[0] =~ m{^\s*state-dir\s*=\s*(/[\w/.+@%-]*)\s*$};
    java() if @said || $text =~ /\0/;
    return '/var/lib/skep' if $< == 0;
    my $own = (getpwuid $<)[7] // java();
    return "$own/.local/state/skep";
}

sub door {
    socket my $door, 1, 1, 0 or return;
    my $path = "$state/shell/socket";
    # the kernel takes short paths only
    if (length $path > 107) {
        chdir "$state/shell" or return;
        $path = 'socket';
    }
    my $open = connect $door, pack 'S a108', 1, $path;
    chdir $here;
    return $open ? $door : undef;
}

my $terminal = -t STDIN && -t STDOUT && -t STDERR;
# a line's questions stand on standard error, so its output may go elsewhere
my $answers = @line && -t STDIN && -t STDERR;
my $file = $value{'--file'};
if (defined $file) {
    java() if @line;
    $terminal = 0;
    $file eq '-' or !-d $file && open(STDIN, '<', $file) or java();
}
@line = ('source', @batch, '-') if defined $file || !@line && !$terminal;
my $door = door() or java();

sub window {
    # the request for it has another number on few processors
    my $size = "\0" x 8;
    return ioctl(STDOUT, 0x5413, $size) ? join ' ', (unpack 'S2', $size)[1, 0] : '0 0';
}

sub pass {
    my $frame = pack 'a N/a*', @_;
    while (length $frame) {
        # no signal when it is gone: reading tells
        my $sent = send $door, $frame, 0x4000;
        if (defined $sent) { substr $frame, 0, $sent, '' }
        elsif ($! != $EINTR) { return }
    }
}

sub request {
    my %sent = (%ENV, SKEP_PWD => $here);
    delete @sent{qw(COLUMNS LINES SKEP_SCREEN SKEP_ANSWERS)};
    $sent{SKEP_SCREEN} = window() if $terminal;
    $sent{SKEP_ANSWERS} = 'typed' if $answers;
    $sent{SKEP_TZ} = $1 if (readlink('/etc/localtime') // '') =~ m{/zoneinfo/(.+)};
    pass(r => join "\0", scalar @line, @line, map { "$_=$sent{$_}" } keys %sent);
}

# Where nobody reads any more, as behind "| head", there is nothing left to do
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

my $usual;
sub keys_as {
    my ($mode) = @_;
    if ($mode) {
        $usual //= `stty -g`;
        # whatever ends the client, the terminal comes back
        $SIG{$_->[0]} = do { my $status = $_->[1]; sub { exit $status } } for [HUP => 129], [QUIT => 131], [TERM => 143];
        system 'stty', $mode eq 'raw' ? ('raw', '-echo') : '-echo';
    } elsif (defined $usual) {
        chomp(my $saved = $usual);
        undef $usual;
        system 'stty', $saved;
    }
}
END { my $status = $?; keys_as(''); $? = $status }

my ($prompt, $busy, $asked, $drawn, $typed, $again) = (!@line, 0, 0, 0, '', '');

# The prompt outlives its daemon, with what is typed and not yet sent off
sub wait_for_next {
    show(*STDERR, "\r\nskepd is gone; waiting for it to be back (Ctrl-C leaves)\r\n");
    until ($door = door()) {
        vec(my $ready = '', 0, 1) = 1;
        next unless select($ready, undef, undef, 0.2) > 0;
        my $count = sysread STDIN, my $keys, 4096;
        exit 1 if !$count || $keys =~ /[\x03\x04]/;
        $typed .= $keys;
    }
    show(*STDERR, "connected again\r\n");
    $typed =~ s/.*[\r\n]//s;
    $typed = '' if $busy;
    ($busy, $asked, $drawn, $again) = (0, 0, 0, $typed);
    request();
}

$SIG{PIPE} = 'IGNORE';
$SIG{WINCH} = sub { pass(w => window()) } if $terminal;
# Ends the line, not the client, so that the daemon can say what becomes of its work; once is asking enough
$SIG{INT} = sub { $SIG{INT} = sub { exit 130 }; pass(s => 'INT') } unless ($SIG{INT} // '') eq 'IGNORE';
request();

my $told = '';
while (1) {
    vec(my $ready = '', fileno $door, 1) = 1;
    vec($ready, 0, 1) = 1 if $asked && $again eq '';
    # a signal that came just before is seen a second later
    next if select($ready, undef, undef, 1) <= 0;
    if (vec $ready, 0, 1) {
        my $count = sysread STDIN, my $input, 32768;
        next if !defined $count && ($! == $EINTR || $! == $EAGAIN);
        $asked = 0;
        $typed .= $input if $prompt && $count;
        pass(i => $count ? $input : '');
    }
    next unless vec $ready, fileno $door, 1;
    my $count = sysread $door, $told, 65536, length $told;
    next if !defined $count && $! == $EINTR;
    if (!$count) {
        if ($prompt && $drawn) { $told = ''; wait_for_next(); next }
        print STDERR "skep: the connection to skepd was lost before the line ended\n";
        exit 1;
    }
    while (length $told >= 5 && length $told >= 5 + unpack 'x N', $told) {
        my ($kind, $text) = unpack 'a N/a*', $told;
        substr $told, 0, 5 + length $text, '';
        if ($kind eq 'o') { show(*STDOUT, $text); $drawn = 1 }
        elsif ($kind eq 'e') { show(*STDERR, $text) }
        elsif ($kind eq 'i') { $asked = 1 }
        elsif ($kind eq 't') { keys_as($text) }
        elsif ($kind eq 'b') { $busy = $text; $typed = '' if $busy }
        elsif ($kind eq 'x') { exit $text }
    }
    if ($again ne '' && $asked && $drawn) { pass(i => $again); ($again, $asked) = ('', 0) }
}
