package org.skep.runtime.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.KernelSettings;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskFile;
import org.skep.api.runtime.TaskMount;

/** Rejects each setting that a plain process cannot support, and names its flag. No setting is silently ignored. */
final class ProcessTaskValidator {

    private static final String HINT = "run it on a node with a container engine";
    private static final Set<String> SIGNALS = Set.of(
            "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
            "TERM", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF", "WINCH",
            "IO", "PWR", "SYS");
    private static final int MAX_SIGNAL = 64;

    private ProcessTaskValidator() {}

    static void check(TaskDescription task) {
        ContainerConfig container = task.container();
        if (container.program().isEmpty() && container.args().isEmpty()) {
            throw SkepException.user(
                    "COMMAND_REQUIRED",
                    "the process runtime cannot run image '" + container.image() + "' without a command",
                    "images require the Docker runtime, as in \"skep-sandbox start --containers\";"
                            + " to run a program of this host, name a command after the image");
        }
        rejectIf(!container.capabilityAdd().isEmpty(), "--cap-add");
        rejectIf(!container.capabilityDrop().isEmpty(), "--cap-drop");
        rejectIf(container.readOnly(), "--read-only");
        rejectIf(container.init().orElse(false), "--init");
        rejectIf(container.tty(), "--tty");
        rejectIf(container.openStdin(), "an open standard input");
        rejectIf(!container.hostname().isEmpty(), "--hostname");
        checkKernel(container.kernel());
        // Host namespaces need no check, because a process always uses them.
        rejectIf(container.host().privileged(), "--privileged");
        rejectIf(!container.host().devices().isEmpty(), "--device");
        checkDns(container.names());
        rejectIf(!container.log().name().isEmpty(), "--log-driver");
        rejectIf(!container.log().options().isEmpty(), "--log-opt");
        rejectIf(task.limits().swapBytes().isPresent(), "--memory-swap");
        rejectIf(task.limits().swappiness().isPresent(), "--memory-swappiness");
        container.mounts().forEach(ProcessTaskValidator::check);
        checkNotNested(Stream.concat(
                        container.mounts().stream().map(TaskMount::target),
                        container.files().stream().map(TaskFile::target))
                .toList());
        for (NetworkConnection network : task.networks()) {
            rejectIf(!network.runtimeName().equals("host"), "--network " + network.runtimeName());
        }
        for (PublishedPort port : task.ports()) {
            rejectIf(port.protocol() == PublishedPort.Protocol.SCTP, "--publish of an sctp port");
            rejectIf(!port.address().isEmpty(), "--publish at " + port.address() + " alone");
        }
        if (!container.user().isEmpty() || !container.groups().isEmpty()) {
            checkUser(container.user());
        }
        parseSignal(container.stopSignal());
    }

    private static void checkKernel(KernelSettings kernel) {
        rejectIf(!kernel.sysctls().isEmpty(), "--sysctl: it would affect the whole host");
        rejectIf(!kernel.ulimits().isEmpty(), "--ulimit");
        rejectIf(!kernel.securityOptions().isEmpty(), "security options");
        rejectIf(!kernel.isolation().isEmpty(), "--isolation");
        if (kernel.oomScoreAdj() < 0 && !HostInfo.isRoot()) {
            throw SkepException.user(
                    "ROOT_REQUIRED",
                    "the process runtime can give a task --oom-score-adj " + kernel.oomScoreAdj()
                            + " only when skepd runs as root",
                    "use a value above 0, or start skepd as root");
        }
    }

    private static void checkDns(NameResolution names) {
        rejectIf(!names.hosts().isEmpty(), "--host");
        rejectIf(!names.servers().isEmpty(), "--dns");
        rejectIf(!names.searchDomains().isEmpty(), "--dns-search");
        rejectIf(!names.options().isEmpty(), "--dns-option");
    }

    /** Only root can switch to another user. */
    static void checkUser(String name) {
        if (!HostInfo.isRoot()) {
            throw SkepException.user(
                    "ROOT_REQUIRED",
                    "the process runtime can run a task as user '" + name + "' only when skepd runs as root",
                    "remove --user, or start skepd as root");
        }
    }

    /** Returns the signal's name or number in the form that {@code kill} accepts. */
    static String parseSignal(String stopSignal) {
        String name = stopSignal.isEmpty() ? "TERM" : stopSignal.toUpperCase(Locale.ROOT);
        name = name.startsWith("SIG") ? name.substring(3) : name;
        boolean isValidNumber = name.matches("[1-9]\\d?") && Integer.parseInt(name) <= MAX_SIGNAL;
        if (!isValidNumber && !SIGNALS.contains(name)) {
            throw SkepException.user(
                    "STOP_SIGNAL_UNKNOWN", "no such signal: '" + stopSignal + "'", "such as SIGTERM or 15");
        }
        return name;
    }

    private static void check(TaskMount mount) {
        rejectIf(mount.type() == TaskMount.Type.TMPFS, "--mount type=tmpfs (" + mount.target() + ")");
        rejectIf(mount.readOnly(), "--mount readonly (" + mount.target() + ")");
        rejectIf(
                mount.propagation() != TaskMount.Propagation.RPRIVATE,
                "--mount bind-propagation (" + mount.target() + ")");
        rejectIf(
                mount.binding().recursion() != TaskMount.Recursion.ENABLED,
                "--mount bind-recursive (" + mount.target() + ")");
        Path target = relative(mount.target());
        if (target.toString().isEmpty() || target.startsWith("..")) {
            throw SkepException.user(
                    "MOUNT_TARGET_INVALID", "mount target '" + mount.target() + "' is not below /", "");
        }
    }

    /** A nested mount would write into the source of the outer mount. */
    private static void checkNotNested(List<String> mountTargets) {
        List<Path> targets = new ArrayList<>();
        for (String mountTarget : mountTargets) {
            Path target = relative(mountTarget);
            for (Path other : targets) {
                if (target.startsWith(other) || other.startsWith(target)) {
                    throw SkepException.user(
                            "MOUNT_NESTED",
                            "the process runtime does not support a mount inside another: /" + target + " and /"
                                    + other,
                            HINT);
                }
            }
            targets.add(target);
        }
    }

    /**
     * Converts a path that the task specifies, such as {@code /data}, to a path relative to the task's working
     * directory.
     */
    static Path relative(String target) {
        return Path.of("/").relativize(Path.of("/").resolve(target).normalize());
    }

    private static void rejectIf(boolean used, String setting) {
        if (used) {
            throw SkepException.user("PROCESS_UNSUPPORTED", "the process runtime does not support " + setting, HINT);
        }
    }
}
