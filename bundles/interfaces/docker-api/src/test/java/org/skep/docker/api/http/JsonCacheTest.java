package org.skep.docker.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.protocol.Task;

class JsonCacheTest {

    private final JsonCache<Task> cache = new JsonCache<>();
    private final List<String> written = new ArrayList<>();

    private String list(Task... tasks) {
        return new String(cache.encodeList(List.of(tasks), task -> {
            written.add(task.getId() + task.getSlot());
            return Map.of(task.getId(), task.getSlot());
        }));
    }

    private static Task task(String id, long slot) {
        return Task.newBuilder().setId(id).setSlot(slot).build();
    }

    @Test
    void encodesObjectOncePerVersion() {
        Task a = task("a", 1);
        Task b = task("b", 1);
        assertThat(list()).isEqualTo("[]\n");
        assertThat(list(a, b)).isEqualTo("[{\"a\":1},{\"b\":1}]\n");
        assertThat(list(b, a)).isEqualTo("[{\"b\":1},{\"a\":1}]\n");
        assertThat(written).containsExactly("a1", "b1");

        Task changed = task("a", 2);
        assertThat(list(changed, b)).isEqualTo("[{\"a\":2},{\"b\":1}]\n");
        assertThat(list(a, b)).isEqualTo("[{\"a\":1},{\"b\":1}]\n");
        assertThat(written).containsExactly("a1", "b1", "a2");
    }
}
