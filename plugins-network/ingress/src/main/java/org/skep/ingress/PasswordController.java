package org.skep.ingress;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.skep.api.swarm.Controller;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.Topic;
import org.skep.ingress.route.PasswordChange;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Site;

/** Publishes the digests of the routes' passwords to the nodes. */
@Component(service = Controller.class)
public final class PasswordController implements Controller {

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
        Set<String> secrets = Site.routes(Site.stored(view))
                .map(route -> route.options().authSecret())
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
        for (String secret : secrets) {
            Optional<Passwords> stored = view.get(Passwords.TYPE, secret);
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
        }
        for (Resource<Passwords> stored : view.resources(Passwords.TYPE)) {
            if (!secrets.contains(stored.name())) {
                swarm.update(tx -> {
                    tx.delete(Passwords.TYPE, stored.name());
                    tx.delete(PasswordChange.TYPE, stored.name());
                });
            }
        }
        return Optional.empty();
    }
}
