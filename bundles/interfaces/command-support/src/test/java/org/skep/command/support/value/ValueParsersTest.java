package org.skep.command.support.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.shell.model.EnvFile;

class ValueParsersTest {

    @ParameterizedTest
    @ValueSource(strings = {"-1", "x", "", "1.5", "99999999999999999999999", "1000001"})
    void rejectsInvalidReplicas(String text) {
        assertThatThrownBy(() -> NumberParser.replicas(text)).hasMessageContaining("use 0 to 1000000");
    }

    @Test
    void parsesHostPorts() {
        assertThat(PortParser.parse("mode=host,published=8080,target=80,protocol=udp"))
                .containsExactly(PortConfig.newBuilder()
                        .setPublishMode(PortConfig.PublishMode.HOST)
                        .setProtocol(PortConfig.Protocol.UDP)
                        .setPublishedPort(8080)
                        .setTargetPort(80)
                        .build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "8080:80|8080:80/tcp",
                "80|80/tcp",
                "53:53/udp|53:53/udp",
                "8000-8001:80-81|8000:80/tcp 8001:81/tcp",
                "8000-8002:80|8000:80/tcp 8001:80/tcp 8002:80/tcp",
                "published=8080,target=80|8080:80/tcp",
                "mode=host,published=8000-8001,target=80-81|mode=host,published=8000,target=80 mode=host,published=8001,target=81",
                "published=0,target=80,protocol=sctp,mode=ingress|80/sctp",
                "mode=host,host_ip=::1,published=80,target=80|mode=host,published=80,target=80,host_ip=::1"
            })
    void parsesIngressPorts(String text, String ports) {
        assertThat(PortParser.parse(text).stream().map(PortParser::print)).containsExactly(ports.split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "127.0.0.1:80:80|a host address cannot be given",
                "80-90:80-81|same length",
                "80:80-81|same length",
                "published=80-90,target=80-81|same length",
                "90-80:90-80|runs backwards",
                "0:80|0 is not within 1 to 65535",
                "65536:80|65536 is not within",
                "mode=host,target=99999|99999 is not within",
                "mode=host,published=80|target is missing",
                "mode=host,target=eighty|'eighty' is not a number",
                "mode=bridge,target=80|mode must be host or ingress, not 'bridge'",
                "mode=host,target=80,protocol=icmp|protocol is tcp, udp or sctp",
                "mode=host,target=80,color=red|'color' is not target, published",
                "x|is not a port",
                "-1|is not a port"
            })
    void rejectsInvalidPorts(String text, String reason) {
        assertThatThrownBy(() -> PortParser.parse(text))
                .hasMessageContaining(reason)
                .hasMessageContaining(text);
    }

    @Test
    void removesPortsByTarget() {
        assertThat(PortParser.parse("80/udp"))
                .singleElement()
                .returns(80, PortConfig::getTargetPort)
                .returns(PortConfig.Protocol.UDP, PortConfig::getProtocol);
    }

