package org.skep.git.remote;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.eclipse.jgit.internal.storage.dfs.DfsBlockCache;
import org.eclipse.jgit.internal.storage.dfs.DfsBlockCacheConfig;
import org.eclipse.jgit.internal.storage.dfs.DfsRepositoryDescription;
import org.eclipse.jgit.internal.storage.dfs.InMemoryRepository;
import org.eclipse.jgit.lib.Config;
import org.eclipse.jgit.lib.ObjectInserter;
import org.eclipse.jgit.lib.RepositoryCacheConfig;
import org.eclipse.jgit.lib.internal.WorkQueue;
import org.eclipse.jgit.storage.file.FileBasedConfig;
import org.eclipse.jgit.transport.PackParser;
import org.eclipse.jgit.util.FS;
import org.eclipse.jgit.util.SystemReader;

/** An empty repository in memory, for one download. Neither the daemon user's nor the host's Git settings apply. */
final class MemoryRepository extends InMemoryRepository {

    /** JGit allocates memory for the announced number of objects before it reads them. */
    private static final int MAX_OBJECTS = 200_000;

    private static final int PACK_HEADER_BYTES = 12;
    private static final int CACHE_BYTES = 1 << 20;

    // These settings are static, but this bundle has its own copy of JGit.
    static {
        SystemReader.setInstance(new IsolatedSystem());
        DfsBlockCache.reconfigure(new DfsBlockCacheConfig().setBlockLimit(CACHE_BYTES));
        // Otherwise JGit's timer thread would outlive the bundle.
        RepositoryCacheConfig cache = new RepositoryCacheConfig();
        cache.setCleanupDelay(RepositoryCacheConfig.NO_CLEANUP);
        cache.install();
        WorkQueue.getExecutor().setKeepAliveTime(100, TimeUnit.MILLISECONDS);
        WorkQueue.getExecutor().allowCoreThreadTimeOut(true);
    }

    private final long maxObjectBytes;

    MemoryRepository(long maxObjectBytes) {
        super(new DfsRepositoryDescription());
        this.maxObjectBytes = maxObjectBytes;
    }

    @Override
    public ObjectInserter newObjectInserter() {
        ObjectInserter inserter = super.newObjectInserter();
        return new ObjectInserter.Filter() {
            @Override
            protected ObjectInserter delegate() {
                return inserter;
            }

            @Override
            public PackParser newPackParser(InputStream in) throws IOException {
                PackParser parser = inserter.newPackParser(checkObjectCount(in));
                parser.setMaxObjectSizeLimit(maxObjectBytes);
                return parser;
            }
        };
    }

    private static InputStream checkObjectCount(InputStream pack) throws IOException {
        byte[] header = pack.readNBytes(PACK_HEADER_BYTES);
        if (header.length == PACK_HEADER_BYTES
                && Integer.toUnsignedLong(ByteBuffer.wrap(header).getInt(8)) > MAX_OBJECTS) {
            throw TreeArchiver.invalid("the commit has more than " + MAX_OBJECTS + " files and directories", "");
        }
        PushbackInputStream whole = new PushbackInputStream(pack, PACK_HEADER_BYTES);
        whole.unread(header);
        return whole;
    }

    private static final class IsolatedSystem extends SystemReader.Delegate {
        IsolatedSystem() {
            super(SystemReader.getInstance());
        }

        @Override
        public String getenv(String variable) {
            return null;
        }

        @Override
        public FileBasedConfig openUserConfig(Config parent, FS files) {
            return emptyConfig(parent, files);
        }

        @Override
        public FileBasedConfig openSystemConfig(Config parent, FS files) {
            return emptyConfig(parent, files);
        }

        @Override
        public FileBasedConfig openJGitConfig(Config parent, FS files) {
            return emptyConfig(parent, files);
        }

        private static FileBasedConfig emptyConfig(Config parent, FS files) {
            return new FileBasedConfig(parent, null, files) {
                @Override
                public void load() {}

                @Override
                public void save() {}

                @Override
                public boolean isOutdated() {
                    return false;
                }
            };
        }
    }
}
