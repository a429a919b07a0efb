package org.skep.itests;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The unpacked release archive. */
public record Distribution(Path home) {

    private static final Path ARCHIVE = Path.of(System.getProperty("skep.distribution"));
    private static final Path WORK = Path.of(System.getProperty("skep.work"));

    /**
     * Unpacks the archive unless an up-to-date copy exists, and creates class-data archives as a real installation
     * would.
     */
    public static Distribution unpack() {
        sharedFile("unpacked", ARCHIVE, stamp -> {
            run("rm", "-rf", home(WORK).toString());
            run("tar", "-xzf", ARCHIVE.toString(), "-C", WORK.toString());
            run(home(WORK).resolve("bin/skep-cds").toString());
            run("touch", stamp.toString());
        });
        return new Distribution(home(WORK));
    }

    /** Returns the build's own directory, which the README uses. The directory has no class-data archives. */
    static Distribution built() {
        return new Distribution(home(ARCHIVE.getParent()));
    }

    /** Returns a file that all test JVMs share. Creates the file under a lock, unless it is newer than its source. */
    public static synchronized Path sharedFile(String name, Path source, Consumer<Path> creator) {
        Path file = WORK.resolve(name);
        try (FileChannel channel =
                        FileChannel.open(Files.createDirectories(WORK).resolve("lock"), CREATE, WRITE);
                FileLock lock = channel.lock()) {
            if (file.toFile().lastModified() < Files.getLastModifiedTime(source).toMillis()) {
                creator.accept(file);
            }
            return file;
        } catch (IOException e) {
            throw new IllegalStateException("cannot create " + file + " from " + source, e);
        }
    }

    /** Returns the release archive of this build. */
    public static Path archiveFile() {
        return ARCHIVE;
    }

    private static void run(String... command) {
        ProcessRunner.run(List.of(command)).expectSuccess();
    }

    private static Path home(Path work) {
        String archive = ARCHIVE.getFileName().toString();
        return work.resolve(archive.substring(0, archive.length() - ".tar.gz".length()));
    }

    /** Creates a release archive of the same build with a different version number. */
    public Path archive(String version, Path directory) {
        Path next = directory.resolve("skep-" + version);
        Path archive = directory.resolve(next.getFileName() + ".tar.gz");
        run("cp", "-a", home.toString(), next.toString());
        Path launcher = findSingleFile(next.resolve("lib"), "org.skep.distribution");
        BundleManifests.copyWithHeader(
                launcher,
                "Implementation-Version",
                version,
                launcher.resolveSibling("org.skep.distribution-" + version + ".jar"));
        run("rm", "-r", launcher.toString(), next.resolve("cds").toString());
        run(
                "tar",
                "-I",
                "gzip -1",
                "-cf",
                archive.toString(),
                "-C",
                directory.toString(),
                next.getFileName().toString());
        run("rm", "-r", next.toString());
        return archive;
    }

    /**
     * Creates a working directory for one test. The directory is outside the checkout, because the path of a Unix
     * socket has at most 107 bytes. Unless the test deletes the directory, it moves to {@code target/work} at exit.
     */
    public static Path workDirectory(String name) {
        try {
            Path directory = Files.createTempDirectory(Path.of("/var/tmp"), "skep-" + name);
            List<String> move = List.of(
                    "mv", directory.toString(), Files.createDirectories(WORK).toString());
            Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessRunner.run(move)));
            return directory;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the root of the source tree, for files that the tests share with the quick start and the examples. */
    public static Path sources() {
        return Path.of(System.getProperty("skep.sources"));
    }

    public String version() {
        return home.getFileName().toString().substring("skep-".length());
    }

    public String skepd() {
        return home.resolve("bin/skepd").toString();
    }

    public String skep() {
        return home.resolve("bin/skep").toString();
    }

    /** Returns the API jar, which is on the launcher's class path and exported by the framework. */
    Path apiJar() {
        return findSingleFile(home.resolve("lib"), "org.skep.api");
    }

    /** Returns the packages that the launcher exports to the bundles, as {@code Export-Package} clauses. */
    List<String> sharedPackages() {
        return Stream.of("org.skep.api", "picocli", "slf4j-api")
                .map(prefix -> findSingleFile(home.resolve("lib"), prefix))
                .flatMap(jar -> BundleManifests.exportClauses(jar).stream())
                .map(clause -> clause.replaceAll(";uses:=\"[^\"]*\"", "").replace("\"", ""))
                .toList();
    }

    private static Path findSingleFile(Path directory, String prefix) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(f -> f.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns all bundles of the distribution, ordered by start level. */
    public List<Path> bundles() {
        try (Stream<Path> files = Files.walk(home.resolve("bundles"))) {
            return files.filter(f -> f.toString().endsWith(".jar")).sorted().toList();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
