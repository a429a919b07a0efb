#!/usr/bin/perl
# Supervises one task, so that the task and the daemon can exit independently.
#
#   supervise.pl start DIR          starts the task from DIR/spec. Exits with status 0 once the task runs, or with
#                                   status 1 and the reason on standard output.
#   supervise.pl probe DIR CMD...   runs CMD with the task's user, environment and working directory
#
# It writes these files in DIR: "running" (the process identities), "exit" (the exit code) and the logs "log.NNNNNN".
# Perl is used because every Debian system has it, it starts in milliseconds, and unlike a shell it can read two pipes
# and timestamp their lines without losing any.
use strict;
use warnings;
use Fcntl qw(:flock O_WRONLY O_CREAT O_APPEND O_NONBLOCK F_SETFL);
use POSIX ();

my $MAX_LINE = 16384;

our %spec;
require($0 =~ s{[^/]*$}{task.pl}r);
my ($mode, $dir, @command) = @ARGV;
my $spec_error = read_spec("$dir/spec");
fail($spec_error) if $spec_error;
my $hires = eval { require Time::HiRes; 1 };

$mode eq 'probe' ? probe() : start();

sub fail {
    print "$_[0]\n";
    exit 1;
}

sub probe {
    adopt_orphans();
    my $pid = fork() // exit 126;
    if (!$pid) {
        become_task(@command);
        POSIX::_exit(126);
    }
    waitpid($pid, 0);
    my $status = $?;
    kill_descendants($pid);
    exit exit_code($status);
}

sub start {
    # The lock is held while the task runs, so that a task is never started twice.
    open(my $lock, '>>', "$dir/lock") or fail("cannot write in $dir: $!");
    flock($lock, LOCK_EX | LOCK_NB) or fail('already running');
    pipe(my $result_read, my $result_write) or fail("cannot create a pipe: $!");
    my $starter = $$;
    my $pid = fork();
    fail("cannot fork: $!") unless defined $pid;
    if ($pid) {
        close $result_write;
        local $/;
        my $problem = <$result_read>;
        fail($problem) if length $problem;
        exit 0;
    }
    close $result_read;
    POSIX::setsid();
    $SIG{$_} = 'IGNORE' for qw(HUP INT QUIT TERM PIPE USR1 USR2);
    supervise($result_write, $starter);
    exit 0;
}

sub supervise {
    my ($result_write, $starter) = @_;
    pipe(my $out, my $task_out) && pipe(my $err, my $task_err) && pipe(my $error_read, my $error_write)
        or report_and_exit($result_write, "cannot create a pipe: $!");
    adopt_orphans();
    my $pid = fork();
    report_and_exit($result_write, "cannot fork: $!") unless defined $pid;
    if (!$pid) {
        POSIX::setsid();
        open(STDIN, '<', '/dev/null');
        POSIX::dup2(fileno($task_out), 1);
        POSIX::dup2(fileno($task_err), 2);
        syswrite($error_write, become_task(@{ $spec{arg} }));
        POSIX::_exit(127);
    }
    close $_ for $task_out, $task_err, $error_write;
    my $problem = do { local $/; <$error_read> };
    if (length $problem) {
        waitpid($pid, 0);
        report_and_exit($result_write, $problem);
    }
    # The starter is still waiting, unless the start was interrupted.
    if (getppid() != $starter) {
        kill_descendants($pid);
        exit 1;
    }
    chdir '/';
    open($_->[0], $_->[1], '/dev/null') for [ \*STDIN, '<' ], [ \*STDOUT, '>' ], [ \*STDERR, '>' ];
    # Reserve disk space for the exit code now, because the task may fill the disk.
    write_with_retry("$dir/exit.room", sprintf("%-8s\n", -1));
    write_with_retry("$dir/running", join("\n", identity($pid), identity($$), boot_id()) . "\n");
    close $result_write;

    write_exit_code(exit_code(pump($pid, $out, $err)));
}

sub report_and_exit {
    my ($result_write, $problem) = @_;
    syswrite($result_write, $problem);
    exit 1;
}

