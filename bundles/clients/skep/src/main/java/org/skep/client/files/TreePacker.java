package org.skep.client.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.skep.api.file.IoReasons;
import org.skep.archives.DockerIgnoreRules;
import org.skep.archives.GitCheckout;
import org.skep.archives.HostTarWriter;

/**
 * Packs files and directories, which may overlap, into one tar archive.
 *
 * @param excluded the real paths of the files to leave out of directories
 */
record TreePacker(List<Tree> trees, Set<Path> excluded) {

    private static final int MODE_MASK = 0777;

    /**
     * @param name the name in the archive
     * @param path a real path
     */
    record Tree(String name, Path path, DockerIgnoreRules rules) {}

    void write(OutputStream out) throws IOException {
        HostTarWriter archive = HostTarWriter.to(out, MODE_MASK);
        Set<String> added = new HashSet<>();
        addCommit(archive);
        // The roots come first, so that a root is never stored as a symbolic link of another tree.
        for (Tree tree : trees) {
            if (added.add(tree.name())) {
                archive.add(tree.name(), tree.path(), Files.readAttributes(tree.path(), BasicFileAttributes.class));
            }
        }
        for (Tree tree : directories()) {
            Files.walkFileTree(tree.path(), new Visitor(tree, archive, added));
        }
        archive.finish();
        out.flush();
    }

    private List<Tree> directories() {
        return trees.stream().filter(tree -> Files.isDirectory(tree.path())).toList();
    }

    /** Records the commit of the directories as {@code git archive} does, for the tags of built images. */
    private void addCommit(HostTarWriter archive) throws IOException {
        List<Optional<String>> commits = directories().stream()
                .map(tree -> GitCheckout.containing(tree.path()).map(GitCheckout::commit))
                .distinct()
                .toList();
        if (commits.size() == 1 && commits.getFirst().isPresent()) {
            TarArchiveEntry root = new TarArchiveEntry("./");
            root.addPaxHeader("comment", commits.getFirst().get());
            archive.tar().putArchiveEntry(root);
            archive.tar().closeArchiveEntry();
        }
    }

    private final class Visitor extends SimpleFileVisitor<Path> {

        private final Tree tree;
        private final HostTarWriter archive;
        private final Set<String> added;

        Visitor(Tree tree, HostTarWriter archive, Set<String> added) {
            this.tree = tree;
            this.archive = archive;
            this.added = added;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) throws IOException {
            return path.equals(tree.path())
                            || add(path, attributes)
                            || !tree.rules().hasNoExceptions()
                    ? FileVisitResult.CONTINUE
                    : FileVisitResult.SKIP_SUBTREE;
        }

        @Override
        public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
            add(path, attributes);
            return FileVisitResult.CONTINUE;
        }

        /** An ignored directory, such as the data of a database, may be unreadable. */
        @Override
        public FileVisitResult visitFileFailed(Path path, IOException cause) throws IOException {
            if (!tree.rules().isExcluded(relativeName(path))) {
                throw new IOException("cannot read " + path + ": " + IoReasons.of(cause), cause);
            }
            return FileVisitResult.CONTINUE;
        }

        private String relativeName(Path path) {
            return tree.path()
                    .relativize(path)
                    .toString()
                    .replace(path.getFileSystem().getSeparator(), "/");
        }

        /** Returns false if the path is ignored. */
        private boolean add(Path path, BasicFileAttributes attributes) throws IOException {
            String relative = relativeName(path);
            if (tree.rules().isExcluded(relative) || excluded.contains(path)) {
                return false;
            }
            String name = tree.name() + "/" + relative;
            if (added.add(name)) {
                try {
                    archive.add(name, path, attributes);
                } catch (IOException e) {
                    throw new IOException("cannot read " + path + ": " + IoReasons.of(e), e);
                }
            }
            return true;
        }
    }
}
