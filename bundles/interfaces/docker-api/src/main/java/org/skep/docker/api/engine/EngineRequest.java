package org.skep.docker.api.engine;

import java.util.regex.Pattern;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.api.http.ApiPath;
import org.skep.docker.api.http.ApiVersion;

/**
 * A request for the engine. The path is parsed once and forwarded as parsed, so the engine executes exactly the request
 * that was authorized.
 */
record EngineRequest(String method, ApiPath target) {

    /** Requests for which the engine hijacks the connection. */
    private static final Pattern HIJACKED = Pattern.compile(
            "POST (/containers/[^/]+/attach|/exec/[^/]+/start|/session|/grpc)|GET /containers/[^/]+/attach/ws");

    static EngineRequest of(ApiCall call) {
        return new EngineRequest(call.exchange().method(), call.target());
    }

    /** Returns the path and query to send to an engine with the given API version. */
    String forwardedTarget(ApiVersion version, String query) {
        return "/v" + version + target.path() + (query.isEmpty() ? "" : "?" + query);
    }

    boolean hijacksConnection() {
        return HIJACKED.matcher(toString()).matches();
    }

    /** Returns whether the request is {@code METHOD /KIND/ID/OPERATION}, where the kind is containers or exec. */
    boolean matches(String expectedMethod, String kind, String operation) {
        return method.equals(expectedMethod)
                && target.segments().size() == 3
                && target.segments().get(0).equals(kind)
                && target.segments().get(2).equals(operation);
    }

    /** Returns the name or ID of the container or exec instance. */
    String reference() {
        return target.segments().get(1);
    }

    /** Returns the method and the decoded path. */
    @Override
    public String toString() {
        return method + " /" + String.join("/", target.segments());
    }
}
