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

    private static final Index<Site> BY_SECRET = Index.of(site -> Site.routes(List.of(site))
            .map(route -> route.options().authSecret())
            .filter(name -> !name.isEmpty()));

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
        Set<String> secrets = new HashSet<>(changes.secretNames());
        secrets.addAll(changes.resourceNames(Passwords.TYPE));
        if (changes.complete()) {
            secretsByHost.clear();
        }
        for (String host : changes.resourceNames(Site.TYPE)) {
            List<String> current = changes.view().get(Site.TYPE, host).stream()
                    .flatMap(BY_SECRET::keys)
                    .toList();
            secrets.addAll(current);
            secrets.addAll(secretsByHost.getOrDefault(host, List.of()));
            secretsByHost.compute(host, (key, previous) -> current.isEmpty() ? null : current);
        }
        return secrets;
    }

    private static void publish(Swarm swarm, SwarmView view, String secret) throws InterruptedException {
        Optional<Passwords> stored = view.get(Passwords.TYPE, secret);
        if (view.resourcesBy(Site.TYPE, BY_SECRET).keys().contains(secret)) {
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
