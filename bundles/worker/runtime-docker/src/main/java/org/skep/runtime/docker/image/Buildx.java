package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.AuthConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TmpfsLocations;
import org.skep.api.node.EngineAddress;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.text.Secrecy;
import org.skep.api.util.ChildProcess;

/**
 * Builds images with the engine's BuildKit, through the program {@code docker-buildx}.
 *
 * @param proxies the key {@code proxies} of the host's Docker configuration
 */
record Buildx(Path program, EngineAddress engine, JsonNode proxies) {

    private static final List<String> PLUGIN_DIRECTORIES = List.of(
            "/usr/local/lib/docker/cli-plugins",
            "/usr/local/libexec/docker/cli-plugins",
            "/usr/lib/docker/cli-plugins",
            "/usr/libexec/docker/cli-plugins");
    private static final Set<String> NETWORKS = Set.of("", "default", "host", "none");
    private static final String ERROR_PREFIX = "(?i)^error: (failed to (build|solve): )*";
    private static final int STOP_TIMEOUT_SECONDS = 5;

    /** A shorter line of a secret, such as a bracket, would hide unrelated output. */
    private static final int MIN_MASKED_LINE_LENGTH = 4;

    /** Searches the {@code PATH} and the plug-in directories of the Docker CLI. */
    static Optional<Path> find() {
        String plugins =
                System.getProperty("user.home") + "/.docker/cli-plugins:" + String.join(":", PLUGIN_DIRECTORIES);
        return ChildProcess.find("docker-buildx").or(() -> ChildProcess.find("docker-buildx", plugins));
    }

    /** Only the classic builder can attach build steps to a network that a user has created. */
    static boolean supports(ImageBuild build) {
        return NETWORKS.contains(build.network());
    }

    /** @param logins by registry address */
    void build(ImageBuild build, Map<String, AuthConfig> logins, Consumer<String> output) throws InterruptedException {
        try {
            // The directory is private and in memory, because it holds the secrets and the logins.
            Path directory = Files.createTempDirectory(TmpfsLocations.find(), "skep-buildx-");
            try {
                Files.writeString(directory.resolve("config.json"), configuration(logins));
                ProcessBuilder builder = new ProcessBuilder(command(build, directory, output))
                        .directory(Files.createDirectory(directory.resolve("empty"))
                                .toFile())
                        .redirectErrorStream(true);
                // Buildx can pass any of its variables to a build.
                builder.environment().keySet().retainAll(Set.of("PATH"));
                builder.environment()
                        .putAll(Map.of(
                                "DOCKER_HOST", engine.uri().toString(),
                                "DOCKER_CONFIG", directory.toString(),
                                "HOME", directory.toString(),
                                // Buildx would run git with the configuration of the user's repository.
                                "BUILDX_GIT_INFO", "false",
                                // The engine has the proxies and certificates that a registry needs.
                                "BUILDKIT_NO_CLIENT_TOKEN", "true"));
                run(ChildProcess.start(builder), build, output);
            } finally {
                DirectoryTree.delete(directory);
            }
        } catch (IOException e) {
            throw BuildProgress.failed(build, "cannot run " + program + ": " + IoReasons.of(e), "", e);
        }
    }

