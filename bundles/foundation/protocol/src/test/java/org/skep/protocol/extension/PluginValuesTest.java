package org.skep.protocol.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.SecretValue;

class PluginValuesTest {

    enum Color {
        RED,
        GREEN
    }

    record Inner(String text) {}

    record Everything(
            String text,
            boolean flag,
            int small,
            long large,
            double real,
            Instant time,
            Duration duration,
            SecretValue secret,
            Color color,
            Inner inner,
            Optional<Long> optional,
            List<Optional<Inner>> list,
            Map<String, List<Integer>> map) {}

    record Tree(List<Tree> children) {}

    record Counter(long text) {}

    record Unsupported(Set<String> names) {}

    @Test
    void storesEverySupportedType() throws Exception {
        Everything value = new Everything(
                "a",
                true,
                -1,
                Long.MAX_VALUE,
                0.5,
                Instant.parse("2030-01-01T00:00:00.000000001Z"),
                Duration.ofMillis(-1500),
                new SecretValue("key"),
                Color.GREEN,
                new Inner(""),
                Optional.of(0L),
                List.of(Optional.empty(), Optional.of(new Inner("b"))),
                Map.of("x", List.of(1, 2), "y", List.of()));

        PluginValue stored = PluginValue.parseFrom(PluginValues.encode(value).toByteArray());

        assertThat(PluginValues.decode(stored, Everything.class)).isEqualTo(value);
        assertThat(stored.getRecord().getFieldsOrThrow("secret").getSecret()).isEqualTo("key");
    }

    @Test
    void addedComponentsHaveDefaults() {
        assertThat(PluginValues.decode(PluginValues.encode(new Inner("kept")), Everything.class))
                .isEqualTo(new Everything(
                        "kept",
                        false,
                        0,
                        0,
                        0,
                        Instant.EPOCH,
                        Duration.ZERO,
                        new SecretValue(""),
                        Color.RED,
                        new Inner(""),
                        Optional.empty(),
                        List.of(),
                        Map.of()));
    }

    @Test
    void errorsNameTheComponentButNotTheValue() {
        assertThatThrownBy(() -> PluginValues.decode(PluginValues.encode(new Inner("confidential")), Counter.class))
                .hasMessage("the stored value of Counter.text does not fit the component's type");
        assertThatThrownBy(() -> PluginValues.encode(new Inner(null))).hasMessageContaining("Inner.text is null");
        assertThatThrownBy(() -> PluginValues.encode(new Unsupported(Set.of())))
                .hasMessageContaining("Unsupported.names has the type");
    }

    @Test
    void rejectsNestingThatOtherManagersCouldNotParse() {
        Tree tree = new Tree(List.of());
        for (int i = 0; i < 10; i++) {
            tree = new Tree(List.of(tree));
        }
        Tree deep = tree;

        assertThatThrownBy(() -> PluginValues.encode(deep)).hasMessageContaining("nested more than 20 levels");
        assertThat(PluginValues.decode(PluginValues.encode(deep.children().get(0)), Tree.class))
                .isEqualTo(deep.children().get(0));
    }

    @Test
    void valueWithUnpairedSurrogateEqualsItsStoredCopy() throws Exception {
        PluginValue value = PluginValues.encode(new Inner("cut " + (char) 0xd83d));

        assertThat(PluginValue.parseFrom(value.toByteArray())).isEqualTo(value);
    }
}
