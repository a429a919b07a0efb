package org.skep.docker.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;
import org.skep.protocol.value.ValueException;

/** Parses untrusted JSON, with limits on size and nesting. */
public final class JsonReader {

    private static final int MAX_DEPTH = 64;
    private static final int MAX_TOKENS = 500_000;
    private static final int MAX_NUMBER_LENGTH = 40;

    /** The memory of a value, and of the part of a request that is built from the value. */
    private static final int VALUE_BYTES = 256;

    /** The parser's buffer, the string, and the copies in a request and its log entry. */
    private static final int BYTES_PER_TEXT_BYTE = 6;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxTokenCount(MAX_TOKENS)
                    .maxNumberLength(MAX_NUMBER_LENGTH)
                    .build())
            // Do not retain untrusted field names.
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private JsonReader() {}

    /**
     * Parses a single JSON value.
     *
     * @param maxBytes the maximum size of the text
     */
    public static JsonValue read(byte[] text, int maxBytes) {
        if (text.length > maxBytes) {
            throw SkepException.user("TOO_LARGE", "the JSON is larger than " + maxBytes + " bytes", "");
        }
        return read(text);
    }

    /** Parses a single JSON value. The caller must have limited the size of the text. */
    public static JsonValue read(byte[] text) {
        RequestMemory.current().reserve((long) BYTES_PER_TEXT_BYTE * text.length);
        try (JsonParser parser = FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                throw invalid("the input is empty");
            }
            Object value = value(parser);
            if (parser.nextToken() != null) {
                throw invalid("unexpected data after the value");
            }
            return JsonValue.of(value);
        } catch (JsonProcessingException e) {
            throw invalid(e.getOriginalMessage());
        } catch (IOException e) {
            throw invalid(e.getMessage());
        }
    }

    private static Object value(JsonParser parser) throws IOException {
        RequestMemory.current().reserve(VALUE_BYTES);
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser);
            case START_ARRAY -> list(parser);
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? parser.getBigIntegerValue()
                        : (Object) parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> null;
        };
    }

    private static Map<String, Object> object(JsonParser parser) throws IOException {
        Map<String, Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            fields.put(name, value(parser));
        }
        return fields;
    }

    private static List<Object> list(JsonParser parser) throws IOException {
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(value(parser));
        }
        return elements;
    }

    private static SkepException invalid(String reason) {
        return SkepException.user("INVALID_JSON", "invalid JSON: " + ValueException.shown(reason), "");
    }
}
