package org.skep.ingress.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.ingress.traffic.Request;

class RequestLineTest {

    @Test
    void jsonEscapesThePathOfAClient() {
        Request request = new Request(0, "::1", "GET", "a.test", "/\"\\$1", 404, 3, "a.test/", "t", "");

        assertThat(new RequestLine(request, "host1", "web.1").json())
                .startsWith("{\"Time\":\"1970-01-01T00:00:00.000Z\",\"Node\":\"host1\",")
                .contains("\"Path\":\"/\\\"\\\\$1\",\"Status\":404,");
    }
}
