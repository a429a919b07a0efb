package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.ingress.route.CanarySplit;

/** Tests the share of canaries with HAProxy. */
@Requires(HAPROXY)
class CanaryWeightTest extends HaproxyFixture {
    private int canaryResponses(double percent) throws Exception {
        splits = Map.of("web", new CanarySplit(percent, List.of("first")));
        apply();
        int count = 0;
        for (int i = 0; i < 100; i++) {
            count += get("a.test", "/").contains("second") ? 1 : 0;
        }
        return count;
    }

    @Test
    void changesShareInRunningProcess() throws Exception {
        apply();
        List<Path> process = sockets();
        tasks.put("second", second.asTaskOf("web"));
        assertThat(canaryResponses(5)).isBetween(4, 6);
        assertThat(canaryResponses(75)).isBetween(70, 80);
        assertThat(canaryResponses(0)).isZero();
        tasks.remove("first");
        assertThat(canaryResponses(0)).isEqualTo(100);
        assertThat(sockets()).isEqualTo(process);
    }

    @Test
    void dividesShareAmongCanaries() {
        assertThat(new CanarySplit(10, List.of()).weights(3, 2)).isEqualTo(new CanarySplit.Weights(6, 1));
    }

    @Test
    void movesStickyClientsOffACanaryWithoutAShare() throws Exception {
        tasks.put("second", second.asTaskOf("web"));
        route("web", "b.test:80,sticky=true");
        canaryResponses(100);
        String cookie = get("b.test", "/").replaceFirst("(?s).*(skep-task=[^;]+).*", "Cookie: $1\r\n");
        canaryResponses(1);
        assertThat(request(connect(httpPort), "b.test", "/", cookie)).contains("second received");

        canaryResponses(0);

        assertThat(request(connect(httpPort), "b.test", "/", cookie)).contains("first received", "skep-task=first");
    }
}
