package org.skep.runtime.docker.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.FileOwner;
import org.skep.api.runtime.GenericResource;
import org.skep.api.runtime.RuntimeInfo;

class EngineInfoTest {

    @Test
    void parsesHostInformation() throws Exception {
        String answer = """
                {"ServerVersion":"27.1","OSType":"linux","Architecture":"x86_64","NCPU":2,"MemTotal":4096,
                 "Plugins":{"Log":["json-file","gelf"],"Volume":["local"]},
                 "GenericResources":[{"NamedResourceSpec":{"Kind":"gpu","Value":"a"}},
                                     {"DiscreteResourceSpec":{"Kind":"ssd","Value":3}}]}""";
        ManagedPlugins plugins = new ManagedPlugins(new ObjectMapper().readTree("""
                [{"Name":"loki:latest","Enabled":true,"Config":{"Interface":{"Types":["docker.logdriver/1.0"]}}},
                 {"Name":"off:latest","Enabled":false,"Config":{"Interface":{"Types":["docker.logdriver/1.0"]}}}]"""));
        assertThat(new EngineInfo(new ObjectMapper().readTree(answer)).toRuntimeInfo(plugins))
                .isEqualTo(new RuntimeInfo(
                        "27.1",
                        "linux",
                        "x86_64",
                        2_000_000_000L,
                        4096,
                        List.of("loki:latest", "loki", "json-file", "gelf"),
                        List.of(GenericResource.named("gpu", "a"), GenericResource.discrete("ssd", 3))));
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/docker/200000.300000, name=userns, 200007, 300008",
        "/var/lib/docker, name=userns, 7, 8",
        "/var/lib/200000.300000, name=seccomp, 7, 8",
    })
    void mapsContainerUsersToHostIds(String root, String option, long uid, long gid) throws Exception {
        String answer =
                "{\"DockerRootDir\":\"" + root + "\",\"SecurityOptions\":[\"name=apparmor\",\"" + option + "\"]}";
        assertThat(new EngineInfo(new ObjectMapper().readTree(answer)).onHost(new FileOwner(7, 8)))
                .isEqualTo(new FileOwner(uid, gid));
    }
}
