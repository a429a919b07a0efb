# The directory and the settings of a sandbox, and the functions for programs and files that all its parts use.
package Sandbox;
use strict;
use warnings;
use Cwd qw(abs_path);
use Exporter qw(import);
use Fcntl qw(F_SETFD LOCK_EX);
use File::Basename qw(basename dirname);
use File::Path qw(remove_tree);
use POSIX ();

our @EXPORT = qw($MAX_NODES $home $dir $timeout %sandbox locate load save take_lock release_lock nodes address ssh_port
    backend has_program run run_quietly start_program output_of wait_until create_private_directory unmount_below
    delete_tree entries read_file write_file replace_file short_hash);
our $MAX_NODES = 9;
our $home = abs_path(dirname(__FILE__) . '/../..');
our $timeout = $ENV{SKEP_SANDBOX_TIMEOUT} || 120;
our ($dir, %sandbox);
my $lock;

sub locate {
    die "the sandbox requires Linux: use a Linux virtual machine, or WSL 2 on Windows\n" unless $^O eq 'linux';
    my $path = $ENV{SKEP_SANDBOX_DIR} || ($ENV{TMPDIR} || '/tmp') . "/skep-sandbox-$<";
    my $parent = abs_path(dirname($path));
    die "cannot use $path: its parent directory does not exist\n" unless defined $parent && -d $parent;
    $dir = basename($path) =~ /^\.\.?\z/ ? abs_path($path) : ($parent =~ s{/\z}{}r) . '/' . basename($path);
    # The path appears without quotes in JVM options, in the SSH configuration and in printed commands.
    die "cannot use '$dir': set SKEP_SANDBOX_DIR to a path with only letters, digits and the characters / . _ + -\n"
        if $dir =~ m{[^\w./+-]}a;
    require_own_directory($dir) if -e $dir || -l $dir;
}

sub load {
    %sandbox = (read_file("$dir/sandbox") // '') =~ /^(\w+)=(.*)$/mg;
    die "there is no sandbox in $dir: run 'skep-sandbox start'\n" unless $sandbox{nodes};
}

sub save { write_file("$dir/sandbox", map { "$_=$sandbox{$_}\n" } sort keys %sandbox) }

# The kernel releases the lock when this script ends, also after kill -9.
sub take_lock {
    open($lock, '<', $dir) && flock($lock, LOCK_EX) or die "cannot lock $dir: $!\n";
    die "the sandbox in $dir has been removed: run the command again\n" unless (stat $lock)[3];
}

sub release_lock { undef $lock }

sub nodes { map { "node$_" } 1 .. ($sandbox{nodes} // 0) }

sub address { "$sandbox{subnet}." . substr($_[0], length 'node') }

sub ssh_port { $sandbox{port} + 2 }

# Returns the package that implements the nodes. Both packages have the same functions.
sub backend { $sandbox{image} ? 'ContainerNodes' : 'ProcessNodes' }

sub short_hash {
    my ($text, $hash) = (@_, 0);
    $hash = ($hash * 131 + $_) % 4_294_967_291 for unpack 'C*', $text;
    return sprintf '%08x', $hash;
}

sub has_program {
    my ($name) = @_;
    return grep { -f "$_/$name" && -x _ } split /:/, $ENV{PATH} // '';
}

sub run { output_of(start_program('/dev/null', @_)) }

# Like run, but the program's own message becomes the error.
sub run_quietly {
    my (@program) = @_;
    open(my $errors, '+>', undef) && open(my $saved, '>&', \*STDERR) or die "cannot run $program[0]: $!\n";
    open(STDERR, '>&', $errors);
    my $output = eval { run(@program) };
    open(STDERR, '>&', $saved);
    seek $errors, 0, 0;
    return $output // die join('', readline $errors) || $@;
}

sub start_program {
    my ($input, @program) = @_;
    my $pid = open(my $output, '-|') // die "cannot run $program[0]: $!\n";
    return { output => $output, name => join(' ', basename($program[0]), @program[1 .. $#program]) =~ s/^.{100}\K.+/.../sr }
        if $pid;
    open(STDIN, '<', $input);
    # An engine completes the request of a killed client. A removal therefore waits for the client, through the lock.
    if ($lock && $program[0] eq 'docker') {
        fcntl($lock, F_SETFD, 0);
        POSIX::setsid();
    }
    # The alarm survives the exec, and ends a program that hangs.
    alarm $timeout;
    exec @program or print STDERR "cannot run $program[0]: $!\n";
    POSIX::_exit(127);
}

sub output_of {
    my ($program) = @_;
    my $text = do { local $/; readline $program->{output} };
    close $program->{output} or die "'$program->{name}' ", $? == POSIX::SIGALRM ? 'timed out' : 'failed', "\n";
    return $text;
}

sub wait_until {
    my ($description, $condition) = @_;
    my $deadline = time + $timeout;
    until ($condition->()) {
        die "timed out after $timeout seconds while waiting until $description\n" if time > $deadline;
        select undef, undef, undef, 0.1;
    }
}

# Another user can create any name in /tmp and /dev/shm first.
sub require_own_directory {
    my ($path) = @_;
    die "cannot use $path: it is not a directory that belongs to you; set SKEP_SANDBOX_DIR to another directory\n"
        unless lstat($path) && -d _ && -o _;
}

sub create_private_directory {
    my ($path) = @_;
    mkdir $path, 0700 or $!{EEXIST} or die "cannot create $path: $!\n";
    require_own_directory($path);
}

# A deletion must never reach the data of a mounted volume.
sub unmount_below {
    my ($path) = @_;
    my @mounts = map { (split / /)[4] =~ s/\\([0-7]{3})/chr oct $1/ger } split /\n/, read_file('/proc/self/mountinfo');
    run('umount', '--lazy', $_) for reverse grep { index($_, "$path/") == 0 } @mounts;
}

sub delete_tree {
    my ($path) = @_;
    chdir '/';
    remove_tree($path, { error => \my $errors });
    die "cannot delete $path: ", join(': ', %{ $errors->[0] }), "\n" if -e $path;
}

sub entries {
    opendir(my $listing, $_[0]) or return;
    return grep { !/^\.\.?\z/ } readdir $listing;
}

sub read_file {
    open(my $file, '<', $_[0]) or return undef;
    local $/;
    return scalar <$file>;
}

sub write_file {
    my ($path, @text) = @_;
    my $file;
    open($file, '>', $path) && print({$file} @text) && close($file) or die "cannot write $path: $!\n";
}

# Another process never reads a partial file.
sub replace_file {
    my ($path, @text) = @_;
    write_file("$path.new", @text);
    rename "$path.new", $path or die "cannot write $path: $!\n";
}

1;
