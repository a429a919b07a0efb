package org.skep.alerts.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.alerts.testing.Receiver;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Delivery;
import org.skep.api.alert.Notification;
import org.skep.api.alert.NotificationChannel;
import org.skep.api.alert.Severity;
import org.skep.api.swarm.SecretValue;

class HttpChannelsTest {

    private static final String KEY_TEXT = "0123456789abcdef0123456789abcdef";
    private static final byte[] KEY_BYTES = KEY_TEXT.getBytes(StandardCharsets.UTF_8);

    private final Receiver receiver = new Receiver();
    private final HttpSender http = new HttpSender();

    @AfterEach
    void closeReceiver() {
        receiver.close();
    }

    private static Notification notification(boolean resolved, String subject, String summary) {
        Condition condition =
                new Condition("crash-loop", subject, Optional.of("shop"), Severity.CRITICAL, summary, Duration.ZERO);
        return new Notification("msg_1", Instant.parse("2030-01-01T03:00:00.5Z"), resolved, condition);
    }

    private static Optional<SecretValue> key(String value) {
        return Optional.of(new SecretValue(value));
    }

    private Receiver.Request send(NotificationChannel channel, Optional<SecretValue> key, Notification notification)
            throws InterruptedException {
        channel.validate(receiver.url(), key);
        assertThat(channel.send(receiver.url(), key, notification)).isEqualTo(new Delivery.Sent());
        List<Receiver.Request> requests = receiver.requests();
        return requests.getLast();
    }

    @Test
    void webhookSendsSignedJson() throws Exception {
        Optional<SecretValue> key = key("whsec_" + Base64.getEncoder().encodeToString(KEY_BYTES));

        Receiver.Request request = send(new WebhookChannel(http), key, notification(false, "web", "a \"b\" \\ \t é"));

        assertThat(request.method()).isEqualTo("POST");
        assertThat(request.body())
                .isEqualTo("{\"type\":\"alert.firing\",\"timestamp\":\"2030-01-01T03:00:00Z\",\"data\":{"
                        + "\"name\":\"crash-loop/web\",\"condition\":\"crash-loop\",\"subject\":\"web\","
                        + "\"stack\":\"shop\",\"severity\":\"critical\",\"summary\":\"a \\\"b\\\" \\\\ \\u0009 é\"}}");
        assertThat(request.header("webhook-id")).isEqualTo("msg_1");
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(KEY_BYTES, "HmacSHA256"));
        String content = "msg_1." + request.header("webhook-timestamp") + "." + request.body();
        String signature = Base64.getEncoder().encodeToString(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
        assertThat(request.header("webhook-signature")).isEqualTo("v1," + signature);
    }

    @Test
    void webhookWithoutKeyIsNotSigned() throws Exception {
        Receiver.Request request = send(new WebhookChannel(http), Optional.empty(), notification(true, "web", "x"));

        assertThat(request.body()).startsWith("{\"type\":\"alert.resolved\"");
        assertThat(request.header("webhook-signature")).isNull();
    }

    @Test
    void ntfySendsPlainText() throws Exception {
        Receiver.Request request = send(new NtfyChannel(http), key("tk_1"), notification(false, "web", "**é**"));

        assertThat(request.body()).isEqualTo("**é**");
        assertThat(request.header("Title")).isEqualTo("CRITICAL: crash-loop/web");
        assertThat(request.header("Priority")).isEqualTo("5");
        assertThat(request.header("Authorization")).isEqualTo("Bearer tk_1");
    }

    @Test
    void ntfyEncodesTitleThatIsNotPlainAscii() throws Exception {
        for (String subject : List.of("é", "a\r\nPriority: 1", "=?UTF-8?B?eA==?=")) {
            Receiver.Request request = send(new NtfyChannel(http), Optional.empty(), notification(true, subject, "x"));

            byte[] title = ("RESOLVED: crash-loop/" + subject).getBytes(StandardCharsets.UTF_8);
            String encoded = Base64.getEncoder().encodeToString(title);
            assertThat(request.header("Title")).isEqualTo("=?UTF-8?B?" + encoded + "?=");
            assertThat(request.header("Priority")).isEqualTo("3");
        }
    }

