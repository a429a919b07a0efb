package org.skep.git.remote;

import java.io.InputStream;
import java.util.function.Supplier;

/** Reads remote repositories. Failures are {@link org.skep.api.SkepException}s that contain no credentials. */
public interface Repositories {

    /** The newest commit of a location. The connection stays open until the commit is closed. */
    interface Head extends AutoCloseable {
        String commit();

        /**
         * Downloads the location's directory.
         *
         * @throws org.skep.api.SkepException {@link #INVALID_COMMIT} if another attempt would fail too
         */
        Snapshot download() throws InterruptedException;

        @Override
        void close();
    }

    /**
     * The files of a directory.
     *
     * @param tree the ID of the Git tree, which is equal for equal files
     * @param archive opens the files as a compressed tar archive
     */
    record Snapshot(String tree, Supplier<InputStream> archive) {}

    String INVALID_COMMIT = "GIT_COMMIT_INVALID";

    Head connect(Remote remote) throws InterruptedException;
}
