package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;

class JsonReaderTest {

    private static final int MAX_SIZE = 1 << 20;

    private static JsonValue read(String text) {
        return JsonReader.read(text.getBytes(StandardCharsets.UTF_8), MAX_SIZE);
    }

    @Test
    void readsEveryValueType() {
        assertThat(read("{\"a\":[1,-2,\"x\\u0000<\",true,null,{}],\"A\":0.5}\n").value())
                .isEqualTo(Map.of("a", java.util.Arrays.asList(1L, -2L, "x\0<", true, null, Map.of()), "A", 0.5));
    }

    @Test
    void readsUnsigned64BitNumbers() {
        assertThat(read("18446744073709551615").count()).isEqualTo(-1);
        assertThatThrownBy(() -> read("18446744073709551616").count()).isInstanceOf(SkepException.class);
    }

    @Test
    void lastFieldWinsWhenNamesDifferOnlyInCase() {
        JsonValue value = read("{\"serviceid\":\"a\",\"ServiceID\":\"b\",\"SERVICEID\":null}");

        assertThat(value.get("serviceId").map(JsonValue::text)).contains("b");
        assertThat(read("{\"a\":\"1\",\"A\":\"2\"}").labels()).hasSize(2);
    }

    @Test
    void readsBase64OfEitherAlphabet() {
        assertThat(List.of(read("\"-_8=\"").bytes(), read("\"+/8\"").bytes()))
                .allSatisfy(bytes -> assertThat(bytes.toByteArray()).containsExactly(0xfb, 0xff));
        assertThatThrownBy(() -> read("\"hunter2!\"").bytes()).message().doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "{} {}", "{}x", "{\"a\":1,}", "[1", "nul", "{a:1}", "'a'", "\"\n\"", "NaN", "// a"})
    void rejectsMalformedJson(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(SkepException.class)
                .message()
                .startsWith("invalid JSON: ")
                .doesNotContain("\n");
    }

    @Test
    void rejectsInputBeyondLimits() {
        for (String large : List.of(
                "[".repeat(1000),
                "[" + "[],".repeat(300_000) + "[]]",
                "1".repeat(1000),
                "\"" + "x".repeat(MAX_SIZE) + "\"")) {
            assertThatThrownBy(() -> read(large)).isInstanceOf(SkepException.class);
        }
    }
}
