package org.skep.docker.api.http;

import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.skep.template.Json;

/**
 * Caches the JSON encoding of objects, because lists return the same objects repeatedly. The key is the whole object,
 * so a changed object never gets a stale encoding.
 */
public final class JsonCache<T extends Message> {

    /** When the cache is full, objects that are not cached are encoded again for each request. */
    private static final int MAX_ENTRIES = 20_000;

    /** The keys are weak, so an entry lasts as long as the store holds the object. */
    private final Map<T, byte[]> cache = Collections.synchronizedMap(new WeakHashMap<>());

    /** @param toJson converts an object to maps and lists; the result must depend only on the object */
    public byte[] encodeList(List<T> objects, Function<T, ?> toJson) {
        return join(objects.stream().map(object -> encode(object, toJson)).toList());
    }

    /** Returns the JSON array of encoded elements, as one line. */
    static byte[] join(List<byte[]> elements) {
        // Allocate the exact size, because a growing buffer needs up to three times the memory.
        int commas = Math.max(0, elements.size() - 1);
        int size = elements.stream().mapToInt(element -> element.length).sum() + commas + "[]\n".length();
        ByteBuffer list = ByteBuffer.allocate(size).put((byte) '[');
        for (byte[] element : elements) {
            if (list.position() > 1) {
                list.put((byte) ',');
            }
            list.put(element);
        }
        return list.put((byte) ']').put((byte) '\n').array();
    }

    private byte[] encode(T object, Function<T, ?> toJson) {
        byte[] cached = cache.get(object);
        if (cached != null) {
            return cached;
        }
        byte[] text = Json.compact(toJson.apply(object)).getBytes(StandardCharsets.UTF_8);
        if (cache.size() < MAX_ENTRIES) {
            cache.put(object, text);
        }
        return text;
    }
}
