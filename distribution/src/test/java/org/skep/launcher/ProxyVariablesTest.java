package org.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class ProxyVariablesTest {

    private final Properties properties = new Properties();

    @Test
    void convertsTheProxyAndItsExceptions() {
        Map<String, String> environment = Map.of(
                "https_proxy", "http://proxy.test:3128/",
                "NO_PROXY", ".corp.test, git.test:8443,10.0.0.0/8,192.168.2.0/23,192.0.2.1/32");

        assertThat(ProxyVariables.apply(environment, properties)).isEmpty();

        assertThat(properties)
                .containsEntry("https.proxyHost", "proxy.test")
                .containsEntry("https.proxyPort", "3128")
                .containsEntry(
                        "http.nonProxyHosts",
                        "localhost|127.*|[::1]|corp.test|*.corp.test|git.test|*.git.test"
                                + "|10.*|192.168.2.*|192.168.3.*|192.0.2.1");
    }

    @Test
    void keepsTheOptionsOfTheJvm() {
        properties.put("https.proxyHost", "chosen.test");

        ProxyVariables.apply(Map.of("HTTPS_PROXY", "other.test:3128"), properties);

        assertThat(properties).isEqualTo(Map.of("https.proxyHost", "chosen.test"));
    }

    @Test
    void warnsAboutALoginWithoutRepeatingThePassword() {
        assertThat(ProxyVariables.apply(Map.of("HTTPS_PROXY", "http://ann:hunter2@proxy.test:3128"), properties))
                .hasValueSatisfying(warning ->
                        assertThat(warning).contains("without a login").doesNotContain("hunter2"));
        assertThat(properties).isEmpty();
    }
}
