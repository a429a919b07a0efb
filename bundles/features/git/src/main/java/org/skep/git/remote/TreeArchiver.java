package org.skep.git.remote;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectLoader;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.revwalk.RevCommit;
import org.eclipse.jgit.treewalk.TreeWalk;
import org.skep.api.SkepException;

/** Converts a directory of a commit to a compressed archive in memory. */
final class TreeArchiver {

    private static final int MAX_ENTRIES = 100_000;
    private static final int MAX_PATH_BYTES = 4096;

    /** The files may be this many times as large as the download. */
    private static final int MAX_EXPANSION = 8;

    private static final int MAX_LFS_POINTER_BYTES = 1024;
    private static final String LFS_POINTER = "version https://git-lfs.github.com/spec/";

    private final ObjectReader objects;
    private final long maxBytes;
    private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
    private long fileBytes;
    private FileTime commitTime;

    TreeArchiver(ObjectReader objects, long maxBytes) {
        this.objects = objects;
        this.maxBytes = maxBytes;
    }

    Repositories.Snapshot archive(RevCommit commit, String directory) throws IOException, InterruptedException {
        ObjectId tree = findTree(commit, directory);
        commitTime = FileTime.from(commit.getCommitTime(), TimeUnit.SECONDS);
        try (OutputStream out = new BufferedOutputStream(new GZIPOutputStream(archive));
                TreeWalk walk = new TreeWalk(objects)) {
            TarArchiveOutputStream tar = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name());
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
            tar.setAddPaxHeadersForNonAsciiNames(true);
            // "git archive" also stores the commit ID in a global comment.
            TarArchiveEntry header = entry("pax_global_header", TarConstants.LF_PAX_GLOBAL_EXTENDED_HEADER, 0644);
            header.addPaxHeader("comment", commit.name());
            tar.putArchiveEntry(header);
            walk.addTree(tree);
            for (int entries = 1; walk.next(); entries++) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (entries > MAX_ENTRIES) {
                    throw invalid("the commit has more than " + MAX_ENTRIES + " files and directories", "");
                }
                add(walk, tar);
            }
            tar.finish();
        }
        byte[] bytes = archive.toByteArray();
        return new Repositories.Snapshot(tree.name(), () -> new ByteArrayInputStream(bytes));
    }

    private ObjectId findTree(RevCommit commit, String directory) throws IOException {
        if (directory.isEmpty()) {
            return commit.getTree();
        }
        try (TreeWalk found = TreeWalk.forPath(objects, directory, commit.getTree())) {
            if (found == null || !found.isSubtree()) {
                throw invalid("the commit has no directory " + directory, "");
            }
            return found.getObjectId(0);
        }
    }

    private void add(TreeWalk walk, TarArchiveOutputStream tar) throws IOException {
        String path = walk.getPathString();
        FileMode mode = walk.getFileMode(0);
        if (walk.getPathLength() > MAX_PATH_BYTES) {
            throw invalid("a path is longer than " + MAX_PATH_BYTES + " bytes", "");
        }
        if (walk.isSubtree()) {
            tar.putArchiveEntry(entry(path + "/", TarConstants.LF_DIR, 0755));
            tar.closeArchiveEntry();
            walk.enterSubtree();
            return;
        }
        if (FileMode.GITLINK.equals(mode.getBits())) {
            throw invalid(path + " is a submodule, and submodules are not supported", "commit the files themselves");
        }
        ObjectLoader content = objects.open(walk.getObjectId(0), Constants.OBJ_BLOB);
        fileBytes += content.getSize();
        if (fileBytes > MAX_EXPANSION * maxBytes || archive.size() > maxBytes) {
            throw tooLarge(maxBytes);
        }
        if (FileMode.SYMLINK.equals(mode.getBits())) {
            TarArchiveEntry link = entry(path, TarConstants.LF_SYMLINK, 0777);
            link.setLinkName(text(content, MAX_PATH_BYTES));
            tar.putArchiveEntry(link);
        } else if (content.getSize() < MAX_LFS_POINTER_BYTES
                && text(content, MAX_LFS_POINTER_BYTES).startsWith(LFS_POINTER)) {
            throw invalid(path + " is stored in Git LFS, which is not supported", "commit the file itself");
        } else {
            TarArchiveEntry file =
                    entry(path, TarConstants.LF_NORMAL, FileMode.EXECUTABLE_FILE.equals(mode.getBits()) ? 0755 : 0644);
            file.setSize(content.getSize());
            tar.putArchiveEntry(file);
            content.copyTo(tar);
        }
        tar.closeArchiveEntry();
    }

    private TarArchiveEntry entry(String path, byte type, int mode) {
        TarArchiveEntry entry = new TarArchiveEntry(path, type, /* preserveAbsolutePath= */ true);
        entry.setMode(mode);
        entry.setLastModifiedTime(commitTime);
        return entry;
    }

    private static String text(ObjectLoader content, int maxBytes) throws IOException {
        try (InputStream in = content.openStream()) {
            return new String(in.readNBytes(maxBytes), StandardCharsets.UTF_8);
        }
    }

    static SkepException tooLarge(long maxBytes) {
        return invalid(
                "the commit exceeds the size limit of " + (maxBytes >> 20) + " MiB",
                "remove large files, or give the managers a larger heap");
    }

    static SkepException invalid(String cause, String hint) {
        return SkepException.user(Repositories.INVALID_COMMIT, RemoteText.printable(cause), hint);
    }
}
