package org.skep.ingress.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.InternalAuthority;
import org.skep.ingress.text.Texts;
import org.skep.ingress.traffic.LogReceiver;
import org.skep.ingress.traffic.Request;

/**
 * Writes HAProxy's configuration. Routes are entries of maps, and select one of many identical backends, so a change of
 * routes needs no new process.
 */
record HaproxyConfig(ProxyFiles files, ProxyOptions options) {

    static final String DASHBOARD_BACKEND = "dashboard";
    static final String BACKEND_PREFIX = "pool";

    private static final String LOGINS = "logins.lua";
    private static final String BODY_LIMIT = "body-limit.lua";

    private static final int MIN_BACKENDS = 128;

    /** Has room for 64 KiB of headers, 8 bytes of overhead for each header, and 2 KiB for the proxy's own headers. */
    private static final int BUFFER_KIB = 72;

    /** The digest is part of a socket's path, which HAProxy limits to 97 characters. */
    private static final int DIGEST_LENGTH = 10;

    /**
     * HAProxy counts an HTTP/2 request as complete if its stream ends before the announced length. The task would then
     * read the next request on that connection as the rest of the body. So a connection is reused only if the whole
     * body had arrived with the headers.
     */
    private static final String INCOMPLETE_BODY_RULES = """
                http-request set-var(txn.received) req.body_len
                http-request add-header connection close if { req.hdr_val(content-length),sub(txn.received) gt 0 }
            """;

    /** Identifies the configuration without its routes, servers and certificates. */
    String digest() throws IOException {
        String text = fixedSections("socket") + options.limitedPools() + script(LOGINS) + script(BODY_LIMIT);
        return Texts.digest(text).substring(0, DIGEST_LENGTH);
    }

