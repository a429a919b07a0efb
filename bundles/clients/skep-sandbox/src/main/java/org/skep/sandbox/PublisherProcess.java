package org.skep.sandbox;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.util.ChildProcess;

/** Starts, finds and kills the {@link PortPublisher} of a sandbox. */
record PublisherProcess(Context context) {

    void start() throws IOException, InterruptedException {
        SandboxDirectory directory = context.directory();
        directory.createPrivate(directory.resolve("exchange"));
        // macOS has no setsid, so the process also ignores the signals of the terminal.
        List<String> command = new ArrayList<>(ChildProcess.find("setsid").isPresent() ? List.of("setsid") : List.of());
        command.addAll(List.of(
                "sh",
                "-c",
                "trap '' HUP INT QUIT TSTP; exec \"$0\" \"$@\" </dev/null",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xrs",
                // With -Xrs, the JVM creates a socket in /tmp, which would remain after the process is killed.
                "-XX:+DisableAttachMechanism",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Xms8m",
                "-Xmx128m",
                "-Dslf4j.internal.verbosity=ERROR",
                "-Dskep.home=" + context.installation(),
                "-Dskep.uid=" + directory.uid()));
        command.addAll(identity());
        Path log = directory.resolve("publish-ports.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(new File("/")).redirectError(log.toFile());
        // Java cannot read the arguments of a process with a long command line.
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("SKEP_SANDBOX_DIR", directory.path().toString());
        Process process = ChildProcess.start(builder);
        try {
            String result = context.timeout().call("the ports are reserved", process.inputReader()::readLine);
            if (!PortPublisher.READY.equals(result)) {
                throw new SandboxException(
                        result != null
                                ? result
                                : "the program that opens the ports has failed: "
                                        + directory.read("publish-ports.log").strip());
            }
        } catch (IOException | InterruptedException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    boolean isRunning() {
        return !find().isEmpty();
    }

    void kill() throws IOException, InterruptedException {
        context.timeout().await("the program that opens the ports has ended", () -> {
            List<ProcessHandle> found = find();
            found.forEach(ProcessHandle::destroyForcibly);
            return found.isEmpty();
        });
    }

    /** Searches the arguments, because the directory and a file with the ID may have been deleted. */
    private List<ProcessHandle> find() {
        var user = ProcessHandle.current().info().user();
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    ProcessHandle.Info info = process.info();
                    List<String> arguments = info.arguments().map(List::of).orElse(List.of());
                    return info.user().equals(user)
                            && arguments.size() > 2
                            && arguments
                                    .subList(arguments.size() - 2, arguments.size())
                                    .equals(identity());
                })
                .toList();
    }

    private List<String> identity() {
        return List.of(PortPublisher.class.getName(), context.directory().path().toString());
    }
}
