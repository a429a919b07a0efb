package org.skep.ingress.route;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.skep.api.file.TextLines;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.api.util.Sha256;

/**
 * The users of a secret that a route names in {@code auth}. The name of the resource is the name of the secret. The
 * proxy computes a digest for each request, so the digest must be fast; the digests are therefore as confidential as
 * the secret.
 *
 * @param digests for each user, the SHA-256 of the salt and of the credentials as a client sends them, in upper-case
 *     hex
 * @param error why the secret cannot be used; the route then refuses all requests
 */
public record Passwords(String secret, String salt, List<SecretValue> digests, String error) {

    public static final ResourceType<Passwords> TYPE =
            ResourceType.of("passwords", Passwords.class).deliveredToNodes();

    private static final int MAX_USERS = 1_000;
    private static final Pattern HASHED = Pattern.compile("\\$(apr1|2[abxy]|[156]|argon2i?d?)\\$.*|\\{S?SHA}.*");

    public static Passwords of(String secret, Optional<SecretValue> content, String salt) {
        try {
            String text = content.orElseThrow(() -> new IOException("there is no such secret"))
                    .reveal();
            return new Passwords(secret, salt, digests(TextLines.of(text.getBytes(StandardCharsets.UTF_8)), salt), "");
        } catch (IOException e) {
            return new Passwords(secret, salt, List.of(), "cannot use secret " + secret + ": " + e.getMessage());
        }
    }

    private static List<SecretValue> digests(List<String> lines, String salt) throws IOException {
        List<SecretValue> digests = new ArrayList<>();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1);
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] userAndPassword = line.split(":", 2);
            if (userAndPassword.length < 2 || userAndPassword[0].isEmpty() || userAndPassword[1].isEmpty()) {
                throw new IOException("line " + number + " is not user:password");
            }
            if (line.indexOf('\uFFFD') >= 0) {
                throw new IOException("line " + number + " is not UTF-8");
            }
            if (HASHED.matcher(userAndPassword[1]).matches()) {
                throw new IOException("line " + number + " has a hash from htpasswd; store the password itself");
            }
            if (digests.size() == MAX_USERS) {
                throw new IOException("the secret has more than " + MAX_USERS + " users");
            }
            String credentials = Base64.getEncoder().encodeToString(line.getBytes(StandardCharsets.UTF_8));
            byte[] digest = Sha256.of((salt + credentials).getBytes(StandardCharsets.UTF_8));
            digests.add(new SecretValue(HexFormat.of().withUpperCase().formatHex(digest)));
        }
        if (digests.isEmpty()) {
            throw new IOException("the secret has no line user:password");
        }
        return List.copyOf(digests);
    }
}
