package org.skep.runtime.docker.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.util.ChildProcess;
import org.skep.runtime.docker.client.EngineErrors;
import org.skep.runtime.docker.client.EngineGateway;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the SELinux labels of the files that Skep has created for a container. The engine's bind option {@code Z} is no
 * alternative: Debian's policy does not let the engine relabel these files, and the option's syntax mounts an empty
 * directory if the engine cannot see a file.
 *
 * @param root the root directory of this host
 */
public record SelinuxLabeler(EngineGateway engine, Path root) {

    private static final Logger LOG = LoggerFactory.getLogger(SelinuxLabeler.class);
    private static final String SHARED_LABEL = "system_u:object_r:container_file_t:s0";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A confined engine refuses to mount a file whose type is not meant for containers. */
    void beforeCreation(List<Path> files) throws InterruptedException {
        if (files.isEmpty() || !Files.exists(root.resolve("sys/fs/selinux/enforce"))) {
            return;
        }
        // A policy without this type does not confine the engine.
        chcon(SHARED_LABEL, files).ifPresent(errors -> LOG.debug("Keeping the current labels: {}", errors));
    }

    /** Gives the files the label of a confined container, so that no other container can read them. */
    void afterCreation(String containerId, List<Path> files) throws InterruptedException {
        if (files.isEmpty()) {
            return;
        }
        Optional<String> label = new ContainerSnapshot(
                        engine.call(client -> engine.raw().inspect("containers", containerId)))
                .requiredFileLabel();
        Optional<String> errors = label.isEmpty() ? Optional.empty() : chcon(label.get(), files);
        if (errors.isEmpty()) {
            return;
        }
        String message = "cannot set the SELinux label " + label.get() + " on the task's files: "
                + EngineErrors.toLine(errors.get());
        if (!errors.get().lines().allMatch(line -> line.endsWith(": Operation not supported"))) {
            throw SkepException.resource(
                    "SELINUX_LABEL_FAILED",
                    message,
                    "let skepd run chcon on these files, or give the service the security option label=disable",
                    null);
        }
        // Like the engine, accept a file system that has one label for all its files.
        LOG.warn(
                "Container {} can read its files only if their file system's label allows it: {}",
                containerId,
                message);
    }

    /**
     * Runs chcon, because Java cannot write the extended attribute that holds the label.
     *
     * @return the errors, one per line; empty after success
     */
    private static Optional<String> chcon(String label, List<Path> files) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("chcon", "--", label));
        files.forEach(file -> command.add(file.toString()));
        ProcessBuilder program = new ProcessBuilder(command);
        program.environment().put("LC_ALL", "C");
        try {
            ChildProcess.Result result = ChildProcess.run(program, new byte[0], TIMEOUT);
            if (result.status() == 0) {
                return Optional.empty();
            }
            return Optional.of(result.output().isBlank() ? "chcon exited with " + result.status() : result.output());
        } catch (IOException e) {
            return Optional.of(IoReasons.of(e));
        } catch (TimeoutException e) {
            return Optional.of("chcon did not finish in " + TIMEOUT.toSeconds() + " seconds");
        }
    }
}
