package org.skep.runtime.docker.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.TaskDescription;
import org.skep.runtime.docker.TaskBuilder;

class LogSizeLimiterTest {

    /** The columns are the engine's default, the service's setting and the result. */
    @ParameterizedTest
    @CsvSource({
        "json-file, '', json-file max-size=50m max-file=2",
        "json-file, json-file max-file=9 tag=a, json-file max-size=50m max-file=9 tag=a",
        "json-file, json-file max-size=1g, json-file max-size=1g",
        "json-file, syslog, syslog",
        "json-file max-size=1g, '', ''",
        "json-file max-size=1g, json-file, json-file",
        "journald, '', ''",
        "local max-size=1g, json-file, json-file max-size=50m max-file=2"
    })
    void addsLimitOnlyToUnlimitedJsonFile(String engine, String service, String expected) throws Exception {
        TaskDescription task =
                TaskBuilder.of(ContainerConfig.of("app:1").log(parse(service))).on("n1");

        assertThat(new LogSizeLimiter(any -> parse(engine)).apply(task)).isEqualTo(parse(expected));
    }

    private static LogDriver parse(String text) {
        String[] words = text.split(" ");
        Map<String, String> options = new HashMap<>();
        for (int i = 1; i < words.length; i++) {
            options.put(words[i].split("=")[0], words[i].split("=")[1]);
        }
        return new LogDriver(words[0], options);
    }
}
