package org.skep.ingress.proxy;

import org.skep.ingress.traffic.Request;

/** HAProxy's rules for the options of routes. The rules are the same for all routes, and read each {@link RuleMap}. */
record OptionRules(ProxyFiles files) {

    /** For each backend. If the cookie's task is gone or does not respond, HAProxy chooses another task. */
    static final String BACKEND = "    use-server %[var(txn.task)] if { var(txn.task) -m found }\n";

    /**
     * Only for the backends of routes with {@code max-body}, because a Lua filter slows down each request. HAProxy
     * responds to an error of the filter as to an invalid request.
     */
    static final String LIMITED_BACKEND = """
                .if feature(LUA)
                filter lua.limit-body
                .endif
                http-error status 400 content-type text/plain string "The request is too large or invalid.\\n"
                http-after-response set-status 413 if { var(txn.too_large) -m found }
            """;

    static final String TABLES = "backend logins\n    stick-table type binary len 32 size 100k expire 7d\n";

    /** The order makes the rate limit apply to attempts to guess a password. */
    String frontend() {
        String text = "    http-request set-var(txn.options) var(txn.address),map_str(@OPTIONS@)\n" + paths()
                + clients() + rateLimit() + maintenance() + password() + bodySize() + responseHeaders();
        for (RuleMap map : RuleMap.values()) {
            text = text.replace("@" + map + "@", files.map(map).toString());
        }
        return text;
    }

    /**
     * Servers disagree on the meaning of a path: they decode it, resolve dots, ignore case, drop parameters after a
     * semicolon, or accept backslashes. A request is refused if any of that would select another route.
     */
    private static String paths() {
        return """
                    acl checks_paths var(txn.site),field(4,|) -m str checked
                    acl odd_path path -m sub '\\' '#' %0 %1
                    acl odd_path var(txn.canonical) -m sub /./ /../
                    acl same_route var(txn.canonical),hex,map_beg(@PATHS@),strcmp(txn.address) -m int eq 0
                    http-request set-var(txn.canonical) \
                var(txn.key),regsub(%5c,/,gi),url_dec,lower,regsub(;[^/]*,,g),regsub(//+,/,g) if checks_paths
                    http-request deny status 400 content-type text/plain \
                string "The path is ambiguous.\\n" if checks_paths odd_path || checks_paths !same_route
                """;
    }

    private static String clients() {
        return """
                    acl has_allow var(txn.options),field(1,|) -m sub a
                    http-request set-var-fmt(txn.allow) \
                %[var(txn.address)]|%[var(txn.client),hex,length]|%[var(txn.client),hex] if has_allow
                    http-request deny status 403 content-type text/plain string "Your address is not allowed.\\n" \
                if has_allow !{ var(txn.allow),map_beg(@CLIENTS@) -m found }
                """;
    }

    /** Counts only accepted requests, so that a client above the limit still gets its share. */
    private static String rateLimit() {
        return """
                    stick-table type binary len 20 size 100k expire 5s store gpc0_rate(1s)
                    acl has_limit var(txn.options),field(3,|) -m int gt 0
                    http-request set-var(txn.limit) var(txn.options),field(3,|) if has_limit
                    http-request track-sc0 var(txn.client),ipmask(32,64),concat(|,txn.address),sha1 if has_limit
                    http-request deny status 429 content-type text/plain string "Too many requests.\\n" \
                hdr retry-after 1 if has_limit { sc0_gpc0_rate,sub(txn.limit) ge 0 }
                    http-request sc-inc-gpc0(0) if has_limit
                """;
    }

    /**
     * {@link Request} distinguishes this response from other responses with status 503 by its action, {@code return}.
     */
    private static String maintenance() {
        return """
                    acl in_maintenance var(txn.options),field(5,|) -m len gt 1
                    http-request return status 503 content-type "text/html; charset=utf-8" lf-string "<!doctype html>\
                <html lang=en><meta name=viewport content=width=device-width>\
                <meta name=color-scheme content='light dark'><title>Down for maintenance</title>\
                <body style='font:1.1rem/1.5 system-ui;max-width:34rem;margin:20vh auto;padding:1rem'>\
                <h1>Down for maintenance</h1><p>%[var(txn.options),field(5,|),b64dec]</p>" \
                hdr retry-after 60 hdr cache-control no-store if in_maintenance
                """;
    }

