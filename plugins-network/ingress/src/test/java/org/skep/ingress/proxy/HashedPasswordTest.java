package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.SecretValue;
import org.skep.api.testing.Eventually;
import org.skep.api.testing.Requires;
import org.skep.ingress.route.Passwords;

/** The hashes are from OpenSSL and libxcrypt. */
@Requires(HAPROXY)
class HashedPasswordTest extends HaproxyFixture {

    private static final String PASSWORD = "pä ss";
    private static final String BCRYPT = "$2b$05$abcdefghijklmnopqrstuuD6ftFuNdGQp5Ta0Zv1bz0bS1MrCSbrm";

    private final LoginChecker checker = new LoginChecker();

    @BeforeEach
    void addRoutes() {
        route("api", "b.test:80,tls=off,auth=secret:b");
        route("api", "c.test:80,tls=off,auth=secret:c");
    }

    @AfterEach
    void close() {
        checker.close();
    }

    private void setUsers(String content) throws Exception {
        passwords = List.of(
                Passwords.of("b", Optional.of(new SecretValue(content)), "salt-b"),
                Passwords.of("c", Optional.of(new SecretValue("cat:" + BCRYPT)), "salt-c"));
        apply();
        assertThat(checker.serve(new Haproxy(files), passwords)).isEmpty();
    }

    private Socket send(String host, String login) throws IOException {
        Socket socket = connect(httpPort);
        EchoTask.write(
                socket,
                "GET / HTTP/1.0\r\nHost: " + host + "\r\nAuthorization: Basic "
                        + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)) + "\r\n\r\n");
        return socket;
    }

    private static int status(Socket socket) throws IOException {
        try (socket) {
            return Integer.parseInt(EchoTask.reader(socket).readLine().substring(9, 12));
        }
    }

    @Test
    void acceptsOnlyThePasswordOfEachFormat() throws Exception {
        for (String hash : List.of(
                "$2y$05$abcdefghijklmnopqrstuuD6ftFuNdGQp5Ta0Zv1bz0bS1MrCSbrm",
                "$apr1$saltsalt$XPC44ysAeedToQBx/kZmG0:a comment",
                "$$apr1$$saltsalt$$XPC44ysAeedToQBx/kZmG0 ",
                "$1$saltsalt$STk91R5aIMQ.HUqdlRQzB/",
                "$5$saltsalt$sUbOYoDAwQSsgjryLYTOU8.4YPRyEMbTe1iqDdfP5PA",
                "$6$saltsalt$cAAOSqcHlDy5Yh6yQreIasK8BiGAZ4HiVASdgr6bzOoZL8yZlcY75ZiMwQFn/rG5d8Cd/h/1HzyCZGpMFi9o//",
                "{SHA}lI0OH0WdoE/oe0HAdiHwtq5j1Ro=",
                "{SSHA}PmUA9YU55TzYhjd0fKqqv2Rn4ThzYWx0")) {
            setUsers("bob:plain\nann:" + hash);
            assertThat(status(send("b.test", "ann:" + PASSWORD))).as(hash).isEqualTo(200);
            assertThat(status(send("b.test", "ann:" + hash))).as(hash).isEqualTo(401);
        }
        for (String login : List.of("eve:" + PASSWORD, "eve:" + PASSWORD, "ann:", "ann", "", "x".repeat(999))) {
            assertThat(status(send("b.test", login))).as(login).isEqualTo(401);
        }
        assertThat(get("b.test", "/")).contains(" 401 ");
        assertThat(status(send("b.test", "bob:plain"))).isEqualTo(200);
        assertThat(status(send("c.test", "ann:" + PASSWORD))).isEqualTo(401);

        setUsers("bob:" + BCRYPT);
        assertThat(status(send("b.test", "ann:" + PASSWORD)))
                .as("a removed user")
                .isEqualTo(401);
    }

    @Test
    void waitingGuessesDelayNeitherOtherRoutesNorKnownLogins() throws Exception {
        setUsers("ann:" + BCRYPT);
        assertThat(status(send("b.test", "ann:" + PASSWORD))).isEqualTo(200);
        checker.close();
        List<Socket> guesses = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            guesses.add(send("b.test", "ann:" + i));
        }
        Eventually.eventually("a guess is refused", () -> {
            int bytes = 0;
            for (Socket guess : guesses) {
                bytes += guess.getInputStream().available();
            }
            return bytes > 0;
        });

        assertThat(get("a.test", "/")).contains("first received");
        assertThat(status(send("b.test", "ann:" + PASSWORD))).isEqualTo(200);
        Socket otherList = send("c.test", "cat:" + PASSWORD);
        setUsers("ann:" + BCRYPT);

        assertThat(status(otherList)).isEqualTo(200);
        List<Integer> statuses = new ArrayList<>();
        for (Socket guess : guesses) {
            statuses.add(status(guess));
        }
        assertThat(statuses).containsExactlyInAnyOrder(401, 401, 401, 401, 429);
    }
}
