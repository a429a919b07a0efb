package org.skep.ingress.route;

import java.time.Instant;
import java.util.List;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ReleaseInfo.Result;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SwarmView;

/** When the {@link Passwords} of the same name last changed. */
public record PasswordChange(Instant at) {

    public static final ResourceType<PasswordChange> TYPE = ResourceType.of("password-change", PasswordChange.class);

    /**
     * Whether the list has changed during a release that has canaries or has failed.
     *
     * @param releases of one stack, newest first
     */
    public static boolean precedesSuccess(SwarmView view, String secret, List<ReleaseInfo> releases, boolean canaries) {
        // The controller may not have seen the change yet.
        boolean pending = view.get(Passwords.TYPE, secret)
                .filter(stored -> !stored.equals(Passwords.of(secret, view.secret(secret), stored.salt())))
                .isPresent();
        Instant changedAt = view.get(TYPE, secret).map(PasswordChange::at).orElse(Instant.MIN);
        return releases.stream()
                .takeWhile(release -> !release.rollback()
                        && release.result() != Result.SUCCEEDED
                        && release.result() != Result.UNKNOWN)
                .filter(release -> canaries || release.result() == Result.FAILED)
                .anyMatch(release -> pending || !changedAt.isBefore(release.startedAt()));
    }
}
