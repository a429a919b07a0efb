package org.skep.itests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.itests.ComponentJar;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;

/** Reads each {@link Measure} of one manager. */
final class HostSampler {

    /** Makes each full collection remove all garbage. By default, the collector leaves some to save time. */
    static final String JVM_OPTIONS = "-XX:MarkSweepAlwaysCompactCount=1";

    private static final ComponentJar OBJECTS = new ComponentJar(
            "org.example.objects", 1, "org.skep.api.command,org.skep.store,picocli", ObjectsCommand.class, """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Objects" init="1">
              <property name="skep.command.name" value="objects"/>
              <service scope="prototype"><provide interface="org.skep.api.command.ShellCommand"/></service>
              <reference name="store" interface="org.skep.store.Store" parameter="0"/>
              <implementation class="org.skep.itests.cluster.soak.ObjectsCommand"/>
            </scr:component>
            """);

    private static final Pattern HEAP_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");

    /** Leaves out the loaders of reflection, because the JVM adds one for each method that has become hot. */
    private static final Pattern CLASS_LOADER = Pattern.compile("(?m)^0x\\w+ (?!.*DelegatingClassLoader)");

    private final VirtualHost host;
    private final Path backups;
    private final long pid;

    HostSampler(VirtualHost host, Path backups) {
        this.host = host;
        this.backups = backups;
        this.pid = host.skepd().pid();
        host.skep("bundle install " + OBJECTS.write(host.home().resolve("objects.jar")))
                .expectSuccess();
    }

    /**
     * Gives the host its own range of PIDs. Call this method before the daemon starts. The socket for {@code jcmd} is
     * named after the PID, and all hosts share {@code /tmp}.
     */
    static void separatePids(VirtualHost host) {
        host.run("sh", "-c", "echo " + 5000 * host.number() + " >/proc/sys/kernel/ns_last_pid")
                .expectSuccess();
    }

    Map<Measure, Long> sample(int cycle) throws IOException {
        assertThat(host.skepd().pid())
                .as("the PID of skepd, whose restart would hide leaks")
                .isEqualTo(pid);
        String jvm = inspectJvm();
        // A failed run keeps these files, which show the classes and threads that have grown.
        Files.writeString(host.home().resolve("jvm-" + cycle + ".txt"), jvm);
        Map<Measure, Long> sample = new EnumMap<>(Measure.class);
        for (Measure measure : Measure.values()) {
            sample.put(measure, read(measure, jvm));
        }
        return sample;
    }

    /** The histogram starts with a full collection, which also unloads classes. */
    private String inspectJvm() {
        String commands = "VM.command_line\nGC.class_histogram\nVM.classloader_stats\nThread.print";
        String output =
                ProcessRunner.run(List.of("jcmd", Long.toString(pid), commands)).expectSuccess();
        assertThat(output).as("the output of jcmd").contains(host.state().toString(), "BundleClassLoader");
        return output;
    }

    private long read(Measure measure, String jvm) {
        return switch (measure) {
            case HEAP -> heapBytes(jvm) >> 10;
            case CLASS_LOADERS -> CLASS_LOADER.matcher(jvm).results().count();
            case THREADS -> countProcessEntries("task");
            case DESCRIPTORS -> countProcessEntries("fd");
            case MOUNTS -> countLines("cat /proc/self/mountinfo");
            // nft prints several elements of a set on one line.
            case FIREWALL_RULES -> countLines("nft list ruleset | tr , '\\n'; iptables-save");
            case INTERFACES -> countLines("ip -br link");
            case CONTAINERS -> countLines("docker ps -aq");
            case ENGINE_OBJECTS -> countLines("docker volume ls -q; docker network ls -q");
            case PROXY_PROCESSES -> countLines("pgrep -x haproxy");
            case STORED_OBJECTS ->
                Long.parseLong(host.skep("objects").expectSuccess().strip());
            case ARCHIVED_LOGS -> countLines("find log-archive -type f");
            case ACCESS_LOG -> kibibytes("access-log");
            case DAEMON_LOGS -> kibibytes("log");
            case DATABASES -> kibibytes("store.db events.db");
            case RAFT -> kibibytes("raft");
            case RESTIC_CACHE ->
                shell("find . -ignore_readdir_race -path './restic-cache/*' -type f -printf '%s\\n'")
                                .lines()
                                .mapToLong(Long::parseLong)
                                .sum()
                        >> 10;
            case OTHER_STATE ->
                kibibytes("--exclude=./access-log --exclude=./log --exclude=./log-archive"
                        + " --exclude=./store.db --exclude=./events.db --exclude=./raft --exclude=./restic-cache .");
            case BACKUPS -> kibibytes(backups.toString());
        };
    }

    private static long heapBytes(String jvm) {
        Matcher total = HEAP_BYTES.matcher(jvm);
        assertThat(total.find()).as("the histogram has a total").isTrue();
        return Long.parseLong(total.group(1));
    }

    private long countProcessEntries(String directory) {
        return Path.of("/proc", Long.toString(pid), directory).toFile().list().length;
    }

    private long countLines(String script) {
        return shell(script).lines().count();
    }

    /** Retries, because {@code du} fails if the daemon deletes a file meanwhile. */
    private long kibibytes(String arguments) {
        String output = SwarmFixture.awaitValue(
                        "du " + arguments, () -> Optional.of(shell("du -skc --apparent-size " + arguments)))
                .orElseThrow();
        return Long.parseLong(output.replaceAll("(?s).*\n(\\d+)\t.*", "$1"));
    }

    private String shell(String script) {
        return host.run("env", "-C", host.state().toString(), "bash", "-eo", "pipefail", "-c", script)
                .expectSuccess();
    }
}
