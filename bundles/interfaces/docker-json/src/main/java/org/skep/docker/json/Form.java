package org.skep.docker.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.protocol.Driver;
import org.skep.protocol.Times;
import org.skep.template.Bytes;

/** A value codec: converts values of one type to and from Docker API JSON. */
public record Form<T>(Function<T, Object> write, Function<JsonValue, T> read) {

    public static final Form<String> TEXT = new Form<>(text -> text, JsonValue::text);

    /** A list of strings. */
    public static final Form<List<String>> TEXTS = TEXT.list();

    /** A map of strings, written in key order. */
    public static final Form<Map<String, String>> LABELS = new Form<>(TreeMap::new, JsonValue::labels);

    /** A boolean. */
    public static final Form<Boolean> SWITCH = new Form<>(on -> on, JsonValue::flag);

    /** A non-negative 32-bit integer. */
    public static final Form<Integer> SMALL =
            new Form<>(number -> number, value -> (int) value.between(0, Integer.MAX_VALUE));

    /** A signed 64-bit integer. */
    public static final Form<Long> NUMBER =
            new Form<>(number -> number, value -> value.between(Long.MIN_VALUE, Long.MAX_VALUE));
    /** An unsigned 64-bit integer. */
    public static final Form<Long> COUNT = new Form<>(Form::unsigned, JsonValue::count);
    /** Bytes in Base64. */
    public static final Form<ByteString> BYTES = new Form<>(bytes -> Bytes.of(bytes.toByteArray()), JsonValue::bytes);
    /** A duration in nanoseconds. */
    public static final Form<Duration> DURATION = new Form<>(Tree::nanos, Form::duration);
    /** Like {@link #DURATION}, but zero is omitted. */
    public static final Form<Duration> SOME_DURATION =
            new Form<>(time -> time.equals(Duration.getDefaultInstance()) ? null : Tree.nanos(time), Form::duration);

    /** A driver. The name is omitted if it is empty, which selects the default driver. */
    static final Form<Driver> DRIVER = Shape.of(Driver::newBuilder, Driver.Builder::build)
            .putIfNotEmpty("Name", TEXT, Driver::getName, Driver.Builder::setName)
            .putIfNotEmpty("Options", LABELS, Driver::getOptionsMap, Driver.Builder::putAllOptions)
            .form();

    /** Returns a codec for an enum in Docker's spelling. An empty string selects the first constant. */
    public static <E extends Enum<E>> Form<E> word(Class<E> type) {
        return word(type, type.getEnumConstants()[0]);
    }

    /** @param defaultValue the constant that an empty string selects */
    public static <E extends Enum<E>> Form<E> word(Class<E> type, E defaultValue) {
        return new Form<>(Tree::word, value -> value.isEmpty() ? defaultValue : value.word(type));
    }

    public Form<List<T>> list() {
        return new Form<>(values -> Tree.list(values, write), value -> value.list(read));
    }

    private static Object unsigned(long number) {
        return number < 0 ? new BigInteger(Long.toUnsignedString(number)) : (Object) number;
    }

    private static Duration duration(JsonValue value) {
        return Times.duration(java.time.Duration.ofNanos(value.between(Long.MIN_VALUE, Long.MAX_VALUE)));
    }
}
