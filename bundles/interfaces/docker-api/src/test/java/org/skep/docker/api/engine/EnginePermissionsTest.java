package org.skep.docker.api.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.command.Role;
import org.skep.docker.api.http.ApiPath;

/** Tests that permissions apply to the request as the engine interprets it. */
class EnginePermissionsTest {

    @ParameterizedTest
    @CsvSource({
        "GET, /containers/json, VIEWER",
        "GET, /containers/c1/json, VIEWER",
        "GET, /containers/c1/logs, VIEWER",
        "GET, /images/registry:5000/team/app:1/json, VIEWER",
        "GET, /images/registry%3A5000%2Fteam%2Fapp%3A1/json, VIEWER",
        "GET, /containers/c1/archive, ADMIN",
        "GET, /containers/c1%2Farchive, ADMIN",
        "GET, /containers/json%2F..., ADMIN",
        "GET, /containers/c1/export, ADMIN",
        "GET, /containers/c1/attach/ws, ADMIN",
        "GET, /images/get, ADMIN",
        "POST, /containers/json, ADMIN",
        "POST, /containers/create, ADMIN",
        "POST, /containers/c1/exec, ADMIN",
        "POST, /build, ADMIN",
        "POST, /session, ADMIN",
        "GET, /plugins/x/json, ADMIN",
        "POST, /volumes/create, OPERATOR",
        "DELETE, /networks/n1, OPERATOR",
        "POST, /new/things, ADMIN",
    })
    void whoMay(String method, String path, Role role) {
        assertThat(EnginePermissions.required(new EngineRequest(method, ApiPath.of("/v1.41" + path)))
                        .role())
                .isEqualTo(role);
    }

    @ParameterizedTest
    @CsvSource({
        "/containers/c1/top, '', false",
        "/containers/c1/top, ps_args=, false",
        "/containers/c1/top, ps_args=e, true",
        "/containers/c1%2Ftop, ps%5Fargs=e, true",
        "/containers/c1/top, a=b;ps_args=e, true",
        "/containers/c1/logs, stdout=1, false",
    })
    void detectsPsOptionsInAnyEncoding(String path, String query, boolean given) {
        assertThat(EnginePermissions.hasPsOptions(new EngineRequest("GET", ApiPath.of("/v1.41" + path)), query))
                .isEqualTo(given);
    }
}
