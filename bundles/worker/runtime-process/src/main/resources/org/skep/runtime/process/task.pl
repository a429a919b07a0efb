# Shared by supervise.pl and exec.pl: reads DIR/spec, executes a command with the task's settings, and ends the
# command's descendants.
use strict;
use warnings;
use Config;
use Fcntl qw(O_RDONLY O_NOFOLLOW O_NONBLOCK);
use POSIX ();

our %spec = (arg => [], env => [], envfile => [], group => [], own => []);

sub read_spec {
    my ($file) = @_;
    open(my $in, '<', $file) or return "cannot read $file: $!";
    local $/;
    add_to_spec(scalar <$in>);
    return '';
}

sub add_to_spec {
    my ($text) = @_;
    for my $entry (split /\0/, $text) {
        my ($key, $value) = $entry =~ /^(\w+)=(.*)$/s or next;
        if (ref $spec{$key}) { push @{ $spec{$key} }, $value }
        else                 { $spec{$key} = $value }
    }
}

# Replaces this process with the command. Returns only on failure, with the error message.
sub become_task {
    my (@argv) = @_;
    # A task must not inherit the signals that the daemon or the supervisor ignores.
    $SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT PIPE ALRM TERM CHLD CONT TSTP TTIN TTOU USR1 USR2);
    if ($spec{cgroup}) {
        open(my $procs, '>', "$spec{cgroup}/cgroup.procs") or return "cannot enter the cgroup of the task: $!";
        syswrite($procs, "$$\n") or return "cannot enter the cgroup of the task: $!";
    }
    if ($spec{oom}) {
        open(my $score, '>', '/proc/self/oom_score_adj') or return "cannot set --oom-score-adj: $!";
        syswrite($score, $spec{oom}) or return "cannot set --oom-score-adj to $spec{oom}: $!";
    } elsif (open(my $inherited, '+<', '/proc/self/oom_score_adj')) {
        # A task must not inherit the daemon's protection from the OOM killer.
        sysread($inherited, my $value, 16);
        syswrite($inherited, 0) if $value < 0;
    }
    # Read secrets before dropping privileges. The task's user may own their directory, so do not follow links.
    for my $variable (@{ $spec{envfile} }) {
        my ($name, $file) = split /=/, $variable, 2;
        sysopen(my $in, $file, O_RDONLY | O_NOFOLLOW | O_NONBLOCK) or return "cannot read the variable $name: $!";
        local $/;
        unshift @{ $spec{env} }, "$name=" . (<$in> // '');
    }
    # Change directory before dropping privileges, because the task's user may be unable to traverse the path.
    chdir($spec{cwd}) or return "cannot enter the working directory $spec{cwd}: $!";
    my $home = $ENV{HOME};
    if (length($spec{user} // '')) {
        my $problem = become_user(\$home);
        return $problem if $problem;
    }
    %ENV = ();
    $ENV{HOME} = $home if defined $home;
    for my $variable (@{ $spec{env} }) {
        my ($name, $value) = split /=/, $variable, 2;
        $ENV{$name} = $value;
    }
    umask 022;
    no warnings 'exec';
    exec { $argv[0] } @argv;
    my $error = $! + 0;
    # The search also fails with EACCES if the user cannot enter some directory of the PATH.
    $error = POSIX::ENOENT() if $error == POSIX::EACCES() && $argv[0] !~ m{/}
        && !grep { -e "$_/$argv[0]" } split /:/, $ENV{PATH} // '';
    $! = $error;
    return "cannot run '$argv[0]': $!";
}

sub become_user {
    my ($home) = @_;
    my ($user, $group) = split /:/, $spec{user}, 2;
    my @entry = $user =~ /^\d+$/ ? getpwuid($user) : getpwnam($user);
    return "no user '$user' on this host" unless @entry || $user =~ /^\d+$/;
    my $uid = @entry ? $entry[2] : $user;
    my $gid = @entry ? $entry[3] : 0;
    $$home = @entry ? $entry[7] : '/';
    if (length($group // '')) {
        $gid = group_id($group);
        return "no group '$group' on this host" unless defined $gid;
    }
    my @groups = ($gid);
    for my $name (@{ $spec{group} }) {
        my $id = group_id($name);
        return "no group '$name' on this host" unless defined $id;
        push @groups, $id;
    }
    return '' if $uid == $> && !@{ $spec{group} } && !length($group // '');
    chown($uid, $gid, @{ $spec{own} });
    $! = 0;
    $) = join(' ', $gid, @groups);
    $( = $gid;
    POSIX::setuid($uid) or return "cannot become user '$user': $!";
    return "cannot become user '$user'" unless $< == $uid && $> == $uid && $( == $gid;
    return '';
}

sub group_id {
    my ($group) = @_;
    return $group if $group =~ /^\d+$/;
    return scalar getgrnam($group);
}

# Makes this process the parent of each descendant whose parent exits. Unlike a cgroup, a subreaper needs no privileges.
sub adopt_orphans {
    # Perl has no prctl function, and the number of the system call depends on the architecture.
    my %prctl = ('x86_64' => 157, 'aarch64|riscv|loongarch' => 167, 'powerpc|ppc' => 171, 'i\d86|arm|s390' => 172);
    my ($architecture) = grep { $Config{archname} =~ /^(?:$_)/ } keys %prctl or return;
    my $PR_SET_CHILD_SUBREAPER = 36;
    syscall($prctl{$architecture}, $PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
}

# Reaps the children that have exited. Returns the wait status of the process $pid if that process is among them.
sub reap {
    my ($pid) = @_;
    while ((my $exited = waitpid(-1, POSIX::WNOHANG)) > 0) {
        return $? if $exited == $pid;
    }
    return undef;
}

# Kills the process group of the command $pid, and then all other descendants. Each round kills only children, whose
# PIDs cannot be reused before this process reaps them. Their children are the children of the next round.
sub kill_descendants {
    my ($pid) = @_;
    kill 'KILL', -$pid;
    # A process may be blocked in the kernel, or belong to another user.
    my $deadline = time() + 5;
    while ((my $exited = waitpid(-1, POSIX::WNOHANG)) >= 0 && time() <= $deadline) {
        next if $exited;
        kill 'KILL', children();
        select(undef, undef, undef, 0.005);
    }
}

sub children {
    opendir(my $processes, '/proc') or return;
    return grep { /^\d+$/ && ((stat_fields($_))[1] // 0) == $$ } readdir $processes;
}

# Returns the fields of /proc/PID/stat that follow the process name.
sub stat_fields {
    my ($pid) = @_;
    open(my $in, '<', "/proc/$pid/stat") or return;
    # Read the whole file, because a process name may contain a line break.
    my $stat = do { local $/; <$in> } // '';
    $stat =~ s/^.*\) //s;
    return split / /, $stat;
}

sub exit_code {
    my ($status) = @_;
    return ($status & 127) ? 128 + ($status & 127) : $status >> 8;
}

1;
