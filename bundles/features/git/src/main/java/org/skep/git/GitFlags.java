package org.skep.git;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.api.stack.StackSource;
import org.skep.api.stack.StackSource.Flag;
import org.skep.api.stack.StackUser;
import org.skep.api.text.Durations;
import org.skep.git.remote.GitLocation;
import org.skep.git.remote.RemoteText;

/** The flags of {@code stack deploy --git}. */
final class GitFlags {

    private static final Flag GIT =
            new Flag("--git", "URL#REF:DIR", "Deploy from a Git repository, and deploy each new commit");
    private static final Flag SECRET =
            new Flag("--git-secret", "SECRET", "Secret with the SSH private key, or with the token for HTTPS");
    private static final Flag HOST_KEY =
            new Flag("--git-host-key", "FINGERPRINT", "Accepted SSH host keys, as SHA256:..., separated by commas");
    private static final Flag CA_SECRET =
            new Flag("--git-ca-secret", "SECRET", "Secret with the root certificates of a private HTTPS server");
    private static final Flag INTERVAL =
            new Flag("--git-interval", "DURATION", "Time between two checks of the repository (default 1m)");
    private static final Flag WEBHOOK_SECRET = new Flag(
            "--git-webhook-secret", "SECRET", "Secret that signs the webhook /hooks/git/STACK, which starts a check");

    static final List<Flag> ALL = List.of(GIT, SECRET, HOST_KEY, CA_SECRET, INTERVAL, WEBHOOK_SECRET);

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(10);

    private GitFlags() {}

    static Source parse(StackSource.Request request, StackUser user) {
        Map<String, String> values = request.values();
        if (!request.stack().matches("[A-Za-z0-9][\\w-]{0,61}")) {
            throw invalid("stack name '" + request.stack() + "'", "use letters, digits, _ and -");
        }
        GitLocation location = GitLocation.parse(values.get(GIT.name()));
        Flag unused = location.usesSsh() ? CA_SECRET : HOST_KEY;
        if (values.containsKey(unused.name())) {
            throw invalid(unused.name() + ": the flag has no effect on this type of URL", "remove the flag");
        }
        List<String> hostKeys = values.containsKey(HOST_KEY.name())
                ? List.of(values.get(HOST_KEY.name()).split(",", -1))
                : List.of();
        for (String key : hostKeys) {
            if (!key.matches("SHA256:[A-Za-z0-9+/]{43}")) {
                throw invalid(
                        HOST_KEY.name() + ": '" + key + "' is not a fingerprint",
                        "use the form SHA256:..., which \"ssh-keygen -l\" prints");
            }
        }
        String text = values.getOrDefault(INTERVAL.name(), "1m");
        Duration interval = Durations.parse(INTERVAL.name(), text);
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            throw invalid(
                    INTERVAL.name() + ": " + text + " is less than " + MIN_INTERVAL.toSeconds() + "s",
                    "for faster deploys, use " + WEBHOOK_SECRET.name());
        }
        return new Source(
                location,
                values.getOrDefault(SECRET.name(), ""),
                hostKeys,
                values.getOrDefault(CA_SECRET.name(), ""),
                values.getOrDefault(WEBHOOK_SECRET.name(), ""),
                interval,
                request.deployFlags(),
                user);
    }

    private static SkepException invalid(String problem, String hint) {
        return SkepException.user("INVALID_ARGUMENT", RemoteText.printable("invalid " + problem), hint);
    }
}
