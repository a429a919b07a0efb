package org.skep.api.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

class HostRoutesTest {

    @TempDir
    private Path proc;

    static boolean numbersAreAsInTheFile() {
        return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    }

    @Test
    @EnabledIf(value = "numbersAreAsInTheFile", disabledReason = "the kernel writes these numbers the other way round")
    void omitsIrrelevantRoutes() throws Exception {
        Files.writeString(proc.resolve("route"), """
                Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
                eth0	00000000	010200C0	0003	0	0	0	00000000	0	0	0
                tun0	00000080	010200C0	0003	0	0	0	00000080	0	0	0
                docker0	000011AC	00000000	0001	0	0	0	0000FFFF	0	0	0
                eth0	000200C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
                eth0	0000FEA9	00000000	0001	0	0	0	0000FFFF	0	0	0
                sb9000000	0001000A	00000000	0001	0	0	0	00FFFFFF	0	0	0
                """);
        String nobody = "00000000000000000000000000000000";
        Files.writeString(proc.resolve("ipv6_route"), """
                fd000000000000000000000000000000 40 %1$s 00 %1$s 00000100 00000001 00000000 00000001     eth0
                fe800000000000000000000000000000 40 %1$s 00 %1$s 00000100 00000001 00000000 00000001     eth0
                ff000000000000000000000000000000 08 %1$s 00 %1$s 00000100 00000001 00000000 00000001     eth0
                %1$s 00 %1$s 00 %1$s 00000400 00000002 00000000 00000003     eth0
                00000000000000000000000000000001 80 %1$s 00 %1$s 00000000 00000002 00000000 80200001       lo
                """.formatted(nobody));

        assertThat(new HostRoutes(proc).ranges())
                .containsExactly("172.17.0.0/16", "192.0.2.0/24", "fd00:0:0:0:0:0:0:0/64");
    }

    @Test
    void limitsNumberOfRoutes() throws Exception {
        StringBuilder table = new StringBuilder();
        for (int i = 1; i <= 20_000; i++) {
            table.append(String.format("eth0 %08X 0 1 0 0 0 FFFFFFFF 0 0 0%n", i));
        }
        Files.writeString(proc.resolve("route"), table);
        assertThat(new HostRoutes(proc).ranges()).hasSize(256);
    }

    @Test
    void returnsNothingWithoutRouteFiles() {
        assertThat(new HostRoutes(proc).ranges()).isEmpty();
    }
}
