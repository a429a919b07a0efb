package org.skep.template;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Serializes maps, lists and scalar values as JSON. */
public final class Json {

    private static final JsonFactory FACTORY = new JsonFactory();

    private Json() {}

    public static String compact(Object value) {
        StringWriter text = new StringWriter();
        print(value, text, /* printer= */ null);
        return text.toString();
    }

    /** Serializes a list with four-space indentation, as {@code docker inspect} does. */
    public static void printPretty(List<?> values, OutputStream out) {
        DefaultIndenter indenter = new DefaultIndenter("    ", "\n");
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator(""));
        printer.indentArraysWith(indenter);
        printer.indentObjectsWith(indenter);
        print(values, new OutputStreamWriter(out, StandardCharsets.UTF_8), printer);
    }

    /** Prints what {@link #compact} returns. */
    public static void printCompact(Object value, OutputStream out) {
        print(value, new OutputStreamWriter(out, StandardCharsets.UTF_8), /* printer= */ null);
    }

    private static void print(Object value, Writer out, PrettyPrinter printer) {
        try (JsonGenerator generator = FACTORY.createGenerator(out).setPrettyPrinter(printer)) {
            write(generator.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET), value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(JsonGenerator generator, Object value) throws IOException {
        switch (value) {
            case Map<?, ?> map -> {
                generator.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    // Skip methods such as .Label "zone", which have no value without an argument.
                    if (!(entry.getValue() instanceof Function<?, ?>)) {
                        generator.writeFieldName(String.valueOf(entry.getKey()));
                        write(generator, entry.getValue());
                    }
                }
                generator.writeEndObject();
            }
            case Collection<?> collection -> {
                generator.writeStartArray();
                for (Object element : collection) {
                    write(generator, element);
                }
                generator.writeEndArray();
            }
            case Boolean flag -> generator.writeBoolean(flag);
            case Number number -> number(generator, number);
            case null -> generator.writeNull();
            default -> generator.writeString(value.toString());
        }
    }

    private static void number(JsonGenerator generator, Number number) throws IOException {
        switch (number) {
            case Double _, Float _ -> generator.writeNumber(number.doubleValue());
            case BigDecimal decimal -> generator.writeNumber(decimal);
            case BigInteger integer -> generator.writeNumber(integer);
            default -> generator.writeNumber(number.longValue());
        }
    }
}
