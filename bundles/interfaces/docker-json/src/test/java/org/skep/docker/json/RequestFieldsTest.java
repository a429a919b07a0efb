package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.skep.api.SkepException;

class RequestFieldsTest {

    private static final Map<String, Function<JsonValue, Object>> PARSERS = Map.of(
            "services",
            ServiceTree::spec,
            "networks",
            NetworkTree::spec,
            "secrets",
            ContentTree::secret,
            "configs",
            ContentTree::config,
            "swarm",
            ClusterTree::spec,
            "volumes",
            VolumeTree::spec);

    @ParameterizedTest
    @CsvFileSource(resources = "/request-fields.txt", delimiter = ' ', quoteCharacter = '\'')
    void fieldChangesTheSpecificationOrIsRefused(String endpoint, String path, String value) {
        assertThat(parse(endpoint, nest(path, value)))
                .isNotEqualTo(parse(endpoint, nest(path.replaceAll("(\\[])+$", ""), "null")));
    }

    private static String nest(String path, String value) {
        String[] parts = path.split("\\.", 2);
        String name = parts[0].replace("[]", "");
        int lists = (parts[0].length() - name.length()) / 2;
        return "{\"" + name + "\":" + "[".repeat(lists) + (parts.length == 1 ? value : nest(parts[1], value))
                + "]".repeat(lists) + "}";
    }

    private static Object parse(String endpoint, String json) {
        try {
            return PARSERS.get(endpoint).apply(JsonReader.read(json.getBytes(StandardCharsets.UTF_8)));
        } catch (SkepException e) {
            return e.getMessage();
        }
    }
}
