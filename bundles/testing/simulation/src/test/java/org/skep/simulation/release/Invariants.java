package org.skep.simulation.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.Site;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.SecretReference;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.store.View;

/** Compares the swarm with the model. The description of each assertion names the kind of a fault. */
record Invariants(Shop shop, ReleaseModel model) {
    void check() {
        shop.swarm.view().tasks().all().stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .forEach(this::checkRestartable);
        shop.tasks(ShopFiles.name(Key.AGENT))
                .forEach(task -> assertThat(config(task))
                        .as("the script with host access")
                        .isEqualTo(ShopFiles.ADMIN_SCRIPT));
        checkWeb();
        for (Key service : new TreeSet<>(Key.OPTIONAL_SERVICES)) {
            assertThat(shop.tasks(ShopFiles.name(service)).stream()
                            .map(Invariants::image)
                            .collect(Collectors.joining()))
                    .as("the tasks of %s", service)
                    .isEqualTo(model.serving.get(service));
        }
        assertThat(shop.ingress.localView().secret(ShopFiles.name(Key.SECRET)).map(SecretValue::reveal))
                .as("the newest secret")
                .contains(model.serving.get(Key.SECRET));
        checkRoute("", Key.AUTH);
        checkRoute("/admin", Key.ADMIN_AUTH);
        assertThat(shop.history().get(0).getRelease().getResult().name())
                .as("the result in the history")
                .isEqualTo(model.result.name());
    }

    private void checkRestartable(Task task) {
        View view = shop.swarm.view();
        ContainerSpec container = task.getSpec().getContainer();
        assertThat(container.getSecretsList())
                .as("the secrets of a task")
                .allMatch(secret -> view.secrets().get(secret.getSecretId()).isPresent());
        assertThat(container.getConfigsList())
                .as("the configs of a task")
                .allMatch(config -> view.configs().get(config.getConfigId()).isPresent());
    }

    List<Task> canaries() {
        return shop.tasks(ShopFiles.WEB).stream()
                .filter(task -> task.getSpecVersion().equals(shop.web().getSpecVersion()))
                .filter(task -> model.pending
                        .filter(revision -> revision.agrees(Key.OF_TASKS, facts(task)))
                        .isPresent())
                .toList();
    }

    private void checkWeb() {
        List<Task> old = new ArrayList<>(shop.tasks(ShopFiles.WEB));
        old.removeAll(canaries());
        assertThat(canaries().stream().map(this::facts))
                .as("the canaries")
                .hasSizeBetween(model.pending.isEmpty() || model.paused ? 0 : 1, 1);
        assertThat(old.stream().map(this::facts)).as("the serving tasks").hasSize(2);
        // While an update waits, an old task keeps its files until the task restarts.
        for (Key key : new TreeSet<>(model.pending.isEmpty() ? Key.OF_TASKS : Set.of(Key.IMAGE))) {
            assertThat(old.stream().map(task -> facts(task).get(key)))
                    .as("%s of the serving tasks", key)
                    .containsOnly(model.serving.get(key));
        }
    }

    private void checkRoute(String path, Key key) {
        SwarmView view = shop.ingress.localView();
        String secret = Site.routes(Site.stored(view))
                .filter(route -> route.address().equals(ShopFiles.HOST + path))
                .map(route -> route.options().authSecret())
                .collect(Collectors.joining());
        if (model.pending.isEmpty()) {
            assertThat(secret).as("the password of a route").isEqualTo(model.serving.get(key));
        } else if (model.serving.has(key)
                || !canaries().isEmpty() && model.declared().has(key)) {
            assertThat(secret)
                    .as("the password of a route during an update")
                    .isNotEmpty()
                    // A new path keeps the password of the site until the promotion.
                    .isIn(
                            model.serving.get(model.serving.has(key) ? key : Key.AUTH),
                            model.declared().get(key));
        }
        view.resources(Passwords.TYPE)
                .forEach(users -> assertThat(users.value().error())
                        .as("the error of a password list")
                        .isEmpty());
    }

    private Facts facts(Task task) {
        List<SecretReference> secrets = task.getSpec().getContainer().getSecretsList();
        String id = secrets.get(0).getSecretId();
        return Facts.NONE
                .with(Key.IMAGE, image(task))
                .with(Key.TOKEN, secrets.size() > 1 ? "yes" : "")
                .with(
                        Key.STEP,
                        task.getSpec().getPreStartList().stream()
                                .map(step -> step.getCommand(0))
                                .collect(Collectors.joining()))
                .with(Key.TASK_CONFIG, config(task))
                .with(
                        Key.TASK_SECRET,
                        shop.swarm
                                .view()
                                .secrets()
                                .get(id)
                                .orElseThrow()
                                .getSpec()
                                .getData()
                                .toStringUtf8());
    }

    private String config(Task task) {
        String id = task.getSpec().getContainer().getConfigs(0).getConfigId();
        return shop.swarm
                .view()
                .configs()
                .get(id)
                .orElseThrow()
                .getSpec()
                .getData()
                .toStringUtf8();
    }

    private static String image(Task task) {
        return task.getSpec().getContainer().getImage().substring("app:".length());
    }
}
