package org.skep.compose.load;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.skep.compose.Sources;

/** Caches file contents, because a file may be a pipe that can be read only once. */
record CachingSources(Sources sources, Map<CacheKey, byte[]> cache) implements Sources {

    record CacheKey(String path, int maxBytes) {}

    CachingSources(Sources sources) {
        this(sources, new HashMap<>());
    }

    @Override
    public byte[] read(String path, int maxBytes) throws IOException {
        CacheKey key = new CacheKey(path, maxBytes);
        byte[] content = cache.get(key);
        if (content == null) {
            content = sources.read(path, maxBytes);
            cache.put(key, content);
        }
        return content;
    }

    @Override
    public boolean exists(String path) {
        return sources.exists(path);
    }
}
