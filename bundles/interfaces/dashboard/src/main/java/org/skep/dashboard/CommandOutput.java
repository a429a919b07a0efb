package org.skep.dashboard;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.util.Sha256;
import org.skep.shell.visit.Visitor;
import org.skep.template.Json;

/** Sends the output of a command as it is written, with one JSON object for each line. */
final class CommandOutput {

    /** A plan has the sizes of volumes, which change while their services run. */
    private static final Pattern SIZE = Pattern.compile(" \\([\\d.]+[KMGT]?i?B\\)");

    private final OutputStream response;
    private final MessageDigest digest = Sha256.newDigest();
    private final LineStream out = new LineStream("out");
    private final LineStream err = new LineStream("err");

    CommandOutput(OutputStream response) {
        this.response = response;
    }

    Visitor visitor(DashboardUser user, byte[] input) {
        return new Visitor(
                user.name(),
                user.role(),
                user.origin(),
                new ByteArrayInputStream(input),
                out,
                err,
                Optional.empty(),
                user.keyIds());
    }

    /** Sends the last lines and the exit status. Returns the digest that identifies the output and the version as a preview. */
    String finish(int status, String version) throws IOException {
        out.close();
        err.close();
        String hex = HexFormat.of().formatHex(digest.digest()) + version;
        send(Map.of("status", status, "digest", hex));
        return hex;
    }

    synchronized void send(Map<String, Object> message) throws IOException {
        response.write((Json.compact(message) + "\n").getBytes(StandardCharsets.UTF_8));
        response.flush();
    }

    private synchronized void sendLine(String stream, String line) throws IOException {
        digest.update((SIZE.matcher(line).replaceAll("") + "\n").getBytes(StandardCharsets.UTF_8));
        send(Map.of(stream, line));
    }

    private final class LineStream extends OutputStream {
        private final String name;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        LineStream(String name) {
            this.name = name;
        }

        @Override
        public void write(int value) throws IOException {
            if (value == '\n') {
                sendLine(name, line.toString(StandardCharsets.UTF_8));
                line.reset();
            } else {
                line.write(value);
            }
        }

        @Override
        public void close() throws IOException {
            if (line.size() > 0) {
                write('\n');
            }
        }
    }
}
