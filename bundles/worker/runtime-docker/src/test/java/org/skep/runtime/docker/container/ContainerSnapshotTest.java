package org.skep.runtime.docker.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.skep.api.runtime.PublishedPort;

class ContainerSnapshotTest {

    @Test
    void listsEachPortOfATargetOnce() throws IOException {
        ContainerSnapshot container = new ContainerSnapshot(new ObjectMapper().readTree("""
                {"State": {"Status": "running", "Running": true}, "NetworkSettings": {"Ports": {"80/tcp": [
                  {"HostIp": "0.0.0.0", "HostPort": "8081"}, {"HostIp": "::", "HostPort": "8081"},
                  {"HostIp": "0.0.0.0", "HostPort": "32768"}, {"HostIp": "::", "HostPort": "32769"}]}}}
                """));

        assertThat(container.ports()).extracting(PublishedPort::published).containsExactly(8081, 32768);
    }
}