    private static String password() {
        return """
                    acl has_auth var(txn.options),field(2,|) -m len gt 1
                    acl no_passwords var(txn.options),field(2,|) -m str @NO_PASSWORDS@
                    http-request deny status 503 content-type text/plain string "The password cannot be checked.\\n" \
                if no_passwords
                    http-request set-var-fmt(txn.login) \
                "%[var(txn.options),field(2,|)]%[req.fhdr(authorization),word(2,' ')]" if has_auth
                    http-request set-var(txn.login_status) int(200) \
                    if has_auth { var(txn.login),sha2(256),hex,map_str(@PASSWORDS@) -m found }
                    acl logged_in var(txn.login_status) -m int 200
                    @HASHES@
                    http-request deny status 401 content-type text/plain string "A password is required.\\n" \
                hdr www-authenticate 'Basic realm="Restricted", charset="UTF-8"' \
                if has_auth !logged_in
                    http-request del-header authorization if has_auth
                """.replace("@NO_PASSWORDS@", OptionMaps.NO_PASSWORDS)
                .replace("@HASHES@", hashedPassword().strip());
    }

    /**
     * {@link LoginChecker} checks credentials once, and a table remembers the correct ones. The key contains the ID of
     * the hashes, so a change of the secret ends all logins.
     */
    private static String hashedPassword() {
        return """
                    acl has_hashes var(txn.options),field(6,|) -m len gt 1
                    acl hashed var(txn.credentials) -m reg ^[A-Za-z0-9+/=]{4,400}$
                    http-request set-var(txn.credentials) "req.fhdr(authorization),word(2,' ')" \
                        if has_hashes !logged_in
                    http-request set-var(txn.list) var(txn.options),field(6,|) if hashed
                    http-request set-var(txn.login) var(txn.list),concat(|,txn.credentials),sha2(256) if hashed
                    http-request set-var(txn.login_status) var(txn.login),in_table(logins),iif(200,503) if hashed
                    .if feature(LUA)
                    http-request set-var(txn.subnet) var(txn.client),ipmask(32,64),hex if hashed !logged_in
                    http-request lua.check-login if hashed !logged_in
                    .endif
                    http-request track-sc1 var(txn.login) table logins if hashed logged_in
                    http-request deny status 429 content-type text/plain string "Too many logins.\\n" \
                        hdr retry-after 1 if { var(txn.login_status) -m int 429 }
                    http-request deny status 503 content-type text/plain string "The password cannot be checked.\\n" \
                        if { var(txn.login_status) -m int 503 }
                """;
    }

    /**
     * Without Lua, HAProxy cannot limit a body while it forwards the body. A request without a length must then fit into
     * the buffer, with room to spare, because a full buffer may hold only the start of the request.
     */
    private static String bodySize() {
        return """
                    acl has_max_body var(txn.options),field(4,|) -m int gt 0
                    acl has_length req.hdr(content-length) -m found
                    http-request set-var(txn.max_body) var(txn.options),field(4,|) if has_max_body
                    http-request set-var(txn.body) req.hdr_val(content-length) if has_max_body has_length
                    .if feature(LUA)
                    http-request set-var(txn.max_stream) var(txn.max_body),add(0) if has_max_body !has_length
                    .else
                    http-request wait-for-body time 30s if has_max_body !has_length
                    http-request set-var(txn.body) req.body_len if has_max_body !has_length
                    http-request deny status 411 content-type text/plain string "Content-Length is required.\\n" \
                if has_max_body !has_length { req.hdrs,length,add(txn.body) gt 49152 }
                    .endif
                    http-request deny status 413 content-type text/plain string "The request is too large.\\n" \
                if has_max_body { var(txn.body),sub(txn.max_body) gt 0 }
                """;
    }

    /** Browsers send the cookie with the longest path first, but {@code req.cook} would return the last cookie. */
    private static String responseHeaders() {
        return """
                    acl hsts var(txn.options),field(1,|) -m sub h
                    http-request set-var(txn.hsts) bool(true) if hsts is_https
                    http-after-response set-header strict-transport-security max-age=31536000 \
                if { var(txn.hsts) -m found }
                    acl sticky var(txn.options),field(1,|) -m sub s
                    http-request set-var(txn.cookie_path) var(txn.address),regsub(^[^/]*/?,/) if sticky
                    http-request set-var(txn.task) \
                req.fhdr(cookie),regsub([|],_,g),regsub(skep-task=,|),field(2,|),field(1,;) if sticky
                    http-request unset-var(txn.task) if sticky { var(txn.task),map_str(@IDLE_SERVERS@) -m found }
                    http-response add-header set-cookie \
                "skep-task=%s; Path=%[var(txn.cookie_path)]; HttpOnly; SameSite=Lax" \
                if sticky !{ srv_name,strcmp(txn.task) -m int eq 0 }
                """;
    }
}