    private String configuration(Map<String, AuthConfig> logins) {
        ObjectNode configuration = JsonNodeFactory.instance.objectNode();
        if (proxies.isObject()) {
            configuration.set("proxies", proxies);
        }
        ObjectNode auths = configuration.putObject("auths");
        logins.forEach((registry, login) -> {
            String pair = Objects.requireNonNullElse(login.getUsername(), "<token>") + ":"
                    + Objects.requireNonNullElse(login.getPassword(), "");
            auths.putObject(registry)
                    .put("auth", Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
                    .put("identitytoken", Objects.requireNonNullElse(login.getIdentitytoken(), ""));
        });
        return configuration.toString();
    }

    private List<String> command(ImageBuild build, Path directory, Consumer<String> output) throws IOException {
        // With the containerd image store, the default provenance attestation gives each build a new digest.
        List<String> command = new ArrayList<>(List.of(
                program.toString(), "build", "--builder=default", "--load", "--provenance=false", "--progress=plain"));
        build.tags().forEach(tag -> command.add("--tag=" + tag));
        new TreeMap<>(build.args()).forEach((name, value) -> command.add("--build-arg=" + name + "=" + value));
        new TreeMap<>(build.labels()).forEach((name, value) -> command.add("--label=" + name + "=" + value));
        build.extraHosts().forEach(host -> command.add("--add-host=" + host));
        for (String source : build.cacheFrom()) {
            // Other types of cache read this host's files.
            if (source.matches("(type=registry,ref=)?[^=,\"]+")) {
                command.add("--cache-from=" + source);
            } else {
                output.accept("warning: cache_from " + source + " has no effect, because it is not an image");
            }
        }
        command.add("--target=" + build.target());
        if (!build.platform().isEmpty()) {
            command.add("--platform=" + build.platform());
        }
        command.add("--network=" + (build.network().isEmpty() ? "default" : build.network()));
        command.add("--shm-size=" + build.shmSize());
        command.add("--no-cache=" + build.fresh());
        command.add("--pull=" + build.pull());
        Map<String, Path> directories = BuildFiles.additionalDirectories(build);
        build.contexts().forEach((name, value) -> {
            require(name.matches("[\\w./:@-]+"), build, "the name of the additional context " + name);
            require(directories.containsKey(name) || isUrl(value), build, "the additional context " + value);
            command.add(
                    "--build-context=" + name + "=" + (directories.containsKey(name) ? directories.get(name) : value));
        });
        for (Map.Entry<String, byte[]> secret : build.secrets().entrySet()) {
            require(secret.getKey().matches("[\\w./-]+"), build, "the secret ID " + secret.getKey());
            Path file = Files.write(directory.resolve("secret-" + command.size()), secret.getValue());
            command.add("--secret=id=" + secret.getKey() + ",src=" + file);
        }
        Path dockerfile = directory.resolve("Dockerfile");
        if (build.remote()) {
            require(isUrl(build.context()), build, "the context " + build.context());
            // Buildx reads an absolute path on this host, instead of in the repository.
            String file = build.inline().isEmpty()
                    ? build.dockerfile().replaceFirst("^/+", "")
                    : Files.writeString(dockerfile, build.inline()).toString();
            command.addAll(List.of("--file=" + file, "--", build.context()));
        } else {
            // Buildx prefers the ignore file next to the Dockerfile, so a copy of both can exclude the secrets.
            BuildFiles files = BuildFiles.read(build);
            Files.writeString(dockerfile, files.dockerfileText());
            Files.writeString(directory.resolve("Dockerfile" + BuildContext.IGNORE_FILE), files.ignoreRules() + "\n");
            command.addAll(
                    List.of("--file=" + dockerfile, "--", files.directory().toString()));
        }
        return command;
    }

    /** Buildx treats an invalid URL as a path on this host. */
    private static boolean isUrl(String context) {
        return context.matches("((https?|git|ssh|docker-image)://|git@|github\\.com/).+") && !context.contains("/..");
    }

    private static void require(boolean valid, ImageBuild build, String subject) {
        if (!valid) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "cannot build " + build.tags().get(0) + ": " + subject + " is not valid", "");
        }
    }

    private static void run(Process process, ImageBuild build, Consumer<String> output)
            throws IOException, InterruptedException {
        // A thread that reads a pipe cannot be interrupted.
        FutureTask<String> reader = new FutureTask<>(() -> forwardOutput(process, build, output));
        new Thread(reader, "buildx-output").start();
        try {
            process.getOutputStream().close();
            String error = reader.get();
            int status = process.waitFor();
            if (status != 0) {
                throw BuildProgress.failed(build, error.isEmpty() ? "Buildx exited with " + status : error, "", null);
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            // The engine cancels the build when Buildx disconnects.
            process.destroyForcibly().waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Returns the last error message, or an empty string. */
    private static String forwardOutput(Process process, ImageBuild build, Consumer<String> output) throws IOException {
        List<String> secrets = build.secrets().values().stream()
                .map(secret -> new String(secret, StandardCharsets.UTF_8).strip())
                .flatMap(secret -> secret.lines()
                        .map(String::strip)
                        .filter(line -> line.length() >= MIN_MASKED_LINE_LENGTH || line.equals(secret)))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String error = "";
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String masked = secrets.stream().reduce(line, (text, secret) -> text.replace(secret, Secrecy.STARS));
                if (masked.matches(ERROR_PREFIX + ".*")) {
                    error = masked.replaceFirst(ERROR_PREFIX, "");
                }
                if (!masked.isBlank()) {
                    output.accept(masked);
                }
            }
        }
        return error;
    }
}
