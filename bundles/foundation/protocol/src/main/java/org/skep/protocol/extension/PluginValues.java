package org.skep.protocol.extension;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.protocol.extension.PluginValue.ValueCase;

/**
 * Converts the records of plug-ins to stored values and back, as {@link ResourceType} specifies. Errors name the
 * component but never the value, which may be secret.
 */
public final class PluginValues {

    /** Protobuf cannot parse messages that are nested 100 levels deep, and a record needs three levels. */
    private static final int MAX_DEPTH = 20;

    /** Java creates new reflection objects for each request, which takes most of the time of a conversion. */
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private PluginValues() {}

    /** @throws IllegalArgumentException if the value contains null or an unsupported type */
    public static PluginValue encode(Record value) {
        return encode(value, value.getClass(), value.getClass().getSimpleName(), 1);
    }

    /** @throws IllegalArgumentException if the stored value does not fit the type */
    public static <T extends Record> T decode(PluginValue value, Class<T> type) {
        return type.cast(decode(value, type, type.getSimpleName()));
    }

    private static PluginValue encode(Object value, Type type, String path, int depth) {
        if (value == null) {
            throw new IllegalArgumentException(path + " is null; use Optional for a missing value");
        }
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException(path + " is nested more than " + MAX_DEPTH + " levels deep");
        }
        Class<?> raw = rawClass(type, path);
        PluginValue.Builder stored = PluginValue.newBuilder();
        if (raw == String.class || raw == Instant.class || raw == Duration.class) {
            stored.setText(wellFormed(value.toString()));
        } else if (raw.isEnum()) {
            stored.setText(((Enum<?>) value).name());
        } else if (raw == boolean.class || raw == Boolean.class) {
            stored.setFlag((Boolean) value);
        } else if (raw == int.class || raw == Integer.class || raw == long.class || raw == Long.class) {
            stored.setInteger(((Number) value).longValue());
        } else if (raw == double.class || raw == Double.class) {
            stored.setReal((Double) value);
        } else if (raw == SecretValue.class) {
            stored.setSecret(encode(((SecretValue) value).reveal(), String.class, path, depth)
                    .getText());
        } else if (raw == Optional.class) {
            Type content = elementType(type, path);
            ((Optional<?>) value).ifPresent(present -> stored.mergeFrom(encode(present, content, path, depth)));
        } else if (raw == List.class) {
            Type element = elementType(type, path);
            PluginValue.Items.Builder items = stored.getListBuilder();
            ((List<?>) value).forEach(item -> items.addItems(encode(item, element, path + "[]", depth + 1)));
        } else if (raw == Map.class) {
            Type element = elementType(type, path);
            PluginValue.Fields.Builder fields = stored.getRecordBuilder();
            ((Map<?, ?>) value)
                    .forEach((key, item) -> fields.putFields(
                            encode(key, String.class, "a key of " + path, depth).getText(),
                            encode(item, element, path + "[]", depth + 1)));
        } else if (raw.isRecord()) {
            PluginValue.Fields.Builder fields = stored.getRecordBuilder();
            for (RecordComponent component : COMPONENTS.get(raw)) {
                String name = path + "." + component.getName();
                fields.putFields(
                        component.getName(),
                        encode(read(component, value, name), component.getGenericType(), name, depth + 1));
            }
        } else {
            throw unsupported(type, path);
        }
        return stored.build();
    }

    /** Replaces unpaired surrogates as protobuf does, so that a value is equal to its stored copy. */
    private static String wellFormed(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private static Object read(RecordComponent component, Object owner, String path) {
        try {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read " + path, e);
        }
    }

    private static Object decode(PluginValue value, Type type, String path) {
        Class<?> raw = rawClass(type, path);
        boolean missing = value.getValueCase() == ValueCase.VALUE_NOT_SET;
        if (raw == String.class) {
            return expect(value, ValueCase.TEXT, path).getText();
        } else if (raw == Instant.class) {
            return missing ? Instant.EPOCH : parse(value, Instant::parse, path);
        } else if (raw == Duration.class) {
            return missing ? Duration.ZERO : parse(value, Duration::parse, path);
        } else if (raw.isEnum()) {
            String name = expect(value, ValueCase.TEXT, path).getText();
            return Arrays.stream(raw.getEnumConstants())
                    .filter(constant -> missing || ((Enum<?>) constant).name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> mismatch(path));
        } else if (raw == boolean.class || raw == Boolean.class) {
            return expect(value, ValueCase.FLAG, path).getFlag();
        } else if (raw == long.class || raw == Long.class) {
            return expect(value, ValueCase.INTEGER, path).getInteger();
        } else if (raw == int.class || raw == Integer.class) {
            long number = expect(value, ValueCase.INTEGER, path).getInteger();
            if (number != (int) number) {
                throw mismatch(path);
            }
            return (int) number;
        } else if (raw == double.class || raw == Double.class) {
            return expect(value, ValueCase.REAL, path).getReal();
        } else if (raw == SecretValue.class) {
            return new SecretValue(expect(value, ValueCase.SECRET, path).getSecret());
        } else if (raw == Optional.class) {
            return missing ? Optional.empty() : Optional.of(decode(value, elementType(type, path), path));
        } else if (raw == List.class) {
            Type element = elementType(type, path);
            return expect(value, ValueCase.LIST, path).getList().getItemsList().stream()
                    .map(item -> decode(item, element, path + "[]"))
                    .toList();
        } else if (raw == Map.class) {
            Type element = elementType(type, path);
            Map<String, Object> entries = new TreeMap<>();
            expect(value, ValueCase.RECORD, path)
                    .getRecord()
                    .getFieldsMap()
                    .forEach((key, item) -> entries.put(key, decode(item, element, path + "[]")));
            return Collections.unmodifiableMap(entries);
        } else if (raw.isRecord()) {
            return decodeRecord(expect(value, ValueCase.RECORD, path).getRecord(), raw, path);
        }
        throw unsupported(type, path);
    }

    private static Object decodeRecord(PluginValue.Fields fields, Class<?> type, String path) {
        RecordComponent[] components = COMPONENTS.get(type);
        Class<?>[] types = new Class<?>[components.length];
        Object[] arguments = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String name = components[i].getName();
            types[i] = components[i].getType();
            arguments[i] = decode(
                    fields.getFieldsOrDefault(name, PluginValue.getDefaultInstance()),
                    components[i].getGenericType(),
                    path + "." + name);
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("the constructor of " + path + " rejected the stored value", e);
        }
    }

    private static Object parse(PluginValue value, Function<String, Object> parser, String path) {
        try {
            return parser.apply(expect(value, ValueCase.TEXT, path).getText());
        } catch (DateTimeException e) {
            throw mismatch(path);
        }
    }

    /** A missing value passes, because its getters return the defaults. */
    private static PluginValue expect(PluginValue value, ValueCase expected, String path) {
        if (value.getValueCase() != expected && value.getValueCase() != ValueCase.VALUE_NOT_SET) {
            throw mismatch(path);
        }
        return value;
    }

    private static Class<?> rawClass(Type type, String path) {
        Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
        if (raw instanceof Class<?> found) {
            return found;
        }
        throw unsupported(type, path);
    }

    /** Returns the type of the values in an optional, a list or a map. */
    private static Type elementType(Type type, String path) {
        if (!(type instanceof ParameterizedType generic)) {
            throw unsupported(type, path);
        }
        Type[] arguments = generic.getActualTypeArguments();
        Type element = arguments[arguments.length - 1];
        boolean otherKeys = generic.getRawType() == Map.class && arguments[0] != String.class;
        // An empty optional within an optional would be stored like an empty optional.
        boolean nestedOptional = generic.getRawType() == Optional.class && rawClass(element, path) == Optional.class;
        if (otherKeys || nestedOptional) {
            throw unsupported(type, path);
        }
        return element;
    }

    private static IllegalArgumentException unsupported(Type type, String path) {
        return new IllegalArgumentException(
                path + " has the type " + type.getTypeName() + ", which a resource cannot store");
    }

    private static IllegalArgumentException mismatch(String path) {
        return new IllegalArgumentException("the stored value of " + path + " does not fit the component's type");
    }
}
