package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.FreePort;
import org.skep.itests.ProcessRunner.Result;

/** Two daemons on one machine run {@code swarm init} with the same port at the same time. */
class PortRaceIT {

    @Test
    void onlyTheCommandOfOneDaemonFails() {
        try (SkepNode one = SkepNode.started("port-race-1");
                SkepNode other = SkepNode.started("port-race-2")) {
            String address = "127.0.0.1:" + FreePort.next();
            String[] init = {"swarm", "init", "--listen-addr", address, "--advertise-addr", address};

            CompletableFuture<Result> concurrent = CompletableFuture.supplyAsync(() -> one.skep(init));
            Result otherResult = other.skep(init);
            Result oneResult = concurrent.join();

            boolean oneFailed = oneResult.status() != 0;
            SkepNode failed = oneFailed ? one : other;
            (oneFailed ? otherResult : oneResult).expectSuccess();
            assertThat((oneFailed ? oneResult : otherResult).expect(1).err()).contains("in use", "--listen-addr");
            assertThat(failed.skep("info").expectSuccess()).contains("inactive");
            failed.init();
            failed.skep("node", "ls").expectSuccess();
        }
    }
}