    @Test
    void slackEscapesMarkupAndMentions() throws Exception {
        Notification notification = notification(false, "web", "<!channel> & @here");

        Receiver.Request request = send(new SlackChannel(http), Optional.empty(), notification);

        String text = "CRITICAL: crash-loop/web\\n&lt;!channel&gt; &amp; @" + Character.toString(0x200B) + "here";
        assertThat(request.body()).isEqualTo("{\"text\":\"" + text + "\",\"mrkdwn\":false}");
    }

    @Test
    void rejectsInvalidKeys() {
        List<NotificationChannel> channels =
                List.of(new WebhookChannel(http), new NtfyChannel(http), new SlackChannel(http));
        for (NotificationChannel channel : channels) {
            assertThatThrownBy(() -> channel.validate(receiver.url(), key("whsec_private key")))
                    .hasMessageStartingWith("invalid --key")
                    .hasMessageNotContaining("private");
        }
        assertThatThrownBy(() -> channels.get(0).validate(receiver.url(), key("whsec_c2hvcnQ=")))
                .hasMessageContaining("at least 24 bytes");
    }

    @Test
    void rejectsInvalidUrls() {
        for (String url : List.of("private", "file:///private", "http:///private", "http://u:private@127.0.0.1/")) {
            assertThatThrownBy(() -> HttpSender.parseUrl(new SecretValue(url)))
                    .hasMessageStartingWith("invalid URL")
                    .hasMessageNotContaining("private");
        }
    }

    @Test
    void doesNotFollowRedirect() throws Exception {
        receiver.respond(307, Map.of("Location", receiver.url().reveal()));

        assertThat(http.get(receiver.url()))
                .isEqualTo(new Delivery.Failed("the receiver responded with HTTP status 307", Duration.ZERO));
        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void reportsRejectedCredentials() throws Exception {
        receiver.respond(401, Map.of("WWW-Authenticate", "Basic realm=\"alerts\""));

        assertThat(http.post(receiver.url(), Map.of(), "text"))
                .isEqualTo(new Delivery.Failed("the receiver responded with HTTP status 401", Duration.ZERO));
        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void reportsGoneReceiver() throws Exception {
        receiver.respond(410, Map.of());

        assertThat(http.get(receiver.url())).isInstanceOf(Delivery.Gone.class);
    }

    @Test
    void reportsRetryAfter() throws Exception {
        receiver.respond(429, Map.of("Retry-After", "120"));

        assertThat(http.get(receiver.url()))
                .isEqualTo(new Delivery.Failed("the receiver responded with HTTP status 429", Duration.ofMinutes(2)));
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        assertThat(HttpSender.parseRetryAfter("Tue, 01 Jan 2030 00:05:00 GMT", now))
                .isEqualTo(Duration.ofMinutes(5));
        assertThat(HttpSender.parseRetryAfter("soon", now)).isEqualTo(Duration.ZERO);
    }

    @Test
    void timesOutIfReceiverDoesNotRespond() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            SecretValue url = new SecretValue("http://127.0.0.1:" + silent.getLocalPort() + "/");

            assertThat(new HttpSender(Duration.ofSeconds(1)).get(url))
                    .isEqualTo(new Delivery.Failed("the receiver did not respond within 1 s", Duration.ZERO));
        }
    }

    @Test
    void interruptClosesConnection() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            SecretValue url = new SecretValue("http://127.0.0.1:" + silent.getLocalPort() + "?a=b");
            FutureTask<Delivery> call = new FutureTask<>(() -> new HttpSender(Duration.ofHours(1)).get(url));
            Thread caller = new Thread(call);
            caller.start();
            try (Socket connection = silent.accept()) {
                connection.setSoTimeout(60_000);
                InputStream in = connection.getInputStream();
                String requestLine = "GET /?a=b HTTP/1.1";
                assertThat(new String(in.readNBytes(requestLine.length()), StandardCharsets.UTF_8))
                        .isEqualTo(requestLine);

                caller.interrupt();

                assertThatThrownBy(call::get).hasCauseInstanceOf(InterruptedException.class);
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("\r\nHost: 127.0.0.1:");
            }
        }
    }

    @Test
    void rejectsLineBreakInHeader() {
        assertThatThrownBy(() -> http.post(receiver.url(), Map.of("Title", "a\r\nPriority: 1"), ""))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(receiver.requests()).isEmpty();
    }
}