# Copies lines from the pipes to the log until the task has exited and all its output is written.
sub pump {
    my ($pid, $out, $err) = @_;
    my %letter = (fileno($out) => 'o', fileno($err) => 'e');
    my %handle = (fileno($out) => $out, fileno($err) => $err);
    my %rest   = map { $_ => '' } keys %handle;
    my $status;
    my $deadline;
    my $ready = 1;
    # A self-pipe wakes select if the child exits between waitpid and select.
    pipe(my $wakeup_read, my $wakeup_write);
    # The handler must not block if many orphans exit while nothing reads the pipe.
    fcntl($wakeup_write, F_SETFL, O_NONBLOCK);
    local $SIG{CHLD} = sub { syswrite($wakeup_write, '.') };
    while (1) {
        if (!defined $status && defined($status = reap($pid))) {
            # As in a container, all processes end when the main process exits.
            kill_descendants($pid);
            # A process that cannot be killed may keep the pipes open forever.
            $deadline = time() + 2;
        }
        last if defined $status && (!%handle || time() > $deadline);
        my $bits = '';
        vec($bits, $_, 1) = 1 for keys %handle, defined $status ? () : fileno($wakeup_read);
        # Perl defers the handler of a signal that arrives as select begins, until select returns. A task often exits
        # just after its last output, so only an idle task gets the long timeout.
        $ready = select(my $readable = $bits, undef, undef, defined $status || $ready ? 0.2 : 60);
        next if $ready <= 0;
        sysread($wakeup_read, my $ignored, 16) if vec($readable, fileno($wakeup_read), 1);
        for my $fd (grep { vec($readable, $_, 1) } keys %handle) {
            my $count = sysread($handle{$fd}, $rest{$fd}, 65536, length $rest{$fd});
            if ($count) { $rest{$fd} = log_lines($letter{$fd}, $rest{$fd}) }
            elsif (defined $count || !$!{EINTR}) {
                log_partial($letter{$fd}, 'P', $rest{$fd}) if length $rest{$fd};
                delete $handle{$fd};
            }
        }
    }
    for my $fd (keys %handle) {
        log_partial($letter{$fd}, 'P', $rest{$fd}) if length $rest{$fd};
    }
    return $status;
}

my ($log, $log_number, $log_size, $partial_write);

sub log_lines {
    my ($letter, $data) = @_;
    my $stamp = timestamp();
    my $text  = '';
    my $from  = 0;
    while (1) {
        my $end = index($data, "\n", $from);
        if ($end >= 0 && $end - $from <= $MAX_LINE) {
            $text .= "$stamp ${letter}F " . substr($data, $from, $end - $from) . "\n";
            $from = $end + 1;
        }
        elsif (length($data) - $from > $MAX_LINE) {
            $text .= "$stamp ${letter}P " . substr($data, $from, $MAX_LINE) . "\n";
            $from += $MAX_LINE;
        }
        else { last }
    }
    append($text) if length $text;
    return substr($data, $from);
}

sub log_partial {
    my ($letter, $kind, $data) = @_;
    append(timestamp() . " $letter$kind $data\n");
}

# Log files are numbered and never renamed, so a reader misses no lines during a rotation.
sub append {
    my ($text) = @_;
    if (!defined $log || $log_size > $spec{logmax}) {
        $log_number = ($log_number // 0) + 1;
        sysopen($log, sprintf('%s/log.%06d', $dir, $log_number), O_WRONLY | O_CREAT | O_APPEND, 0600)
            or undef $log;
        $log_size = 0;
        $partial_write = 0;
        my $old = $log_number - $spec{logfiles};
        unlink(sprintf('%s/log.%06d', $dir, $old)) if $old > 0;
    }
    # On a full disk, drop lines and keep the task running.
    return unless defined $log;
    # Terminate a line that was only partly written.
    $text = "\n$text" if $partial_write;
    my $done = 0;
    while ($done < length $text) {
        my $count = syswrite($log, $text, length($text) - $done, $done);
        if (!defined $count) { next if $!{EINTR}; last }
        $done += $count;
    }
    $partial_write = $done < length $text;
    $log_size += $done;
}

sub timestamp {
    my $now = $hires ? Time::HiRes::time() : time();
    return POSIX::strftime('%Y-%m-%dT%H:%M:%S', gmtime($now)) . sprintf('.%06dZ', ($now - int $now) * 1e6);
}

sub identity {
    my ($pid) = @_;
    return "$pid " . ((stat_fields($pid))[19] // 0);
}

sub boot_id {
    open(my $in, '<', '/proc/sys/kernel/random/boot_id') or return 'unknown';
    my $id = <$in>;
    chomp $id;
    return $id;
}

# Writes a file atomically, and retries while the disk is full.
sub write_with_retry {
    my ($file, $content) = @_;
    until (write_atomically($file, $content)) {
        return unless -d $dir;
        sleep 1;
    }
}

# Overwrites the reserved file in place, which needs no free disk space.
sub write_exit_code {
    my ($code) = @_;
    if (open(my $out, '+<', "$dir/exit.room")) {
        my $written = syswrite($out, sprintf("%-8s\n", $code));
        close $out;
        return if $written && rename("$dir/exit.room", "$dir/exit");
    }
    write_with_retry("$dir/exit", "$code\n");
}

sub write_atomically {
    my ($file, $content) = @_;
    open(my $out, '>', "$file.new") or return 0;
    my $written = syswrite($out, $content);
    close $out;
    return defined $written && $written == length $content && rename("$file.new", $file);
}
