package org.skep.runtime.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.util.Sha256;
import org.skep.archives.DockerIgnoreRules;
import org.skep.archives.GitCheckout;

/** Computes digests of a build's inputs that do not depend on the node, the directory or the times of the files. */
final class InputDigest {

    /** The settings that an image passes on to the images that are built from it. */
    private static final List<String> INHERITED_SETTINGS = List.of(
            "Env",
            "Cmd",
            "Entrypoint",
            "User",
            "WorkingDir",
            "Labels",
            "OnBuild",
            "Shell",
            "Volumes",
            "ExposedPorts",
            "Healthcheck",
            "StopSignal");

    private final MessageDigest digest = Sha256.newDigest();

    private InputDigest() {}

    /** @param image the engine's description of the image */
    static String ofImage(JsonNode image) {
        InputDigest result = new InputDigest();
        result.add(image.at("/RootFS/Layers"));
        for (String name : INHERITED_SETTINGS) {
            JsonNode value = image.path("Config").path(name);
            // Engines differ in how they report a setting that is not set.
            result.add(value.isEmpty() && value.asText("").isEmpty() ? "" : value);
        }
        return result.finish();
    }

    /** Returns empty if the build has an input that is not on this host. */
    static Optional<String> of(BuildFiles files) throws IOException, InterruptedException {
        ImageBuild build = files.build();
        Map<String, Path> directories = BuildFiles.additionalDirectories(build);
        Map<String, String> otherContexts = new TreeMap<>(build.contexts());
        otherContexts.keySet().removeAll(directories.keySet());
        if (files.dockerfile().hasUnknownInput()
                || !otherContexts.values().stream().allMatch(value -> value.startsWith(ImageBuild.IMAGE_CONTEXT))) {
            return Optional.empty();
        }
        InputDigest result = new InputDigest();
        result.add(files.dockerfileText(), build.target(), build.network(), build.shmSize());
        // The digests of stored builds without a platform stay valid.
        if (!build.platform().isEmpty()) {
            result.add(build.platform());
        }
        result.add(build.extraHosts().stream().sorted().toList());
        // As in Docker's build cache, a new value of a secret is no change, because tokens are replaced routinely.
        result.add(build.secrets().keySet().stream().sorted().toList());
        for (Map<String, String> map : List.of(build.args(), build.labels(), otherContexts)) {
            result.add(map.size());
            new TreeMap<>(map).forEach(result::add);
        }
        result.addTree(files.directory(), files.directory(), new DockerIgnoreRules(files.ignoreRules()));
        for (Map.Entry<String, Path> context : directories.entrySet()) {
            Path directory = context.getValue();
            result.add("", context.getKey());
            result.addTree(directory, directory, new DockerIgnoreRules(BuildFiles.ignoreRules(directory)));
        }
        return Optional.of(result.finish());
    }

    private void addTree(Path root, Path directory, DockerIgnoreRules rules) throws IOException, InterruptedException {
        List<Path> children;
        try (Stream<Path> listing = Files.list(directory)) {
            children = listing.sorted().toList();
        }
        for (Path path : children) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            String name = root.relativize(path).toString();
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            boolean included = !rules.isExcluded(name);
            Optional<GitCheckout> checkout =
                    included && path.endsWith(GitCheckout.DIRECTORY) ? GitCheckout.at(directory) : Optional.empty();
            if (checkout.isPresent()) {
                // Two clones of one commit differ in their Git files.
                add(name, checkout.get().commit(), checkout.get().tags());
                continue;
            }
            if (included) {
                addFile(name, path, file);
            }
            if (file.isDirectory() && (included || !rules.hasNoExceptions())) {
                addTree(root, path, rules);
            }
        }
    }

    private void addFile(String name, Path path, BasicFileAttributes file) throws IOException {
        add(name, Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS));
        if (file.isSymbolicLink()) {
            add(Files.readSymbolicLink(path));
        } else if (file.isRegularFile()) {
            add(file.size());
            Files.copy(path, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        }
    }

    private void add(Object... values) {
        for (Object value : values) {
            digest.update((value.toString().length() + ":" + value).getBytes(StandardCharsets.UTF_8));
        }
    }

    private String finish() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
