package org.skep.docker.json;

import com.google.protobuf.BoolValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Generates messages with a value in every field, including fields that are added later. */
final class RandomMessages {

    private final Random random;
    private final Set<String> excluded;

    /** @param excluded the fields to leave unset, as Message.field */
    RandomMessages(long seed, Set<String> excluded) {
        this.random = new Random(seed);
        this.excluded = excluded;
    }

    @SuppressWarnings("unchecked")
    <M extends Message> M generate(M message) {
        Message.Builder builder = message.newBuilderForType();
        fill(builder);
        return (M) builder.build();
    }

    /** Returns the names of the fields in which two messages differ. */
    static Stream<String> differences(Message one, Message other) {
        return one.getDescriptorForType().getFields().stream()
                .filter(field -> !SpecMerger.fieldEquals(field, one, other))
                .flatMap(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                                && !field.isRepeated()
                                && one.hasField(field) == other.hasField(field)
                        ? differences((Message) one.getField(field), (Message) other.getField(field))
                        : Stream.of(field.getFullName()));
    }

    private void fill(Message.Builder message) {
        message.getDescriptorForType().getRealOneofs().forEach(choice -> {
            List<FieldDescriptor> isIncluded =
                    choice.getFields().stream().filter(this::isIncluded).toList();
            if (!isIncluded.isEmpty()) {
                set(message, isIncluded.get(random.nextInt(isIncluded.size())));
            }
        });
        message.getDescriptorForType().getFields().stream()
                .filter(field -> field.getRealContainingOneof() == null && isIncluded(field))
                .forEach(field -> set(message, field));
    }

    private boolean isIncluded(FieldDescriptor field) {
        return !excluded.contains(field.getFullName().replaceFirst("^docker\\.swarmkit\\.v1\\.", ""));
    }

    private void set(Message.Builder message, FieldDescriptor field) {
        if (!field.isRepeated()) {
            message.setField(field, value(message, field));
            return;
        }
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            message.addRepeatedField(field, value(message, field));
        }
    }

    private Object value(Message.Builder message, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> text();
            case BYTE_STRING -> ByteString.copyFromUtf8(text());
            case BOOLEAN -> true;
            case INT -> 1 + random.nextInt(1000);
            case LONG -> 1 + (random.nextLong() >>> 2);
            case FLOAT -> Math.max(0.001f, random.nextFloat());
            case DOUBLE -> random.nextDouble();
            case ENUM -> constant(field);
            case MESSAGE -> message(message.newBuilderForField(field));
        };
    }

    private EnumValueDescriptor constant(FieldDescriptor field) {
        List<EnumValueDescriptor> constants = field.getEnumType().getValues();
        return constants.get(random.nextInt(constants.size()));
    }

    private Message message(Message.Builder message) {
        // False and 0 are valid values of wrapper types.
        if (message instanceof BoolValue.Builder) {
            return BoolValue.of(random.nextBoolean());
        }
        if (message instanceof Int64Value.Builder) {
            return Int64Value.of(random.nextInt(2));
        }
        if (message instanceof Duration.Builder duration) {
            return duration.setSeconds(random.nextInt(100_000))
                    .setNanos(1 + random.nextInt(1_000_000))
                    .build();
        }
        fill(message);
        return message.build();
    }

    private String text() {
        return random.ints(1 + random.nextInt(5), 0, 7)
                .mapToObj(i -> List.of("a", "Z", ".", "\"", "<&>", "\u00fc", "\ud83d\ude00")
                        .get(i))
                .reduce("", String::concat);
    }
}
