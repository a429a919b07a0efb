package org.skep.shell.commands;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.node.EngineAddress;
import org.skep.api.node.NodeConfig;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.http.client.EngineCall;

/**
 * Sends requests to this node's Docker Engine.
 *
 * @param errorCode the code for a request that the engine refuses
 */
public record LocalEngine(NodeConfig config, String errorCode) {

    public byte[] send(String method, String target, String body, Duration timeout) {
        try {
            EngineCall.Response response = new EngineCall(EngineAddress.of(config), timeout)
                    .send(method, target, body.getBytes(StandardCharsets.UTF_8));
            if (!response.isSuccess()) {
                String reason = JsonReader.read(response.body())
                        .get("message")
                        .map(JsonValue::text)
                        .orElse("");
                throw SkepException.external(
                        errorCode, "the Docker Engine reports: " + reason.replace('\n', ' '), "", null);
            }
            return response.body();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SkepException.state(ErrorCodes.INTERRUPTED, "interrupted while waiting for the Docker Engine", "");
        }
    }
}
