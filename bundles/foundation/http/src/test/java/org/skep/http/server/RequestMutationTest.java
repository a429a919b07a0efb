package org.skep.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Role;
import org.skep.http.Caller;

/**
 * Sends mutated requests to the server. Every input must give requests with safe paths and headers, followed by at most one
 * refusal with status 400 or 431, and the result must not depend on how the input is split into packets.
 */
@Tag("slow")
class RequestMutationTest {

    private static final int INPUTS = Integer.getInteger("skep.mutations", 3_000);
    private static final long FIRST_SEED = Long.getLong("skep.seed", 1);

    private static final Caller ALICE = new Caller("alice", () -> Role.ADMIN, "test");
    private static final Pattern STATUS =
            Pattern.compile("^HTTP/1\\.[01] (\\d{3}) ", Pattern.MULTILINE | Pattern.UNIX_LINES);

    private static final List<String> VALID = List.of(
            "GET /v1.41/services?filters=%7B%22name%22%3A%5B%22a+b%22%5D%7D&x HTTP/1.1\r\nHost: docker\r\n\r\n",
            "GET //images/a%2Fb:1.0/json HTTP/1.0\r\nConnection: close\r\n\r\n",
            "HEAD /_ping HTTP/1.1\r\nHost: x\r\nUser-Agent: test\r\n\r\n",
            "POST /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\nhello",
            "POST /a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nhel\r\n2;x=y\r\nlo\r\n0\r\nA: b\r\n\r\n");

    private static final List<String> TOKENS = List.of(
            "\r\n",
            "\r",
            "\n",
            " ",
            "\t",
            "\0",
            ":",
            ";",
            "%",
            "%2e",
            "%2f",
            "%00",
            "%ff",
            "/../",
            "/./",
            "?",
            "&=",
            "-1",
            "ffffffffffffffff",
            "99999999999999999",
            "Host: y\r\n",
            "Content-Length: 3\r\n",
            "Transfer-Encoding: chunked\r\n",
            "X: y\r\n".repeat(300),
            "a".repeat(5_000),
            "a".repeat(70_000));

    private final BlockingHttpServer server = new BlockingHttpServer(4, Duration.ofMinutes(1));

    private record Request(
            String method,
            String path,
            Map<String, List<String>> query,
            List<Map.Entry<String, String>> headers,
            String body) {}

    /** @param statuses of all responses, each followed by a blank */
    private record Result(List<Request> requests, String statuses) {}

    @Test
    void everyInputIsParsedSafelyOrRejected() {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < INPUTS; i++) {
            long seed = FIRST_SEED + i;
            String label = "-Dskep.seed=" + seed;
            Result result = assertTimeoutPreemptively(Duration.ofMinutes(1), () -> check(seed, label), label);
            seen.addAll(List.of(result.statuses().split(" ")));
        }
        // The mutations must reach both accepted and refused requests.
        assertThat(seen).contains("200", "400", "431");
    }

    private Result check(long seed, String label) {
        SplittableRandom random = new SplittableRandom(seed);
        String input = mutated(random);
        Result result = send(List.of(input));

        assertThat(result.statuses()).as(label).matches("((100 )?200 )*((100 )?400 |431 )?");
        if (input.contains("\r\n\r\n")) {
            assertThat(result.statuses()).as(label).isNotEmpty();
        }
        assertThat(result.requests()).as(label).hasSize(result.statuses().split("200", -1).length - 1);
        for (Request request : result.requests()) {
            assertThat(request.method()).as(label).matches("[A-Z]+");
            assertThat(request.path()).as(label).matches("/[!-~]*").doesNotContain("//", "\\");
            assertThat(request.path().split("/", -1)).as(label).doesNotContain(".", "..");
            for (Map.Entry<String, String> header : request.headers()) {
                assertThat(header.getKey()).as(label).matches("[!-9;-~]+");
                assertThat(header.getValue()).as(label).doesNotContain("\r", "\n", "\0");
            }
        }
        assertThat(send(packets(input, random))).as(label).isEqualTo(result);
        return result;
    }

    private Result send(List<String> packets) {
        List<Request> requests = new ArrayList<>();
        MemoryConnection connection = MemoryConnection.withInput(packets.toArray(String[]::new));
        server.serve(connection, ALICE, exchange -> {
            String body = new String(exchange.body().readAllBytes(), StandardCharsets.ISO_8859_1);
            requests.add(new Request(exchange.method(), exchange.path(), exchange.query(), exchange.headers(), body));
            exchange.answer(200, Map.of(), new byte[0]);
        });
        assertThat(connection.closed()).isTrue();
        String statuses = STATUS.matcher(connection.response())
                .results()
                .map(match -> match.group(1) + " ")
                .collect(Collectors.joining());
        return new Result(requests, statuses);
    }

    /** One or two valid requests with up to four changes. Each character stands for one byte. */
    private static String mutated(SplittableRandom random) {
        StringBuilder text = new StringBuilder(any(VALID, random));
        if (random.nextBoolean()) {
            text.append(any(VALID, random));
        }
        for (int changes = 1 + random.nextInt(4); changes > 0 && text.length() > 0; changes--) {
            int from = random.nextInt(text.length());
            int to = Math.min(text.length(), from + 1 + random.nextInt(16));
            switch (random.nextInt(6)) {
                case 0 -> text.setCharAt(from, (char) random.nextInt(256));
                case 1 -> text.delete(from, to);
                case 2 -> text.insert(to, text.substring(from, to));
                case 3 -> text.setLength(from);
                default -> text.insert(from, any(TOKENS, random));
            }
        }
        return text.toString();
    }

    private static List<String> packets(String input, SplittableRandom random) {
        List<String> packets = new ArrayList<>();
        int largest = Math.max(8, input.length() / 8);
        int from = 0;
        while (from < input.length()) {
            int to = Math.min(input.length(), from + 1 + random.nextInt(largest));
            packets.add(input.substring(from, to));
            from = to;
        }
        return packets;
    }

    private static String any(List<String> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
