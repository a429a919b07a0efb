package org.skep.runtime.docker.image;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import org.skep.archives.DockerIgnoreRules;
import org.skep.archives.HostTarWriter;
import org.skep.archives.TarStream;

/**
 * Packs a build context as a tar archive for the engine. Modes, links and empty directories are preserved; owners are
 * not.
 */
final class BuildContext {

    static final String IGNORE_FILE = ".dockerignore";

    private static final int MODE_MASK = 07777;

    private final Path directory;
    private final String ignoreFileContent;
    private final String dockerfileName;
    private final byte[] dockerfileContent;
    private final DockerIgnoreRules rules;

    /**
     * @param ignoreFileContent the content of {@code .dockerignore}
     * @param dockerfileName the Dockerfile's name in the archive; the Dockerfile is included even if an ignore rule
     *     excludes that name
     */
    BuildContext(Path directory, String ignoreFileContent, String dockerfileName, byte[] dockerfileContent) {
        this.directory = directory;
        this.ignoreFileContent = ignoreFileContent;
        this.dockerfileName = dockerfileName;
        this.dockerfileContent = dockerfileContent;
        this.rules = new DockerIgnoreRules(ignoreFileContent);
    }

    InputStream open() throws IOException {
        return TarStream.of(this::write);
    }

    void write(OutputStream out) throws IOException {
        HostTarWriter archive = HostTarWriter.to(out, MODE_MASK);
        archive.add(dockerfileName, dockerfileContent);
        if (!ignoreFileContent.isEmpty()) {
            archive.add(IGNORE_FILE, ignoreFileContent.getBytes(StandardCharsets.UTF_8));
        }
        Files.walkFileTree(directory, new Packer(archive));
        archive.finish();
        out.flush();
    }

    private final class Packer extends SimpleFileVisitor<Path> {

        private final HostTarWriter archive;
        private final Set<String> namesToSkip = Set.of("", dockerfileName, IGNORE_FILE);

        Packer(HostTarWriter archive) {
            this.archive = archive;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) throws IOException {
            String name = directory.relativize(path).toString();
            if (rules.isExcluded(name)) {
                return rules.hasNoExceptions() ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }
            if (!namesToSkip.contains(name)) {
                archive.add(name, path, attributes);
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
            String name = directory.relativize(path).toString();
            if (!namesToSkip.contains(name) && !rules.isExcluded(name)) {
                archive.add(name, path, attributes);
            }
            return FileVisitResult.CONTINUE;
        }
    }
}
