package org.skep.api.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DriverTableTest {

    @Test
    void returnsNeitherOfTwoDriversWithOneName() {
        DriverTable<String> table = new DriverTable<>();
        table.add("first", Map.of("skep.driver", "nfs", "service.bundleid", 1L));
        table.add("fork", Map.of("skep.driver", "nfs", "service.bundleid", 2L));
        table.add("other", Map.of("skep.driver", "local", "service.bundleid", 2L));

        assertThat(table.get("nfs")).isEmpty();
        assertThat(table.names()).containsExactly("local");

        table.remove("fork");

        assertThat(table.get("nfs")).contains("first");
    }
}
