package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;

/**
 * The unparsed definition of a service. The definition is parsed only if the service's profiles are active, and after
 * the top-level resources.
 */
record ServiceEntry(YamlNode node, ValuePath where) {

    static final ValueParser<ServiceEntry> PARSER = new Parser(/* isDocumented= */ true);
    static final ValueParser<ServiceEntry> JOB_PARSER = new Parser(/* isDocumented= */ false);

    private record Parser(boolean isDocumented) implements ValueParser<ServiceEntry> {

        @Override
        public YamlNode canonicalize(YamlNode node) {
            return ServiceKeys.KEYS.canonicalize(node);
        }

        @Override
        public YamlNode mergeValues(YamlNode base, YamlNode override) {
            return ServiceKeys.KEYS.mergeValues(base, override);
        }

        @Override
        public Optional<KeyTable<?>> nestedKeys() {
            return ServiceKeys.KEYS.nestedKeys().filter(_ -> isDocumented);
        }

        @Override
        public Optional<ServiceEntry> read(YamlNode node, ValuePath where) {
            return Optional.of(new ServiceEntry(node, where));
        }
    }

    /** Whether this is a job that only a command starts. */
    boolean isManualJob() {
        return findValue("triggers")
                .filter(triggers ->
                        !(triggers instanceof Mapping keys && keys.fields().containsKey("schedule")))
                .isPresent();
    }

    Set<String> dependencies() {
        return findValue("depends_on").orElse(null) instanceof Mapping others
                ? others.fields().keySet()
                : Set.of();
    }

    List<String> profiles() {
        return findValue("profiles")
                .flatMap(profiles -> StringListParser.INSTANCE.read(profiles, where))
                .orElse(List.of());
    }

    /** Returns the path of a key if the service sets it, whether or not the value is valid. */
    Optional<ValuePath> findPath(String key) {
        return findValue(key).map(value -> where.child(key, value.position()));
    }

    private Optional<YamlNode> findValue(String key) {
        return node instanceof Mapping mapping
                ? Optional.ofNullable(mapping.fields().get(key)).map(Field::value)
                : Optional.empty();
    }

    void applyTo(ComposeServiceDraft draft) {
        ServiceKeys.KEYS.read(node, where).ifPresent(applyKeys -> applyKeys.accept(draft));
    }
}
