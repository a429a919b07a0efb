package org.skep.docker.api.http;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.skep.shell.budget.MemoryBudget;
import org.skep.shell.budget.OutputSize;
import org.skep.template.Json;

/**
 * Creates handlers that read swarm state. Many clients poll these routes, so identical concurrent requests share one
 * read.
 */
public final class ReadHandlers {

    /** The field names and default values in the JSON of an object, which the serialized object does not have. */
    private static final long JSON_OVERHEAD_BYTES = 400;

    /** While an object is encoded, its data exists as bytes, as Base64, and in the buffers for its JSON. */
    private static final long ENCODING_COPIES = 8;

    private final SharedReads sharedReads = new SharedReads(Duration.ofSeconds(1));
    private final MemoryBudget budget;

    public ReadHandlers(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Reserves memory for the list before any of its JSON exists. */
    public <T extends Message> byte[] encodeList(List<T> objects, Function<T, ?> toJson) {
        return reserveFor(
                objects,
                () -> JsonCache.join(objects.stream()
                        .map(object -> Json.compact(toJson.apply(object)).getBytes(StandardCharsets.UTF_8))
                        .toList()));
    }

    /** Reserves memory while a response with these objects is built. */
    public byte[] reserveFor(List<? extends Message> objects, Supplier<byte[]> encode) {
        return budget.reserve(objects, estimateJsonBytes(objects), encode::get);
    }

    /** @throws org.skep.api.SkepException if a response with these objects can never fit */
    public void checkSize(Collection<? extends Message> objects) {
        budget.checkSize(estimateJsonBytes(objects));
    }

    private static long estimateJsonBytes(Collection<? extends Message> objects) {
        long total = 0;
        long largest = 0;
        for (Message object : objects) {
            total += JSON_OVERHEAD_BYTES + 2L * object.getSerializedSize();
            largest = Math.max(largest, object.getSerializedSize());
        }
        return total + ENCODING_COPIES * largest;
    }

    /** @param read returns the response as maps and lists; the response may depend only on the user's stacks */
    public RouteHandler of(Function<ApiCall, Object> read) {
        return encoded(call -> {
            Object tree = read.apply(call);
            // Unlike the shell, this code holds the whole JSON as text and as bytes.
            return budget.reserve(tree, 2 * OutputSize.ofTree(tree), () -> ApiCall.toJsonLine(tree));
        });
    }

    /** @param read returns the response as encoded JSON */
    public RouteHandler encoded(Function<ApiCall, byte[]> read) {
        return call -> {
            byte[] response = sharedReads.get(call.requestKey(), () -> read.apply(call));
            budget.<Void, IOException>reserve(response, response.length, () -> {
                call.respond(200, response);
                return null;
            });
        };
    }
}