    @Test
    void parsesVolumeBindAndTmpfsMounts() {
        assertThat(MountParser.parse(
                        "source=data,target=/data,readonly,volume-driver=nfs,volume-opt=server=h,\"volume-opt=o=a,b\""))
                .returns(Mount.Type.VOLUME, Mount::getType)
                .returns("data", Mount::getSource)
                .returns(true, Mount::getReadonly)
                .returns(
                        Map.of("server", "h", "o", "a,b"),
                        mount -> mount.getVolumeOptions().getDriverConfig().getOptionsMap());
        assertThat(MountParser.parse("type=bind,src=/etc,dst=/conf,ro=false,bind-propagation=rslave"))
                .returns(Mount.Type.BIND, Mount::getType)
                .returns(false, Mount::getReadonly)
                .returns(
                        Mount.BindOptions.Propagation.RSLAVE,
                        mount -> mount.getBindOptions().getPropagation());
        assertThat(MountParser.parse("type=tmpfs,destination=/run,tmpfs-size=64m,tmpfs-mode=1770"))
                .returns(64L << 20, mount -> mount.getTmpfsOptions().getSizeBytes())
                .returns(01770, mount -> mount.getTmpfsOptions().getMode());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "source=data|target is missing",
                "/data:/data|'/data:/data' is unknown",
                "type=disk,target=/x|type must be volume, bind or tmpfs",
                "type=cluster,target=/x|aren't supported yet",
                "source=data,target=x|not absolute",
                "type=bind,source=etc,target=/x|must be an absolute path",
                "type=bind,target=/x|must be an absolute path",
                "type=tmpfs,source=a,target=/x|it must not have a source",
                "source=/etc,target=/x|use type=bind to mount a path",
                "target=/x,readonly=maybe|true or false",
                "target=/x,bind-propagation=shared|does not apply to mounts of type volume",
                "type=bind,source=/a,target=/x,bind-propagation=up|one of rprivate, private",
                "type=tmpfs,target=/x,tmpfs-mode=999|octal",
                "type=tmpfs,target=/x,tmpfs-size=-1|is not a size",
                "target=|needs a value"
            })
    void rejectsInvalidMounts(String text, String reason) {
        assertThatThrownBy(() -> MountParser.parse(text)).hasMessageContaining(reason);
    }

    @Test
    void takesBareVariablesFromTheClient() {
        assertThat(EnvVar.parse("A=1=2").resolve(name -> Optional.empty())).isEqualTo("A=1=2");
        assertThat(EnvVar.parse("HOME").resolve(name -> Optional.of("/root"))).isEqualTo("HOME=/root");
        assertThat(EnvVar.parse("NONE").resolve(name -> Optional.empty())).isEqualTo("NONE");
        assertThatThrownBy(() -> EnvVar.parse("=1")).hasMessageContaining("is not an environment variable");
        assertThatThrownBy(() -> EnvVar.parse("A B=1")).hasMessageContaining("white space");
    }

    @Test
    void laterVariablesReplaceEarlierOnes() {
        assertThat(EnvVar.merge(List.of("A=1", "B=2"), List.of("A=3", "C=4"))).containsExactly("A=3", "B=2", "C=4");
    }

    @Test
    void readsEnvironmentFiles() {
        byte[] file = "\uFEFF# comment\n\n  A=1\r\n\uFEFFB= two words \nHOME\nUNKNOWN\nQ=\"quoted\"\n"
                .getBytes(StandardCharsets.UTF_8);
        assertThat(EnvFile.parse("app.env", file, name -> name.equals("HOME") ? Optional.of("/h") : Optional.empty()))
                .containsExactly("A=1", "B= two words ", "HOME=/h", "Q=\"quoted\"");
    }

    @Test
    void rejectsInvalidEnvironmentFiles() {
        assertThatThrownBy(() -> EnvFile.parse("f", "A=1\nB C=1".getBytes(), name -> Optional.empty()))
                .isInstanceOf(SkepException.class)
                .hasMessage("'f' is not an environment file: line 2: the name has white space");
        assertThatThrownBy(() -> EnvFile.parse("f", "=1".getBytes(), name -> Optional.empty()))
                .hasMessageContaining("line 1 has no variable name");
        assertThatThrownBy(() -> EnvFile.parse("f", new byte[] {(byte) 0xff, 0}, name -> Optional.empty()))
                .hasMessageContaining("not UTF-8");
        assertThatThrownBy(() ->
                        EnvFile.parse("f", "A=1\uFEFFB=2".getBytes(StandardCharsets.UTF_8), name -> Optional.empty()))
                .hasMessageContaining("line 1: there is a byte-order mark within it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"node.role==manager", "node.labels.disk != ssd", "node.labels.disk ==", "engine.labels.a==b c"})
    void acceptsConstraints(String text) {
        assertThat(ConstraintParser.parse(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "node.role", "node.role=manager", "==x", "node.role==", "a b==c", "node.role>3"})
    void rejectsInvalidConstraints(String text) {
        assertThatThrownBy(() -> ConstraintParser.parse(text)).hasMessageStartingWith("constraint '" + text + "': ");
    }

    @Test
    void readsNetworks() {
        assertThat(NetworkOption.parse("front").getTarget()).isEqualTo("front");
        assertThat(NetworkOption.parse("name=front,alias=a,alias=b,driver-opt=k=v"))
                .isEqualTo(NetworkAttachmentConfig.newBuilder()
                        .setTarget("front")
                        .addAliases("a")
                        .addAliases("b")
                        .putDriverAttachmentOpts("k", "v")
                        .build());
        assertThatThrownBy(() -> NetworkOption.parse("alias=a")).hasMessageContaining("its name is missing");
        assertThat(NetworkOption.parse("name=a,ip=1.2.3.4").getAddressesList()).containsExactly("1.2.3.4");
        assertThatThrownBy(() -> NetworkOption.parse("name=a,ip6=::1")).hasMessageContaining("ip6 isn't supported yet");
        assertThatThrownBy(() -> NetworkOption.parse("name=a,x=1")).hasMessageContaining("'x' is not name, alias");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a:b:c", "a:", "\u0007"})
    void rejectsInvalidUsers(String text) {
        assertThatThrownBy(() -> ContainerUserParser.parse(text)).hasMessageContaining("is not a user");
    }

    @Test
    void parsesTimes() {
        assertThat(parseTime("42m", "")).isEqualTo("2026-11-20T11:18:00Z");
        assertThat(parseTime("2026-01-02T15:04:05Z", "Asia/Tokyo")).isEqualTo("2026-01-02T15:04:05Z");
        assertThat(parseTime("2026-01-02T15:04:05.5+02:00", "")).isEqualTo("2026-01-02T13:04:05.5Z");
        assertThat(parseTime("2026-01-02", "")).isEqualTo("2026-01-02T00:00:00Z");
        assertThat(parseTime("1136073845.25", "")).isEqualTo("2006-01-01T00:04:05.25Z");
        assertThatThrownBy(() -> TimeArgument.parse("yesterday")).hasMessageContaining("is not a time");
        assertThatThrownBy(() -> TimeArgument.parse("2026-13-45")).hasMessageContaining("is not a time");
    }

    @Test
    void timeWithoutZoneUsesUserZone() {
        assertThat(parseTime("2026-12-18T16:54:15", "Europe/Berlin")).isEqualTo("2026-12-18T15:54:15Z");
        assertThat(parseTime("2026-07-01", ":/usr/share/zoneinfo/America/New_York"))
                .isEqualTo("2026-07-01T04:00:00Z");
        assertThatThrownBy(() -> parseTime("2026-07-01", "UTC-2"))
                .hasMessage("the time zone 'UTC-2' in your environment is unknown");
    }

    @Test
    void tzOverridesClientZone() {
        FakeSession session = new FakeSession().variable("SKEP_TZ", "Europe/Berlin");
        TimeArgument since = TimeArgument.parse("2026-12-18T16:54:15");

        assertThat(since.resolve(Instant.EPOCH, session)).isEqualTo("2026-12-18T15:54:15Z");
        assertThat(since.resolve(Instant.EPOCH, session.variable("TZ", "UTC"))).isEqualTo("2026-12-18T16:54:15Z");
    }

    private static Instant parseTime(String text, String zone) {
        return TimeArgument.parse(text)
                .resolve(Instant.parse("2026-11-20T12:00:00Z"), new FakeSession().variable("TZ", zone));
    }

    @Test
    void keepsHugeAndBinaryValuesOnOneShortLine() {
        assertThatThrownBy(() -> PortParser.parse("x\n\u001b[2J".repeat(100_000)))
                .message()
                .hasSizeLessThan(200)
                .doesNotContain("\n", "\u001b");
    }
}
