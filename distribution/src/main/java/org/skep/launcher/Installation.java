package org.skep.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** An unpacked version of Skep. */
record Installation(Path home) {

    private static final String JAR_PREFIX = "org.skep.distribution-";

    /**
     * Returns the name of the launcher's jar, or an empty string if it is missing. {@code lib/skepd-home} compares this
     * name too.
     */
    String launcherJarName() {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(JAR_PREFIX))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns this version's {@code FeatureLevel}, or 0 if it declares none. */
    int featureLevel() {
        try {
            return Integer.parseInt(
                    Files.readString(home.resolve("lib/feature-level")).strip());
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }

    /** Returns the oldest version from which a rolling upgrade to this version works. */
    String previousRelease() {
        try {
            return Files.readString(home.resolve("lib/previous-release")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String version() {
        return launcherJarName().replace(JAR_PREFIX, "").replaceFirst("\\.jar$", "");
    }
}
