package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDockerConfigTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE = """
            {"auths": {"https://index.docker.io/v1/": {"auth": "aHViOmE6Yg=="},
                       "registry.test:5000": {"username": "own", "password": "a:b"},
                       "helper.test": {}, "damaged.test": {"auth": "?"}}}""";

    @ParameterizedTest
    @CsvSource({
        "busybox:1.36, hub",
        "team/app, hub",
        "docker.io/team/app, hub",
        "index.docker.io/team/app, hub",
        "registry.test:5000/app, own"
    })
    void findsTheLoginOfTheRegistry(String image, String user) throws IOException {
        String header =
                new HostDockerConfig(JSON.readTree(FILE)).findLogin(image).orElseThrow();

        assertThat(JSON.readTree(Base64.getUrlDecoder().decode(header)).toString())
                .contains("\"username\":\"" + user + "\"", "\"password\":\"a:b\"");
    }

    @ParameterizedTest
    @CsvSource({"registry.test/app", "docker.io.test/app", "localhost/app", "helper.test/app", "damaged.test/app"})
    void sendsNoLoginToAnotherRegistry(String image) throws IOException {
        assertThat(new HostDockerConfig(JSON.readTree(FILE)).findLogin(image)).isEmpty();
    }
}
