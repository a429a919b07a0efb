package org.skep.node.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.daemon.ManagerStart;

class NodeRecordCodecTest {

    private static final NodeRecord RECORD = new NodeRecord(
            "a".repeat(25),
            "b".repeat(25),
            NodeRecord.Phase.MEMBER,
            ManagerStart.FORCE_NEW_CLUSTER,
            new AddressConfig("eth0:2377", new Endpoint("fd00::1", 2377), "eth0", "eth1", true),
            List.of(
                    new Manager("a".repeat(25), new Endpoint("fd00::1", 2377)),
                    new Manager("", new Endpoint("beta", 4000))),
            List.of(new Endpoint("fd00::2", 2377)));

    @Test
    void roundTripsRecord() throws IOException {
        assertThat(NodeRecordCodec.read(NodeRecordCodec.write(RECORD))).isEqualTo(RECORD);
    }

    @Test
    void keepsTheAddressesOfManagersThatLeaveTheList() {
        NodeRecord changed =
                RECORD.withManagers(List.of(RECORD.self(), new Manager("c", new Endpoint("fd00::2", 2377))));

        assertThat(changed.previousManagers()).containsExactly(new Endpoint("beta", 4000));
    }

    @Test
    void writesReadableJson() throws IOException {
        assertThat(NodeRecordCodec.write(RECORD))
                .startsWith("{\n  \"version\" : 2,\n  \"phase\" : \"member\",\n  \"nodeId\" : \"aaaa")
                .contains("\"managerStart\" : \"force_new_cluster\"", "\"address\" : \"beta:4000\"")
                .endsWith("}\n");
    }

    @Test
    void ignoresUnknownFields() throws IOException {
        String text = NodeRecordCodec.write(RECORD)
                .replaceFirst("\\{", "{ \"later\": {\"a\": [1, {\"b\": 2}]}, \"more\": [[]],");

        assertThat(NodeRecordCodec.read(text)).isEqualTo(RECORD);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | it is damaged",
                "{ | it is damaged",
                "[] | it is damaged",
                "{} | it has format version 1, but this version of Skep reads version 2",
                "{\"version\": 3} | it has format version 3, but this version of Skep reads version 2",
                "{\"version\": 2} | it is damaged: no nodeId",
                "{\"version\": 2, \"nodeId\": \"a\", \"clusterId\": \"b\", \"phase\": \"odd\", | it is damaged"
            })
    void reportsReasonForInvalidRecord(String text, String reason) {
        assertThatThrownBy(() -> NodeRecordCodec.read(text))
                .isInstanceOf(IOException.class)
                .hasMessage(reason);
    }
}