    private static String script(String name) throws IOException {
        try (InputStream in = HaproxyConfig.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    void write(ProxyPlan plan, Path socket) throws IOException {
        Map<String, String> backends = new HashMap<>();
        StringBuilder text = new StringBuilder(fixedSections(socket.toString()));
        List<String> pools = List.copyOf(plan.pools().entries().keySet());
        for (int i = 0; i < Math.max(MIN_BACKENDS, 2 * pools.size()); i++) {
            text.append("backend " + BACKEND_PREFIX + i + "\n" + OptionRules.BACKEND);
            if (i < pools.size()) {
                backends.put(pools.get(i), BACKEND_PREFIX + i);
                if (options.limitedPools().contains(pools.get(i))) {
                    text.append(OptionRules.LIMITED_BACKEND);
                }
                for (Server server : plan.pools().entries().get(pools.get(i))) {
                    text.append("    server " + server.name() + " " + server.arguments() + "\n");
                }
            }
        }
        Files.writeString(files.config(), text);
        for (String name : List.of(LOGINS, BODY_LIMIT)) {
            Files.writeString(files.script(name), script(name));
        }
        writeMap(files.hostMap(), plan.hosts().entries());
        Map<String, String> routes = new TreeMap<>();
        plan.routes().entries().forEach((key, action) -> routes.put(key, action.toMapValue(backends)));
        writeMap(files.routeMap(), routes);
        for (RuleMap map : RuleMap.values()) {
            writeMap(files.map(map), plan.rules(map).entries());
        }
        writeCertificates(plan.certificates().entries().values());
    }

    private static void writeMap(Path file, Map<String, String> entries) throws IOException {
        StringBuilder text = new StringBuilder();
        entries.forEach((key, value) -> text.append(key + " " + value + "\n"));
        Files.writeString(file, text);
    }

    private void writeCertificates(Collection<ProxyPlan.ServedCertificate> certificates) throws IOException {
        Files.createDirectories(files.certificates());
        Instant now = Instant.now();
        HostCertificate placeholder = InternalAuthority.create(now).issue("placeholder.invalid", now);
        Files.writeString(files.placeholderCertificate(), pem(placeholder));
        StringBuilder list = new StringBuilder(files.placeholderCertificate() + " placeholder.invalid\n");
        for (ProxyPlan.ServedCertificate served : certificates) {
            Path file = files.certificate(served.certificate().id());
            Files.writeString(file, pem(served.certificate()));
            list.append(file + " " + served.host() + "\n");
        }
        Files.writeString(files.certificateList(), list);
    }

    static String pem(HostCertificate certificate) {
        return certificate.chain() + certificate.key().reveal();
    }

    private String fixedSections(String socket) throws IOException {
        return global(socket)
                + defaults()
                + listeners()
                + log()
                + UnansweredRequests.STREAM_RULES
                + headerRules()
                + INCOMPLETE_BODY_RULES
                + routingRules()
                + dashboard()
                + OptionRules.TABLES
                + UnansweredRequests.STREAM_TABLE;
    }

    private String global(String socket) throws IOException {
        // Without noreuseport, HAProxy would silently share a port with another HAProxy.
        String common =
                """
                global
                    stats socket unix@%s mode 600 level admin expose-fd listeners
                    noreuseport
                    fd-hard-limit 65536
                    hard-stop-after 24h
                    tune.bufsize %s
                    tune.maxrewrite 2048
                    tune.http.maxhdr 300
                    tune.buffers.limit %s
                    ssl-default-bind-options ssl-min-ver TLSv1.2
                    ssl-default-bind-ciphers ECDHE+AESGCM:ECDHE+CHACHA20
                    .if feature(LUA)
                    lua-load %s
                    lua-load %s
                    .endif
                """.formatted(socket, BUFFER_KIB << 10, maxBuffers(), files.script(LOGINS), files.script(BODY_LIMIT));
        return ProxyFiles.daemonUid() == 0 ? common + "    uid 65534\n    gid 65534\n" : common;
    }

    /**
     * Limits the buffers to a quarter of the host's memory, so that slow clients cannot take the memory of the tasks. A
     * lower {@code maxconn} would also count idle connections, which hold no buffers.
     */
    private static long maxBuffers() throws IOException {
        String memTotal = Files.readAllLines(Path.of("/proc/meminfo")).get(0);
        long memoryKib = Long.parseLong(memTotal.replaceAll("[^0-9]", ""));
        return memoryKib / 4 / BUFFER_KIB;
    }

    /**
     * Without idle-close-on-response, a replaced process closes idle connections while clients send requests. TCP
     * keepalive ends the waiting connections to a lost host. Without abortonclose, a request to a task that hangs
     * stays open and uncounted for an hour after its client has left.
     */
    private static String defaults() {
        return """
                defaults
                    mode http
                    balance roundrobin
                    retries 3
                    option redispatch 1
                    option abortonclose
                    option idle-close-on-response
                    option srvtcpka
                    srvtcpka-idle 5s
                    srvtcpka-intvl 2s
                    srvtcpka-cnt 5
                    http-error status 503 content-type text/plain \
                    string "No task accepts connections on the port of this route.\\n"
                    timeout connect 1s
                    timeout check 1s
                    timeout http-request 30s
                    timeout http-keep-alive 2m
                    timeout client 1h
                    timeout client-fin 30s
                    timeout server 1h
                    timeout tunnel 24h
                """;
    }

    private String listeners() {
        String tls = " ssl crt-list " + files.certificateList() + " strict-sni alpn h2,http/1.1\n";
        StringBuilder text = new StringBuilder("frontend routes\n");
        String address = options.publishAddress().orElse("0.0.0.0");
        text.append("    bind " + address + ":" + options.httpPort() + "\n");
        text.append("    bind " + address + ":" + options.httpsPort() + tls);
        if (options.publishAddress().isEmpty() && Files.exists(Path.of("/proc/net/if_inet6"))) {
            text.append("    bind :::" + options.httpPort() + " v6only\n");
            text.append("    bind :::" + options.httpsPort() + " v6only" + tls);
        }
        for (String subnet : options.proxyProtocolPeers()) {
            text.append("    tcp-request connection expect-proxy layer4 if { src " + subnet + " }\n");
        }
        return text + "    monitor-uri /.skep/health\n" + (options.healthy() ? "" : "    monitor fail if TRUE\n");
    }

    /** The kernel drops datagrams that the daemon does not read, so the proxy never waits for the daemon. */
    private String log() throws IOException {
        return """
                    log %s:%s len %s format raw local0
                    log-format "%s %s"
                    option dontlognull
                    http-response set-var(txn.grpc) res.hdr_val(grpc-status)
                """.formatted(
                        options.logAddress().getHostString(),
                        options.httpPort(),
                        LogReceiver.MAX_BYTES,
                        files.logToken(),
                        Request.LOG_FORMAT);
    }

    /** Also removes the spellings with underscores, which CGI and WSGI servers treat as the same headers. */
    private String headerRules() {
        List<String> proxies = options.trustedProxies();
        String trusted = proxies.isEmpty()
                ? "    acl trusted always_false\n"
                : proxies.stream()
                        .map(subnet -> "    acl trusted src " + subnet + "\n")
                        .collect(Collectors.joining());
        String named = options.clientIpHeader();
        // A client can send any first entry, so only the last entry counts.
        String client = "    http-request set-var(txn.client) src\n"
                + "    http-request set-var(txn.client) req.hdr_ip(" + (named.isEmpty() ? "x-forwarded-for" : named)
                + ",-1) if trusted\n"
                + (named.isEmpty() ? "" : "    http-request del-header " + named + " unless trusted\n");
        return trusted + client + """
                    acl has_for req.fhdr(x-forwarded-for) -m found
                    acl has_host req.fhdr(x-forwarded-host) -m found
                    acl has_proto req.fhdr(x-forwarded-proto) -m found
                    http-request del-header ^(x[-_]forwarded[-_].*|forwarded|x[-_]real[-_]ip)$ -m reg unless trusted
                    http-request set-header x-forwarded-for "%[req.fhdr(x-forwarded-for)], %[src]" if has_for
                    http-request set-header x-forwarded-for %[src] unless has_for
                    http-request set-header x-forwarded-host %[req.hdr(host)] unless has_host
                    http-request set-header x-forwarded-proto %[ssl_fc,iif(https,http)] unless has_proto
                """;
    }

    /**
     * {@link ProxyPlan} and {@link RouteAction} describe the fields of the maps. Matching merges repeated slashes, as
     * many tasks do. Otherwise {@code //admin} would avoid the route of {@code /admin}.
     */
    private String routingRules() {
        String selection = """
                    acl known_host var(txn.site) -m found
                    acl known_route var(txn.route) -m found
                    acl uses_acme var(txn.site),field(2,|) -m reg ^..
                    acl challenge path -m reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$
                    acl requires_https var(txn.site),field(1,|) -m str https
                    acl is_https req.hdr(x-forwarded-proto) -m str https
                    acl redirects var(txn.route),field(3,|) -m beg http
                    http-request set-var(txn.host) req.hdr(host),field(1,:),lower,rtrim(.)
                    http-request set-var(txn.site) var(txn.host),map_str(@HOSTS@)
                    http-request set-var(txn.site) var(txn.host),regsub(^[a-z0-9_-]+[.],*.),map_str(@HOSTS@) \
                unless known_host
                    http-request set-var(txn.path) path,regsub(//+,/,g)
                    http-request set-var-fmt(txn.key) %[var(txn.site),field(3,|)]%[var(txn.path)]/
                    http-request set-var(txn.route) var(txn.key),map_beg(@ROUTES@)
                    http-request set-var(txn.address) var(txn.route),field(4,|)
                    http-request return status 200 content-type text/plain \
                lf-string %[path,field(-1,/)].%[var(txn.site),field(2,|)] if uses_acme challenge
                    http-request return status 404 content-type text/plain \
                string "There is no route for this host name and path.\\n" unless known_host known_route
                    http-request redirect location https://%[var(txn.host)]@PORT@%[pathq] code 308 \
                if !{ ssl_fc } requires_https !is_https
                """;
        StringBuilder text = new StringBuilder(selection
                .replace("@HOSTS@", files.hostMap().toString())
                .replace("@ROUTES@", files.routeMap().toString())
                .replace("@PORT@", httpsPortSuffix(options.httpsPort())));
        text.append(new OptionRules(files).frontend());
        for (int depth : options.stripDepths()) {
            String condition = " if { var(txn.route),field(2,|) -m str " + depth + " }\n";
            // The first field is the empty text before the first slash.
            String prefix = "%[var(txn.path),field(1,/," + (depth + 1) + ")]";
            text.append("    http-request set-header x-forwarded-prefix " + prefix + condition);
            text.append("    http-request replace-path ^(/+[^/]+){" + depth + "}/?(.*) /\\2" + condition);
        }
        return text + """
                    http-request redirect location %[var(txn.route),field(3,|)]%[pathq] code 308 if redirects
                    use_backend %[var(txn.route),field(1,|)]
                """;
    }

    /** Returns the port as part of an https URL. */
    static String httpsPortSuffix(int port) {
        return port == 443 ? "" : ":" + port;
    }

    /** The dashboard accepts only loopback host names and origins, so the proxy checks the origin in its place. */
    private String dashboard() throws IOException {
        String server = options.dashboard().isEmpty() ? "" : "    server local " + options.dashboard() + "\n";
        String rules = """
                    acl has_origin req.fhdr(origin) -m found
                    acl same_origin req.fhdr(origin),strcmp(txn.origin) -m int eq 0
                    http-request deny unless { ssl_fc }
                    http-request set-var-fmt(txn.origin) https://%[req.hdr(host)]
                    http-request deny if has_origin !same_origin
                    http-request del-header origin
                    http-request set-uri %[pathq]
                    http-request set-header host localhost
                    http-response replace-header set-cookie (.*) "\\1; Secure"
                """;
        return "backend " + DASHBOARD_BACKEND + "\n" + rules
                + ClientSignature.of(files).rules() + server;
    }
}
