package org.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.service.diff.Type;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the plug-in API with the previous release, using bnd's baselining. The released jar is in the repository
 * because Skep is not published to a Maven repository.
 */
class ApiBaselineTest {

    private static final File RELEASED = new File("src/test/resources/baseline/org.skep.api-0.7.0.jar");
    private static final File CURRENT = new File("target/classes");

    /** Lists the deliberate changes to members that the manual does not describe. A release empties the file. */
    private static final Path ACCEPTED_CHANGES = Path.of("src/test/resources/baseline/accepted-changes.txt");

    @Test
    void apiIsCompatibleWithPreviousRelease() throws Exception {
        assertThat(compare(RELEASED, CURRENT).stream().flatMap(info -> breakingChanges(info.packageDiff, "")))
                .as("changes that break released plug-ins")
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(ACCEPTED_CHANGES));
    }

    /** The version lets a plug-in that uses an addition refuse to start on an older skepd. */
    @Test
    void packageWithAdditionsHasHigherVersion() throws Exception {
        assertThat(compare(RELEASED, CURRENT))
                .filteredOn(info -> hasAdditions(info.packageDiff))
                .allSatisfy(info -> assertThat(info.newerVersion)
                        .as("@Version of %s", info.packageName)
                        .isGreaterThanOrEqualTo(info.olderVersion.bumpMinor()));
    }

    /** A released plug-in imports each package up to the next major version. */
    @Test
    void packagesKeepTheirMajorVersion() throws Exception {
        assertThat(compare(RELEASED, CURRENT))
                .allSatisfy(info -> assertThat(info.newerVersion.getMajor())
                        .as("@Version of %s", info.packageName)
                        .isEqualTo(info.olderVersion.getMajor()));
    }

    @Test
    void comparisonDetectsRemovedType() throws Exception {
        try (Jar released = new Jar(RELEASED);
                Jar changed = new Jar(RELEASED)) {
            changed.remove("org/skep/api/command/Candidates.class");

            assertThat(compare(released, changed).stream().flatMap(info -> breakingChanges(info.packageDiff, "")))
                    .containsExactly("REMOVED org.skep.api.command org.skep.api.command.Candidates");
        }
    }

    private static Set<Baseline.Info> compare(File older, File newer) throws Exception {
        try (Jar olderJar = new Jar(older);
                Jar newerJar = new Jar(newer)) {
            return compare(olderJar, newerJar);
        }
    }

    private static Set<Baseline.Info> compare(Jar older, Jar newer) throws Exception {
        try (Processor reporter = new Processor()) {
            Set<Baseline.Info> packages = new Baseline(reporter, new DiffPluginImpl()).baseline(newer, older, null);
            assertThat(packages).isNotEmpty();
            return packages;
        }
    }

    /** Returns the innermost causes of a major change, each with its path. */
    private static Stream<String> breakingChanges(Diff diff, String parentPath) {
        if (!isBreaking(diff)) {
            return Stream.empty();
        }
        String path = parentPath + " " + diff.getName();
        if (diff.getDelta() == Delta.REMOVED || diff.getChildren().stream().noneMatch(ApiBaselineTest::isBreaking)) {
            return Stream.of(diff.getDelta() + path);
        }
        return diff.getChildren().stream().flatMap(child -> breakingChanges(child, path));
    }

    private static boolean hasAdditions(Diff diff) {
        return diff.getDelta() == Delta.MINOR
                || diff.getDelta() == Delta.MAJOR
                        && diff.getChildren().stream()
                                .anyMatch(child -> child.getDelta() == Delta.ADDED || hasAdditions(child));
    }

    private static boolean isBreaking(Diff diff) {
        return diff.getType() != Type.VERSION && (diff.getDelta() == Delta.MAJOR || diff.getDelta() == Delta.REMOVED);
    }
}
