package org.skep.docker.api.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.skep.api.command.StackScope;
import org.skep.control.access.Principal;
import org.skep.http.Caller;
import org.skep.http.Connection;
import org.skep.http.Exchange;

/**
 * Wraps an HTTP exchange and adds default headers, such as Api-Version, to every response, including errors and proxied
 * responses.
 */
public final class DefaultHeadersExchange implements Exchange {

    private final Exchange exchange;
    private final Map<String, String> defaultHeaders;

    private boolean responseStarted;
    private StackScope scope = StackScope.ALL;

    public DefaultHeadersExchange(Exchange exchange, Map<String, String> defaultHeaders) {
        this.exchange = exchange;
        this.defaultHeaders = defaultHeaders;
    }

    public Principal principal() {
        return new Principal(caller().user(), caller().role(), caller().keyIds());
    }

    /** Returns the stacks to which the caller is limited. */
    public StackScope scope() {
        return scope;
    }

    public void limitTo(StackScope stacks) {
        scope = stacks;
    }

    public boolean responseStarted() {
        return responseStarted;
    }

    private Map<String, String> startResponse(Map<String, String> headers) {
        responseStarted = true;
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.putAll(headers);
        all.putAll(defaultHeaders);
        return all;
    }

    /** Sends a complete response. */
    @Override
    public void answer(int status, Map<String, String> headers, byte[] body) throws IOException {
        exchange.answer(status, startResponse(headers), body);
    }

    @Override
    public OutputStream stream(int status, Map<String, String> headers) throws IOException {
        return exchange.stream(status, startResponse(headers));
    }

    /** Sends the response headers and hijacks the connection. */
    @Override
    public Connection takeOver(int status, Map<String, String> headers) throws IOException {
        return exchange.takeOver(status, startResponse(headers));
    }

    @Override
    public String method() {
        return exchange.method();
    }

    @Override
    public String path() {
        return exchange.path();
    }

    @Override
    public String rawQuery() {
        return exchange.rawQuery();
    }

    @Override
    public Map<String, List<String>> query() {
        return exchange.query();
    }

    @Override
    public Optional<String> header(String name) {
        return exchange.header(name);
    }

    @Override
    public List<Map.Entry<String, String>> headers() {
        return exchange.headers();
    }

    @Override
    public Caller caller() {
        return exchange.caller();
    }

    @Override
    public InputStream body() {
        return exchange.body();
    }

    /** Returns whether the client has disconnected. */
    @Override
    public boolean abandoned() {
        return exchange.abandoned();
    }
}
