package org.skep.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.command.Role;
import org.skep.http.Caller;
import org.skep.http.HttpHandler;

/** Tests which requests the server accepts. In the inputs, {@code |} stands for CRLF. */
@Timeout(60)
class RequestParsingTest {

    private static final Caller ALICE = new Caller("alice", () -> Role.ADMIN, "test");

    private final BlockingHttpServer server = new BlockingHttpServer(4, Duration.ofMinutes(1));
    private final List<String> seen = new ArrayList<>();
    private final HttpHandler recorder = exchange -> {
        String body = new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8);
        seen.add(exchange.method() + " " + exchange.path() + " " + exchange.query() + " " + body);
        exchange.answer(200, Map.of(), new byte[0]);
    };

    private String send(String... pieces) {
        MemoryConnection connection = MemoryConnection.withInput(pieces);
        server.serve(connection, ALICE, recorder);
        assertThat(connection.closed()).isTrue();
        return connection.response();
    }

    private static String lines(String text) {
        return text.replace("|", "\r\n");
    }

    static Stream<Arguments> ambiguous() {
        String post = "POST /a HTTP/1.1|Host: x|";
        String chunked = post + "Transfer-Encoding: chunked||";
        return Stream.of(
                        "two lengths: " + post + "Content-Length: 5|Content-Length: 6||hello!",
                        "the same length twice: " + post + "Content-Length: 5|Content-Length: 5||hello",
                        "a list of lengths: " + post + "Content-Length: 5, 5||hello",
                        "length and chunks: " + post + "Content-Length: 5|Transfer-Encoding: chunked||0||",
                        "chunks and length: " + post + "transfer-encoding: chunked|content-length: 5||0||",
                        "a signed length: " + post + "Content-Length: +5||hello",
                        "a negative length: " + post + "Content-Length: -5||hello",
                        "a length in hexadecimal: " + post + "Content-Length: 0x5||hello",
                        "no length: " + post + "Content-Length: ||hello",
                        "a length beyond all numbers: " + post + "Content-Length: 9999999999999999999||hello",
                        "a blank before a colon: " + post + "Content-Length : 5||hello",
                        "another coding: " + post + "Transfer-Encoding: gzip, chunked||0||",
                        "chunked, almost: " + post + "Transfer-Encoding: xchunked||0||",
                        "chunked twice: " + post + "Transfer-Encoding: chunked|Transfer-Encoding: chunked||0||",
                        "chunked before 1.1: POST /a HTTP/1.0|Transfer-Encoding: chunked||0||",
                        "a folded line: " + post + "X: a| b||",
                        "a folded line with a tab: " + post + "X: a|\tContent-Length: 5||hello",
                        "a fold at once: GET /a HTTP/1.1| Host: x||",
                        "a line feed alone: GET /a HTTP/1.1\nHost: x||",
                        "a line feed alone after a header: " + post + "X: a\nContent-Length: 5||hello",
                        "a carriage return alone: " + post + "X: a\rY: b||",
                        "a zero: " + post + "X: a\0b||",
                        "a header without a colon: " + post + "Content-Length 5||",
                        "a header without a name: " + post + ": 5||",
                        "two hosts: GET /a HTTP/1.1|Host: x|Host: y||",
                        "no host: GET /a HTTP/1.1|||",
                        "two blanks: GET  /a HTTP/1.1|Host: x||",
                        "a blank at the end: GET /a HTTP/1.1 |Host: x||",
                        "a blank in the path: GET /a b HTTP/1.1|Host: x||",
                        "small letters: get /a HTTP/1.1|Host: x||",
                        "no version: GET /a|Host: x||",
                        "a later version: GET /a HTTP/2.0|Host: x||",
                        "a whole address: GET http://x/a HTTP/1.1|Host: x||",
                        "no path: GET * HTTP/1.1|Host: x||",
                        "a relative path: GET a HTTP/1.1|Host: x||",
                        "the parent: GET /a/../b HTTP/1.1|Host: x||",
                        "the parent at the end: GET /a/.. HTTP/1.1|Host: x||",
                        "the same place: GET /a/./b HTTP/1.1|Host: x||",
                        "the parent, encoded: GET /a/%2e%2E/b HTTP/1.1|Host: x||",
                        "the parent, half encoded: GET /a/.%2e/b HTTP/1.1|Host: x||",
                        "the parent behind encoded slashes: GET /a/x%2f..%2Fb HTTP/1.1|Host: x||",
                        "an encoded slash at the start: GET /a/%2fb HTTP/1.1|Host: x||",
                        "an encoded slash at the end: GET /a%2f HTTP/1.1|Host: x||",
                        "an encoded zero: GET /a%00 HTTP/1.1|Host: x||",
                        "an encoded line: GET /a%0d%0aX:b HTTP/1.1|Host: x||",
                        "half an escape: GET /a%2 HTTP/1.1|Host: x||",
                        "an escape with a sign: GET /a%+f HTTP/1.1|Host: x||",
                        "half an escape in the query: GET /a?b=%zz HTTP/1.1|Host: x||",
                        "a backslash: GET /a\\..\\b HTTP/1.1|Host: x||",
                        "a fragment: GET /a#b HTTP/1.1|Host: x||",
                        "letters beyond ASCII: GET /\u00e4 HTTP/1.1|Host: x||",
                        "a chunk without a length: " + chunked + "|hello||",
                        "a chunk with a signed length: " + chunked + "+5|hello|0||",
                        "a chunk with a blank: " + chunked + "5 |hello|0||",
                        "a chunk of more than a number holds: " + chunked + "10000000000000005|hello|0||",
                        "a chunk that is longer than it says: " + chunked + "4|hello|0||",
                        "a trailer with an invalid name: " + chunked + "0|a b: c||",
                        "a trailer instead of a length: " + chunked + "a:5|hello|0||",
                        "too many trailers: " + chunked + "0|" + "A:b|".repeat(65) + "|",
                        "a header name with a space: " + post + "X Y: a||",
                        "a chunk with a line feed alone: " + chunked + "5\nhello|0||",
                        "a chunk's extension with a line feed alone: " + chunked + "5;a\nb|hello|0||")
                .map(text -> text.split(": ", 2))
                .map(parts -> Arguments.of(parts[0], parts[1]));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("ambiguous")
    void rejectsAmbiguousRequestAndClosesConnection(String description, String request) {
        String answer = send(lines(request + "GET /next HTTP/1.1|Host: x||"));

        assertThat(answer).startsWith("HTTP/1.1 400 Bad Request\r\n").contains("Connection: close", "{\"message\":\"");
        assertThat(answer.lines().filter(line -> line.startsWith("HTTP/1.1 "))).hasSize(1);
        assertThat(seen).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /v1.41/services?filters=%7B%22name%22%3A%5B%22a+b%22%5D%7D&x HTTP/1.1|Host: docker||"
                        + "-> GET /v1.41/services {filters=[{\"name\":[\"a b\"]}], x=[]} ",
                "GET //v1.41///services/ HTTP/1.1|Host:||-> GET /v1.41/services/ {} ",
                "GET /images/a%2Fb:1.0/json HTTP/1.1|Host: %2Frun%2Fdocker.sock||-> GET /images/a%2Fb:1.0/json {} ",
                "GET /a?f={\"name\":{\"x\":true}} HTTP/1.1|Host: x||-> GET /a {f=[{\"name\":{\"x\":true}}]} ",
                "GET /a HTTP/1.0||-> GET /a {} ",
                "POST /a HTTP/1.1|Host: x|Content-Length: 5||hello-> POST /a {} hello",
                "POST /a HTTP/1.1|Host: x|Transfer-Encoding: Chunked||3|hel|2;x=y|lo|0|Trailer: x||-> POST /a {} hello",
                "GET /...a/..b/c.. HTTP/1.1|hOST:x|X:\t a ||-> GET /...a/..b/c.. {} "
            })
    void acceptsUnambiguousRequests(String example) {
        String[] parts = example.split("-> ");
        assertThat(send(lines(parts[0].strip()))).startsWith("HTTP/1.1 200 OK\r\n");
        assertThat(seen).singleElement().isEqualTo(parts[1]);
    }

    @Test
    void parsesPipelinedAndFragmentedRequests() {
        String two = lines("POST /1 HTTP/1.1|Host: x|Content-Length: 2||abGET /2 HTTP/1.1|Host: x||");
        send(two);
        send(two.split(""));

        assertThat(seen).containsExactly("POST /1 {} ab", "GET /2 {} ", "POST /1 {} ab", "GET /2 {} ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 5||hel",
                "Transfer-Encoding: chunked||5|hel",
                "Transfer-Encoding: chunked||5|hello|",
                "Transfer-Encoding: chunked||0|"
            })
    void truncatedBodyIsBadRequest(String rest) {
        assertThat(send(lines("POST /a HTTP/1.1|Host: x|" + rest)))
                .startsWith("HTTP/1.1 400 ")
                .contains("before the end of the request body");
        assertThat(seen).isEmpty();
    }

    @Test
    void limitsChunkHeaderSize() {
        String request = "POST /a HTTP/1.1|Host: x|Transfer-Encoding: chunked||1;" + "x".repeat(5_000) + "|a|0||";

        assertThat(send(lines(request))).startsWith("HTTP/1.1 400 ").contains("longer than 4096 bytes");
    }

    @Test
    void limitsHeadSize() {
        String many = "X: y|".repeat(300);
        String longest = "X: " + "y".repeat(70_000) + "|";

        assertThat(send(lines("GET /a HTTP/1.1|Host: x|" + many + "|"))).startsWith("HTTP/1.1 431 ");
        assertThat(send(lines("GET /a HTTP/1.1|Host: x|" + longest + "|"))).startsWith("HTTP/1.1 431 ");
        assertThat(send(lines("GET /a HTTP/1.1|Host: x|" + ("X: " + "y".repeat(30_000) + "|").repeat(3) + "|")))
                .startsWith("HTTP/1.1 431 ");
        assertThat(send(lines("GET /" + "%41".repeat(30_000) + " HTTP/1.1|Host: x||")))
                .startsWith("HTTP/1.1 431 ");
        assertThat(send(lines("GET /" + "%41".repeat(20_000) + " HTTP/1.1|Host: x||")))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void supportsExpectContinue() {
        String answer = send(lines("POST /a HTTP/1.1|Host: x|Expect: 100-continue|Content-Length: 2||"), "ab");

        assertThat(answer).startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n");
        assertThat(seen).containsExactly("POST /a {} ab");
    }
}
