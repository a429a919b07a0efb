package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;

class RouteParserTest {

    @Test
    void bothFormsDescribeTheSameRoute() {
        Route expected =
                new Route("shop.example.com", "/api/v1", 9000, true, true, "", Optional.of(Tls.OFF), RouteOptions.NONE);
        String options = ",protocol=h2c,strip-prefix=true,tls=off";

        assertThat(RouteParser.parse("Shop.Example.com/api/v1/:9000" + options)).isEqualTo(expected);
        assertThat(RouteParser.parse("host=shop.example.com,path=/api/v1,target=9000" + options))
                .isEqualTo(expected);
        assertThat(expected.strippedSegments()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            www.a.test,redirect=a.test                   | https://a.test
            www.a.test,redirect=a.test/new/,tls=off      | http://a.test/new
            host=www.a.test,redirect=http://a.test:8080  | http://a.test:8080
            """)
    void completesRedirectTargets(String text, String url) {
        assertThat(RouteParser.parse(text).redirect()).isEqualTo(url);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.test                       | the port is missing
            a.test:0                     | '0' is not a port
            a.test:65536                 | '65536' is not a port
            https://a.test:80            | a route is not a URL
            :80                          | '' is not a host name
            x.*.a.test:80                | is not a host name
            *a.test:80                   | is not a host name
            a.test,redirect=*.b.test     | is not a host name
            a.test:80,auth=hunter2       | unknown auth
            a.test:80,allow=10.0.0.0/33  | is not an IP address or a subnet
            a.test:80,rate-limit=0/s     | unknown rate-limit
            a.test:80,max-body=1x        | unknown max-body
            10.0.0.1:80                  | is not a host name
            a..test:80                   | is not a host name
            -a.test:80                   | is not a host name
            a_b.test:80                  | is not a host name
            a.test/x/../y:80             | is not a path prefix
            a.test//x:80                 | is not a path prefix
            host=a.test,path=x,target=80 | is not a path prefix
            a.test:80,target=81          | the target is given twice
            a.test:80,port=81            | unknown key 'port'
            a.test:80,off                | 'off' is not KEY=VALUE
            a.test:80,tls=on             | unknown tls 'on'
            a.test:80,tls=secret:        | unknown tls
            a.test:80,protocol=grpc      | unknown protocol 'grpc'
            a.test:80,redirect=b.test    | a redirect has no port
            a.test,redirect=a.test       | redirects to itself
            a.test,redirect=ftp://b.test | is not a
            """)
    void rejectsInvalidRoutes(String text, String cause) {
        assertThatThrownBy(() -> RouteParser.parse(text))
                .isInstanceOf(SkepException.class)
                .hasMessageStartingWith("invalid route '" + text + "': ")
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {";", "\n", " ", "|", "#", "\\", "\"", "'", "$", "[", "<<", "\0"})
    void rejectsHaproxySyntaxInEveryPart(String syntax) {
        for (String template : List.of("a?b.test:80", "a.test/a?b:80", "a.test,redirect=b.test/a?b", "a.test:8?0")) {
            assertThatThrownBy(() -> RouteParser.parse(template.replace("?", syntax)))
                    .isInstanceOf(SkepException.class)
                    .hasMessageNotContaining("\n");
        }
    }

    @Test
    void dashboardRequiresTlsAndAWholeHost() {
        assertThat(RouteParser.parseDashboard("ui.test,tls=acme").tls()).contains(Tls.ACME);
        assertThatThrownBy(() -> RouteParser.parseDashboard("ui.test,tls=off")).hasMessageContaining("requires TLS");
        assertThatThrownBy(() -> RouteParser.parseDashboard("ui.test/x")).hasMessageContaining("unknown key 'path'");
    }

    @Test
    void privateNamesUseTheInternalCa() {
        assertThat(List.of("localhost", "app.localhost", "db.internal", "nas.home.arpa"))
                .extracting(Tls::defaultFor)
                .containsOnly(Tls.INTERNAL);
        assertThat(Tls.defaultFor("shop.example.com")).isEqualTo(Tls.ACME);
    }

    @Test
    void readsOptions() {
        Route route = RouteParser.parse("*.A.test:80,auth=secret:users,allow=10.1.2.3/8,allow=::1,rate-limit=5/s,"
                + "max-body=10MB,sticky=true,hsts=true,log=false");

        assertThat(route.host()).isEqualTo("*.a.test");
        assertThat(route.options())
                .isEqualTo(new RouteOptions("users", List.of("10.0.0.0/8", "::1/128"), 5, 10 << 20, true, true, true));
    }
}
