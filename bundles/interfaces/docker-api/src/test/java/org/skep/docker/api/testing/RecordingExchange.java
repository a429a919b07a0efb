package org.skep.docker.api.testing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.Exchange;

/** An in-memory request that records its response. */
public final class RecordingExchange implements Exchange {

    private final String method;
    private final String target;
    private final Role role;
    private final InputStream body;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    public int status;
    public final Map<String, String> responseHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    public final ByteArrayOutputStream answer = new ByteArrayOutputStream();

    public RecordingExchange(Role role, String method, String target, String body) {
        this.role = role;
        this.method = method;
        this.target = target;
        this.body = new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8));
        if (!body.isEmpty()) {
            headers.put("Content-Type", "application/json");
        }
    }

    public RecordingExchange with(String header, String value) {
        headers.put(header, value);
        return this;
    }

    public String text() {
        return answer.toString(StandardCharsets.UTF_8);
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String path() {
        return target.replaceFirst("\\?.*", "");
    }

    @Override
    public String rawQuery() {
        return target.contains("?") ? target.substring(target.indexOf('?') + 1) : "";
    }

    @Override
    public Map<String, List<String>> query() {
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String part : rawQuery().split("&")) {
            String[] pair = part.split("=", 2);
            query.computeIfAbsent(pair[0], name -> new ArrayList<>())
                    .add(pair.length == 1 ? "" : URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
        }
        return query;
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    @Override
    public List<Map.Entry<String, String>> headers() {
        return List.copyOf(headers.entrySet());
    }

    @Override
    public Caller caller() {
        return new Caller("ann", () -> role, "10.0.0.7:51234");
    }

    @Override
    public InputStream body() {
        return body;
    }

    @Override
    public void answer(int code, Map<String, String> extraHeaders, byte[] bytes) {
        stream(code, extraHeaders);
        answer.writeBytes(bytes);
    }

    @Override
    public OutputStream stream(int code, Map<String, String> extraHeaders) {
        status = code;
        responseHeaders.putAll(extraHeaders);
        return answer;
    }

    @Override
    public Connection takeOver(int code, Map<String, String> extraHeaders) {
        throw new AssertionError("unexpected connection hijack: " + target);
    }

    @Override
    public boolean abandoned() {
        return false;
    }
}
