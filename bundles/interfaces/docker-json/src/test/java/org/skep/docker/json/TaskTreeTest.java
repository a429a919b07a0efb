package org.skep.docker.json;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.Task;
import org.skep.template.Json;

class TaskTreeTest {

    @Test
    void attachmentContainsNetworkAsSwarmObject() {
        Network.Builder network = Network.newBuilder().setId("n1");
        network.getMetaBuilder().getVersionBuilder().setIndex(7);
        network.getSpecBuilder().setAttachable(true).getAnnotationsBuilder().setName("front");
        network.getSpecBuilder().getDriverConfigBuilder().setName("overlay");
        network.getDriverStateBuilder().setName("overlay").putOptions("mtu", "1400");
        network.getIpamBuilder()
                .addConfigs(IPAMConfig.newBuilder()
                        .setSubnet("10.0.1.0/24")
                        .setRange("10.0.1.0/25")
                        .setGateway("10.0.1.1"));
        Task task = Task.newBuilder()
                .addNetworks(NetworkAttachment.newBuilder().setNetwork(network).addAddresses("10.0.1.5/24"))
                .build();

        String expected = """
                [{"Network": {
                    "ID": "n1",
                    "Version": {"Index": 7},
                    "CreatedAt": "1970-01-01T00:00:00Z",
                    "UpdatedAt": "1970-01-01T00:00:00Z",
                    "Spec": {
                      "Name": "front",
                      "Labels": {},
                      "DriverConfiguration": {"Name": "overlay"},
                      "Attachable": true,
                      "Scope": "swarm"},
                    "DriverState": {"Name": "overlay", "Options": {"mtu": "1400"}},
                    "IPAMOptions": {
                      "Driver": {"Name": "default"},
                      "Configs": [{"Subnet": "10.0.1.0/24", "Range": "10.0.1.0/25", "Gateway": "10.0.1.1"}]}},
                  "Addresses": ["10.0.1.5/24"]}]
                """;
        assertThat(Json.compact(TaskTree.of(task).get("NetworksAttachments"))).isEqualToIgnoringWhitespace(expected);
    }
}
