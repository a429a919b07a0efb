package org.skep.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Config;
import org.skep.store.testing.TestStore;

class TableIndexTest {

    private static final TableIndex<Config> BY_WORD = TableIndex.of(config -> words(config));

    private final TestStore store = new TestStore();

    @AfterEach
    void close() {
        store.close();
    }

    private static Stream<String> words(Config config) {
        return Stream.of(config.getSpec().getData().toStringUtf8().split(" ")).filter(word -> !word.isEmpty());
    }

    private static void put(Transaction tx, String id, String data) {
        Optional<Config> stored = tx.configs().get(id);
        Config.Builder config =
                stored.orElse(Config.getDefaultInstance()).toBuilder().setId(id);
        config.getSpecBuilder().setData(ByteString.copyFromUtf8(data));
        if (stored.isPresent()) {
            tx.update(config.build());
        } else {
            tx.create(config.build());
        }
    }

    private static void changeRandomly(Transaction tx, Random random) {
        String id = "c" + random.nextInt(40);
        if (random.nextInt(4) == 0) {
            tx.delete(Kind.CONFIG, id);
        } else {
            put(
                    tx,
                    id,
                    random.ints(random.nextInt(3), 0, 6)
                            .mapToObj(word -> "w" + word)
                            .collect(Collectors.joining(" ")));
        }
    }

    private static void assertIndexMatches(View view) {
        Collection<Config> all = view.configs().all();
        Indexed<Config> index = view.configs().by(BY_WORD);
        assertThat(index.keys())
                .containsExactlyElementsOf(all.stream()
                        .flatMap(TableIndexTest::words)
                        .distinct()
                        .sorted()
                        .toList());
        for (String key : index.keys()) {
            assertThat(index.get(key))
                    .containsExactlyElementsOf(all.stream()
                            .filter(config -> words(config).anyMatch(key::equals))
                            .toList());
        }
        assertThat(view.configs().weight(BY_WORD))
                .isEqualTo(all.stream()
                        .filter(config -> words(config).findAny().isPresent())
                        .count());
    }

    @Test
    @Tag("slow")
    void indexMatchesOldViewsAndAbortedTransactions() {
        Random random = new Random(1);
        List<View> views = new ArrayList<>(List.of(store.view()));
        for (int step = 0; step < 3_000; step++) {
            store.write(tx -> changeRandomly(tx, random));
            views.add(store.view());
            if (step % 7 == 0) {
                assertThatThrownBy(() -> store.write(tx -> {
                            changeRandomly(tx, random);
                            assertIndexMatches(tx);
                            throw new CancellationException();
                        }))
                        .isInstanceOf(CancellationException.class);
                assertIndexMatches(views.get(random.nextInt(views.size())));
                assertIndexMatches(store.view());
            }
        }
    }

    @Test
    void computesOnlyTheKeysOfChangedObjects() {
        List<String> computed = new ArrayList<>();
        TableIndex<Config> index = TableIndex.matching(config -> computed.add(config.getId()));
        for (int i = 0; i < 3_000; i++) {
            String id = "c" + i;
            store.write(tx -> put(tx, id, "a"));
            computed.clear();

            assertThat(store.view().configs().weight(index)).isEqualTo(i + 1);
            assertThat(computed).containsExactly(id);
        }
    }

    @Test
    void reportsChangesUntilTheEarlierViewIsTooOld() {
        store.write(tx -> List.of("kept", "removed").forEach(id -> put(tx, id, "a")));
        Position start = store.view().position();
        store.write(tx -> {
            tx.delete(Kind.CONFIG, "removed");
            put(tx, "added", "a");
        });

        assertThat(store.view().position().changesSince(start, Kind.CONFIG).orElseThrow())
                .extracting(Position.Changed::id)
                .containsExactlyInAnyOrder("removed", "added");

        store.write(tx -> IntStream.range(0, 2_100).forEach(i -> put(tx, "kept", "v" + i)));

        assertThat(store.view().position().changesSince(start, Kind.CONFIG)).isEmpty();
    }
}
