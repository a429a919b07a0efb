package org.skep.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.skep.protocol.store.TransactionEntry;
import org.skep.protocol.worker.WorkerTask;

/** Compares the stored messages with those of the previous release, whose managers can become the leader. */
class StoredFieldsTest {

    private static final Path RESOURCES = Path.of("src/test/resources");

    /** The {@code since} level by {@code NAME NUMBER TYPE}, for each field and each value of an enum. */
    private final Map<String, Integer> fields = storedFields();

    /** The first line is the feature level of the release. */
    private final List<String> released = Files.readAllLines(RESOURCES.resolve("released-fields.txt"));

    StoredFieldsTest() throws IOException {}

    @BeforeAll
    static void writeListForTheNextRelease() throws IOException {
        Files.write(
                Path.of("target/released-fields.txt"),
                Stream.concat(Stream.of(Integer.toString(FeatureLevel.KNOWN)), storedFields().keySet().stream())
                        .toList());
    }

    @Test
    void releasedFieldsKeepTheirNamesNumbersAndTypes() {
        assertThat(released.stream().skip(1).filter(field -> !fields.containsKey(field)))
                .as("removed fields, which StateMigration converts, or which the previous release does not read")
                .containsExactly(
                        "docker.swarmkit.v1.NodeDescription.heeds_host 10002 BOOL",
                        "skep.v1.HostPath.unrelated_parents 4 STRING[]");
    }

    @Test
    void eachNewFieldHasAFeatureLevelOrAReason() throws IOException {
        List<String> explained = Files.readAllLines(RESOURCES.resolve("ignorable-fields.txt")).stream()
                .filter(line -> line.matches("[\\w.]+: \\S.*"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();

        assertThat(unprotectedFields(released))
                .as("new fields without the option since, which ignorable-fields.txt must list")
                .containsExactlyInAnyOrderElementsOf(explained);
    }

    /** A leader with version 0.4.0 ignores this field, and runs a migration that a rollback has skipped. */
    @Test
    void findsAFieldThatAnOlderLeaderWouldIgnore() {
        List<String> older = released.stream()
                .filter(line -> !line.contains(".skipped_iteration "))
                .toList();

        assertThat(unprotectedFields(older)).contains("docker.swarmkit.v1.JobStatus.skipped_iteration");
    }

    /** Omits the fields of new messages, which a new field of a released message contains. */
    private List<String> unprotectedFields(List<String> release) {
        int level = Integer.parseInt(release.get(0));
        Set<String> known = Set.copyOf(release);
        Set<String> owners =
                release.stream().skip(1).map(StoredFieldsTest::owner).collect(Collectors.toSet());
        return fields.keySet().stream()
                .filter(field -> !known.contains(field) && owners.contains(owner(field)) && fields.get(field) <= level)
                .map(field -> field.split(" ")[0])
                .toList();
    }

    private static String owner(String field) {
        return field.replaceFirst("\\.\\w+ .*", "");
    }

    private static Map<String, Integer> storedFields() {
        Map<String, Integer> fields = new TreeMap<>();
        TransactionEntry.getDescriptor().getFile().getMessageTypes().forEach(message -> add(message, fields));
        add(WorkerTask.getDescriptor(), fields);
        return fields;
    }

    private static void add(Descriptor message, Map<String, Integer> fields) {
        for (FieldDescriptor field : message.getFields()) {
            boolean isMessage = field.getType() == FieldDescriptor.Type.MESSAGE;
            String type = isMessage
                    ? field.getMessageType().getName()
                    : field.getType().name();
            String line = field.getFullName() + " " + field.getNumber() + " " + type + (field.isRepeated() ? "[]" : "");
            if (fields.put(line, field.getOptions().getExtension(Feature.since).getLevel()) == null && isMessage) {
                add(field.getMessageType(), fields);
            }
            if (field.getType() == FieldDescriptor.Type.ENUM) {
                field.getEnumType()
                        .getValues()
                        .forEach(value -> fields.put(value.getFullName() + " " + value.getNumber(), 0));
            }
        }
    }
}
