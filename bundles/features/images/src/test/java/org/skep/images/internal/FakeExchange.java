package org.skep.images.internal;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.Exchange;

/** A request to the registry that records its response. */
final class FakeExchange implements Exchange {

    int status;
    Map<String, String> responseHeaders = Map.of();
    final ByteArrayOutputStream response = new ByteArrayOutputStream();

    private final String method;
    private final String[] target;
    private final Map<String, String> requestHeaders;
    private final InputStream body;

    FakeExchange(String method, String target, Map<String, String> requestHeaders, InputStream body) {
        this.method = method;
        this.target = target.split("\\?", 2);
        this.requestHeaders = requestHeaders;
        this.body = body;
    }

    String text() {
        return response.toString(StandardCharsets.UTF_8);
    }

    /** Returns the status and the code of an error response. */
    String error() {
        return status + " "
                + Manifest.readJson(response.toByteArray()).at("/errors/0/code").asText();
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String path() {
        return target[0];
    }

    @Override
    public String rawQuery() {
        return target.length == 2 ? target[1] : "";
    }

    @Override
    public Map<String, List<String>> query() {
        return Stream.of(rawQuery().split("&"))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> List.of(pair[1])));
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(requestHeaders.get(name));
    }

    @Override
    public List<Map.Entry<String, String>> headers() {
        return List.copyOf(requestHeaders.entrySet());
    }

    @Override
    public Caller caller() {
        throw new AssertionError("the registry must authenticate each request itself");
    }

    @Override
    public InputStream body() {
        return body;
    }

    @Override
    public void answer(int responseStatus, Map<String, String> headers, byte[] content) {
        stream(responseStatus, headers);
        response.writeBytes(content);
    }

    @Override
    public OutputStream stream(int responseStatus, Map<String, String> headers) {
        status = responseStatus;
        responseHeaders = headers;
        return response;
    }

    @Override
    public Connection takeOver(int responseStatus, Map<String, String> headers) {
        stream(responseStatus, headers);
        return new Connection() {
            @Override
            public int read(byte[] buffer, int offset, int length) {
                return -1;
            }

            @Override
            public void write(byte[] buffer, int offset, int length) {
                response.write(buffer, offset, length);
            }

            @Override
            public void endOutput() {}

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean abandoned() {
        return false;
    }
}
