package org.skep.ingress;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.WorkQueue;
import org.skep.ingress.route.PasswordChange;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Site;

/** Publishes the digests of the routes' passwords to the nodes. */
@Component(service = Controller.class)
public final class PasswordController implements Controller {

    private static final Index<Site> BY_SECRET =
            Index.of(site -> secretsOf(site).flatMap(Site::secretKey));

    private final WorkQueue queue = new WorkQueue(this::affectedSecrets);

    /** A changed site no longer names the secrets that the site has stopped using. */
    private final Map<String, List<String>> secretsByHost = new HashMap<>();

    @Override
    public String name() {
        return "passwords";
    }

    @Override
    public Set<Topic> topics() {
        return Set.of(Topic.RESOURCES, Topic.SECRETS);
    }

    @Override
    public Optional<Duration> reconcile(Swarm swarm) throws InterruptedException {
        SwarmView view = swarm.localView();
        return queue.process(view, swarm.now(), secret -> {
            publish(swarm, view, secret);
            return Optional.empty();
        });
    }

    private Collection<String> affectedSecrets(SwarmChanges changes) {
        Set<String> secrets = new HashSet<>(changes.resourceNames(Passwords.TYPE));
        changes.secretNames().stream()
                .flatMap(secret -> spellingsInUse(changes.view(), secret))
                .forEach(secrets::add);
        if (changes.complete()) {
            secretsByHost.clear();
        }
        for (String host : changes.resourceNames(Site.TYPE)) {
            List<String> current = changes.view().get(Site.TYPE, host).stream()
                    .flatMap(PasswordController::secretsOf)
                    .toList();
            secrets.addAll(current);
            secrets.addAll(secretsByHost.getOrDefault(host, List.of()));
            secretsByHost.compute(host, (key, previous) -> current.isEmpty() ? null : current);
        }
        return secrets;
    }

    private static Stream<String> secretsOf(Site site) {
        return Site.routes(List.of(site))
                .map(route -> route.options().authSecret())
                .filter(name -> !name.isEmpty());
    }

    /** Returns the secret's name as each route spells the name. */
    private static Stream<String> spellingsInUse(SwarmView view, String secret) {
        return Site.secretKey(secret)
                .flatMap(view.resourcesBy(Site.TYPE, BY_SECRET)::get)
                .flatMap(PasswordController::secretsOf)
                .filter(secret::equalsIgnoreCase);
    }

    private static void publish(Swarm swarm, SwarmView view, String secret) throws InterruptedException {
        Optional<Passwords> stored = view.get(Passwords.TYPE, secret);
        if (spellingsInUse(view, secret).anyMatch(secret::equals)) {
            String salt = stored.map(Passwords::salt)
                    .orElseGet(() -> UUID.randomUUID().toString());
            Passwords desired = Passwords.of(secret, view.secret(secret), salt);
            if (!stored.equals(Optional.of(desired))) {
                swarm.update(tx -> {
                    tx.put(Passwords.TYPE, secret, desired);
                    if (stored.isPresent()) {
                        tx.put(PasswordChange.TYPE, secret, new PasswordChange(swarm.now()));
                    }
                });
            }
        } else if (stored.isPresent()) {
            swarm.update(tx -> {
                tx.delete(Passwords.TYPE, secret);
                tx.delete(PasswordChange.TYPE, secret);
            });
        }
    }
}
