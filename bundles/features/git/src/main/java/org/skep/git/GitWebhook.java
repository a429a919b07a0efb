package org.skep.git;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.webhook.WebhookHandler;

/** Starts a check of a stack's repository. The body is only verified, so a sender cannot choose what is deployed. */
record GitWebhook(Swarm swarm) implements WebhookHandler {

    private static final String ALGORITHM = "HmacSHA256";

    /** The headers of GitHub, Gitea and Forgejo. */
    private static final List<String> SIGNATURE_HEADERS =
            List.of("x-hub-signature-256", "x-gitea-signature", "x-forgejo-signature");

    private static final String GITLAB_HEADER = "x-gitlab-token";

    @Override
    public String name() {
        return "git";
    }

    @Override
    public Response handle(Request request) throws IOException, InterruptedException {
        SwarmView view = swarm.localView();
        String name = request.path();
        Optional<byte[]> key = GitStack.find(view, name)
                .map(stack -> stack.source().webhookSecret())
                .filter(secret -> !secret.isEmpty())
                .flatMap(view::secret)
                .map(secret -> bytes(secret.reveal().replace("\uFEFF", "").strip()))
                .filter(secret -> secret.length > 0);
        // The response does not reveal which stacks exist.
        if (key.isEmpty() || !isSigned(request, key.get())) {
            return new Response(403, "the signature is wrong, or the stack has no webhook");
        }
        boolean accepted = swarm.compute(tx -> {
            Optional<GitStack> active = GitStack.find(tx, name).filter(stack -> !stack.has(SyncState.SUSPENSION));
            active.ifPresent(stack -> tx.put(SyncState.POLL_REQUEST, name, SyncState.Request.create()));
            return active.isPresent();
        });
        return accepted ? new Response(202, "checking the repository") : new Response(200, "the stack is suspended");
    }

    private static boolean isSigned(Request request, byte[] key) throws IOException {
        Optional<String> signature = SIGNATURE_HEADERS.stream()
                .map(request.headers()::get)
                .filter(Objects::nonNull)
                .findFirst();
        if (signature.isEmpty()) {
            return MessageDigest.isEqual(key, bytes(request.headers().getOrDefault(GITLAB_HEADER, "")));
        }
        return MessageDigest.isEqual(
                bytes(sign(request.body(), key)), bytes(signature.get().replaceFirst("^sha256=", "")));
    }

    private static String sign(InputStream body, byte[] key) throws IOException {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            byte[] buffer = new byte[8192];
            for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
                mac.update(buffer, 0, count);
            }
            return HexFormat.of().formatHex(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
