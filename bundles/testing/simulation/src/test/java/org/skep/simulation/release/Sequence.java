package org.skep.simulation.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.skep.api.SkepException;
import org.skep.api.command.ListOptions;
import org.skep.api.stack.StackSource;
import org.skep.command.support.progress.StackConvergence;
import org.skep.control.LeaderStub;
import org.skep.control.server.content.ContentMethods;
import org.skep.control.status.DeploymentStatus;
import org.skep.control.status.DeploymentTracker;
import org.skep.control.status.Goal;
import org.skep.control.status.ServiceState;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeSession;
import org.skep.git.GitStackSource;
import org.skep.git.SyncController;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.access.UserRole;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.revision.Revision;
import org.skep.protocol.stack.StackChange;
import org.skep.releases.StackPromote;
import org.skep.store.View;

/** Applies steps to the swarm and to the model. A step is only a seed, so any step can be left out of a sequence. */
final class Sequence implements AutoCloseable {
    private static final List<String> MANUAL_SECRETS = List.of("shop_users", "shop_team", "shop_token");

    private final List<String> log;
    private final Set<String> accepted;
    private final ReleaseModel model = new ReleaseModel();
    private final SimulatedRepository repository = new SimulatedRepository(this::deployCommit);
    private final Shop shop = new Shop(new SyncController(repository, repository));
    private final GitStackSource source = new GitStackSource(shop.git, repository, repository);
    private final Invariants invariants = new Invariants(shop, model);
    private final List<Facts> deployed = new ArrayList<>();
    private final BackupSteps data;

    private SplittableRandom random;
    private int number;
    private String user = Shop.ADMIN;
    private String releaseUser = Shop.ADMIN;
    private boolean demoted;

    /** The files of the newest commit, until the Git plug-in has deployed the commit. */
    private Optional<Facts> pushed = Optional.empty();

    private Optional<ReleaseModel.Result> deployResult = Optional.empty();

    Sequence(List<String> log, Set<String> accepted, Path stateDir) throws IOException, InterruptedException {
        this.data = new BackupSteps(shop, stateDir);
        this.log = log;
        this.accepted = accepted;
    }

    void run(List<Long> steps) throws IOException, InterruptedException {
        data.deploy(Shop.ADMIN, 3);
        createSecrets();
        deploy(
                withContents(
                        Facts.NONE
                                .with(Key.IMAGE, "good-token0")
                                .with(Key.AUTH, "shop_users")
                                .with(Key.API, "api0")
                                .with(Key.AGENT, "agent"),
                        "config0",
                        "secret0"),
                false,
                false,
                "");
        settle();
        for (long seed : steps) {
            random = new SplittableRandom(seed);
            number++;
            user = random.nextInt(3) == 0 ? Shop.LIMITED : Shop.ADMIN;
            act();
            settle();
        }
        Optional<BackupSteps.Saved> oldest =
                data.backups.stream().filter(data::isComplete).findFirst();
        if (oldest.isPresent()) {
            log.add("swarm restore " + oldest.get().id());
            data.restoreSwarm(oldest.get());
            accepted.add("swarm restore");
        }
    }

    private void settle() throws InterruptedException {
        shop.swarm.advance(Duration.ofSeconds(30));
        if (model.needsRollback) {
            model.needsRollback = false;
            model.rollbackTarget()
                    .filter(target -> !isForbidden(releaseUser, target))
                    .ifPresent(model::rollBack);
            accepted.add("automatic rollback");
        }
        invariants.check();
        data.check();
        // A resumed update pauses again only after the restart delay of its crashing task.
        for (int second = 0; model.paused && shop.web().getUpdateStatus().getState() != UpdateState.PAUSED; second++) {
            assertThat(second).as("the time until a failing update pauses").isLessThan(600);
            shop.swarm.advance(Duration.ofSeconds(1));
        }
    }

    private void act() throws IOException, InterruptedException {
        switch (random.nextInt(30)) {
            case 0, 1, 2, 3, 4, 5 -> deployAndWait();
            case 6, 7 -> commit();
            case 8, 9 -> promote();
            case 10, 11 -> rollBackStack();
            case 12, 13 -> {
                Runnable call = () -> shop.rollBackWeb(user);
                // Without an earlier state, the leader may refuse the command, or accept the command without an effect.
                if (model.previous.isEmpty()
                        ? attempt("service rollback", "", call)
                        : command("service rollback", "", false, call)) {
                    model.rollBackService();
                }
            }
            case 14 -> {
                String image = image();
                if (command(
                        "service update",
                        image,
                        false,
                        () -> shop.updateWeb(user, web -> ShopFiles.setImage(web, image)))) {
                    model.update(model.declared().withImage(image));
                }
            }
            case 15 -> addPassword(pick(List.of(Key.AUTH, Key.ADMIN_AUTH)));
            case 16 -> updateContent(ContentMethods.SECRETS, Key.SECRET, Key.TASK_SECRET);
            case 17 -> updateContent(ContentMethods.CONFIGS, Key.CONFIG, Key.TASK_CONFIG);
            case 18, 27 -> tryToDamage();
            case 19 -> addOrRemoveService();
            case 20, 21 -> {
                int keep = random.nextInt(4);
                log.add("swarm backup --keep-last " + keep);
                data.backUp(model.withRotation(), keep);
            }
            case 22, 23 -> useBackup();
            case 24, 25, 26 -> changeRetention();
            default -> disturb();
        }
    }

    private void rollBackStack() {
        Facts declared = model.declared();
        ServiceSpec spec = shop.web().getSpec();
        Optional<Facts> target = model.rollbackTarget();
        List<Revision> history = shop.history();
        if (command(
                "stack rollback",
                "",
                target.isEmpty() || isForbidden(user, target.get()),
                () -> shop.rollBackStack(user, ShopFiles.STACK))) {
            if (!target.orElseThrow().equals(model.withRotation())
                    || !shop.history().equals(history)) {
                model.rollBack(target.orElseThrow());
            } else {
                model.repeatRollback();
            }
        }
        // A rollback that only reorders the routes is the last change too.
        if (declared.agrees(Key.OF_WEB, model.declared())
                && !spec.equals(shop.web().getSpec())) {
            model.previous = Optional.of(model.serving);
        }
    }

    private String image() {
        return pick(List.of("good", "good", "good-step", "good-token", "crash", "badstep")) + number;
    }

    private Facts files() {
        return switch (random.nextInt(8)) {
            case 0 -> deployed.getLast();
            case 1 -> pick(deployed);
            case 2 ->
                withContents(model.declared(), model.serving.get(Key.CONFIG), model.serving.get(Key.SECRET))
                        .with(Key.EXTRA, "");
            default ->
                withContents(
                        Facts.NONE
                                .with(Key.IMAGE, random.nextInt(5) == 0 ? model.serving.get(Key.IMAGE) : image())
                                .with(Key.AUTH, pick(List.of("", "shop_users")))
                                .with(Key.CANARY, pick(List.of("", "1", "1")))
                                .with(Key.ROLLS_BACK, pick(List.of("", "", "yes")))
                                .with(Key.API, pick(List.of("", "api0", "api" + number)))
                                .with(Key.AGENT, pick(List.of("", "", "agent"))),
                        random.nextInt(3) == 0 ? "config" + number : model.serving.get(Key.CONFIG),
                        random.nextInt(4) == 0 ? "secret" + number : model.serving.get(Key.SECRET));
        };
    }

    private static Facts withContents(Facts files, String config, String secret) {
        return files.withImage(files.get(Key.IMAGE))
                .with(Key.CONFIG, config)
                .with(Key.TASK_CONFIG, config)
                .with(Key.SECRET, secret)
                .with(Key.TASK_SECRET, secret);
    }

    private boolean isForbidden(String name, Facts next) {
        return name.equals(Shop.LIMITED) && (demoted || next.has(Key.AGENT) && !model.serving.has(Key.AGENT));
    }

    /** Returns no changes if the leader refuses the deploy. */
    private List<StackChange> deploy(Facts files, boolean prune, boolean rollback, String commit) {
        Facts next = model.afterDeploy(files, prune);
        List<StackChange> changes = new ArrayList<>();
        List<Revision> history = shop.history();
        deployResult = Optional.empty();
        if (command(
                commit.isEmpty() ? "stack deploy" : "git push",
                files + (prune ? " --prune" : "") + (rollback ? " --rollback-on-failure" : ""),
                isForbidden(user, next),
                () -> changes.addAll(
                        shop.deploy(user, ShopFiles.stack(files).setRollbackOnFailure(rollback), prune, commit)))) {
            deployed.add(files);

            // A deploy that changes nothing may begin a release, and must do so after a failure.
            if (!next.equals(model.declared())
                    || model.paused
                    || model.result == ReleaseModel.Result.FAILED
                    || !shop.history().equals(history)) {
                model.deploy(
                        next,
                        rollback,
                        !history.isEmpty()
                                && shop.history().get(0).getNumber()
                                        == history.get(0).getNumber());
                releaseUser = user;
            }
            deployResult = Optional.of(model.result);
        }
        return changes;
    }

    /** Decides the exit status with the tracker and the goals of {@code stack deploy}. */
    private void deployAndWait() throws InterruptedException {
        boolean rollback = random.nextBoolean();
        Map<String, Goal> goals = StackConvergence.goals(deploy(files(), random.nextBoolean(), rollback, ""));
        // With an automatic rollback, the result in the history decides.
        if (goals.isEmpty() || rollback) {
            return;
        }
        DeploymentTracker tracker = new DeploymentTracker(DeploymentTracker.Options.DEFAULT);
        Optional<Boolean> succeeded = Optional.empty();
        for (int second = 0; second < 60 && succeeded.isEmpty(); second++) {
            View view = shop.swarm.view();
            Instant now = shop.swarm.now();
            goals.forEach((id, goal) -> tracker.observe(
                    goal,
                    ServiceState.of(
                            view.services().get(id).orElseThrow(),
                            view.tasks().allOfService(id),
                            view.nodes()::get,
                            now),
                    now));
            DeploymentStatus status = tracker.status(now);
            succeeded = Optional.of(status.succeeded())
                    .filter(yes -> yes || status.result() == DeploymentStatus.Result.FAILED);
            shop.swarm.advance(Duration.ofSeconds(1));
        }
        assertThat(succeeded).as("the success of the command").contains(model.result != ReleaseModel.Result.FAILED);
    }

    private void commit() throws InterruptedException {
        repository.commit = "c" + number;
        repository.user = user;
        pushed = Optional.of(files());
        if (List.of("", "suspended").contains(listed("Sync")) || random.nextBoolean()) {
            source.deploy(
                    new StackSource.Request(
                            ShopFiles.STACK,
                            Map.of("--git", "https://git.test/shop", "--git-interval", "20s"),
                            List.of(),
                            true,
                            true),
                    new FakeSession());
        }
        shop.swarm.advance(Duration.ofSeconds(20));
        assertThat(pushed).as("the commit that is not deployed").isEmpty();
        settle();
        String expected = deployResult
                .map(result -> switch (result) {
                    case SUCCEEDED, SUPERSEDED -> "synced";
                    case IN_PROGRESS -> "deploying";
                    case FAILED -> model.result == result ? "failed" : "rolled back";
                })
                .orElse("failed");
        assertThat(listed("Sync")).as("the status in stack ls").isEqualTo(expected);
        assertThat(listed("Commit").equals(repository.commit))
                .as("whether stack ls shows the commit")
                .isEqualTo(expected.equals("synced"));
    }

    private void deployCommit(String storedUser) {
        user = storedUser;
        boolean refused = deploy(pushed.orElseThrow(), random.nextBoolean(), random.nextBoolean(), repository.commit)
                .isEmpty();
        pushed = Optional.empty();
        if (refused) {
            throw SkepException.state("DEPLOY_FAILED", "the leader refused the deploy", "");
        }
    }

    private String listed(String field) throws InterruptedException {
        return source.list(new ListOptions()).columns().stream()
                .filter(column -> column.field().equals(field))
                .map(column -> String.valueOf(column.value().apply(ShopFiles.STACK)))
                .findFirst()
                .orElseThrow();
    }

    private void promote() {
        user = Shop.ADMIN;
        if (command(
                "stack promote",
                "",
                model.pending.isEmpty() || model.paused,
                () -> CommandRunner.run(new StackPromote(shop.git), new FakeSession(), "-d", ShopFiles.STACK))) {
            model.promote();
        }
    }

    private void addPassword(Key route) {
        if (command(
                "add password",
                route,
                false,
                () -> shop.updateWeb(
                        user, web -> ShopFiles.setRoutes(web, model.declared().with(route, "shop_team"))))) {
            model.change(route, "shop_team");
        }
    }

    private void updateContent(ContentMethods<?, ?, ?> methods, Key content, Key inTasks) {
        String value = "manual" + number;
        if (command(
                "update content",
                content + " " + value,
                false,
                () -> shop.updateContent(user, methods, ShopFiles.name(content), value))) {
            if (content == Key.SECRET) {
                model.rotateSecret();
            }
            model.serving = model.serving.with(content, value);
            model.change(inTasks, value);
        }
    }

    /** The leader may accept or refuse these commands, but the invariants must hold. */
    private void tryToDamage() throws InterruptedException {
        String secret = pick(MANUAL_SECRETS);
        switch (random.nextInt(3)) {
            case 0 -> {
                if (attempt(
                                "secret rm",
                                secret,
                                () -> shop.as(user).call(leader -> leader.removeSecret(LeaderStub.reference(secret))))
                        && secret.equals("shop_token")) {
                    // As in Docker, a new secret with the same name does not replace the removed secret.
                    model.previous = model.previous.filter(state -> !state.has(Key.TOKEN));
                }
                settle();
                createSecrets();
            }
            case 1 -> {
                if (attempt(
                        "damage passwords",
                        "",
                        () -> shop.updateContent(user, ContentMethods.SECRETS, "shop_users", "no colon"))) {
                    settle();
                    shop.updateContent(user, ContentMethods.SECRETS, "shop_users", "ann:password");
                }
            }
            default -> {
                user = Shop.LIMITED;
                attempt(
                        "replace script",
                        "",
                        () -> shop.updateContent(user, ContentMethods.CONFIGS, "shop_job", "script of ci"));
            }
        }
    }

    private void createSecrets() {
        MANUAL_SECRETS.stream()
                .filter(name -> shop.swarm.view().secrets().named(name).isEmpty())
                .forEach(name -> shop.as(Shop.ADMIN)
                        .call(leader -> leader.createSecret(ShopFiles.secret(name, "ann:password"))));
    }

    private void addOrRemoveService() {
        Key key = pick(List.of(Key.AGENT, Key.EXTRA));
        String name = ShopFiles.name(key);
        if (model.serving.has(key)) {
            if (command(
                    "service rm",
                    name,
                    false,
                    () -> shop.as(user).call(leader -> leader.removeService(LeaderStub.reference(name))))) {
                model.serving = model.serving.with(key, "");
            }
        } else if (key == Key.EXTRA
                && command(
                        "service create",
                        name,
                        false,
                        () -> shop.as(user)
                                .call(leader -> leader.createService(CreateServiceRequest.newBuilder()
                                        .setSpec(ShopFiles.service(name, "extra"))
                                        .build())))) {
            model.serving = model.serving.with(key, "extra");
        }
    }

    private void useBackup() throws InterruptedException {
        if (data.backups.isEmpty()) {
            return;
        }
        BackupSteps.Saved backup = pick(data.backups);
        if (random.nextInt(3) == 0) {
            boolean state = random.nextBoolean();
            log.add("the target loses the " + (state ? "state" : "snapshot") + " of backup " + backup.id());
            data.lose(backup, state);
        } else if (command(
                "stack restore",
                backup.id(),
                user.equals(Shop.LIMITED),
                () -> shop.restoreStack(user, ShopFiles.STACK, data.open(backup)))) {
            model.returnTo(backup.serving());
            if (data.isComplete(backup)) {
                shop.restoreStack(user, BackupSteps.STACK, data.open(backup));
                settle();
                data.checkData(backup);
            }
        }
    }

    private void changeRetention() throws InterruptedException {
        int keep = 1 + random.nextInt(4);
        switch (random.nextInt(4)) {
            case 0 ->
                command(
                        "volume backup --keep-last",
                        keep,
                        user.equals(Shop.LIMITED),
                        () -> data.setRetention(user, keep));
            case 1 -> attempt("roll back retention", "", () -> shop.rollBackStack(user, BackupSteps.STACK));
            default -> attempt("deploy retention", keep, () -> data.deploy(user, keep));
        }
        data.runSchedule();
    }

    private void disturb() throws InterruptedException {
        switch (random.nextInt(4)) {
            case 0 -> {
                log.add("leader change");
                shop.swarm.changeLeader();
                shop.startPlugins();
            }
            case 1 -> {
                log.add("node loss");
                shop.loseNodeOf(pick(shop.tasks(ShopFiles.WEB)));
            }
            case 2 -> {
                demoted = !demoted;
                log.add("ci becomes " + (demoted ? "a viewer" : "an operator"));
                shop.setLimitedRole(demoted ? UserRole.USER_ROLE_VIEWER : UserRole.USER_ROLE_OPERATOR);
            }
            default -> {
                if (model.pending.isPresent() && !model.paused) {
                    log.add("the canary exits");
                    shop.crash(invariants.canaries().get(0));
                    model.failUpdate();
                }
            }
        }
    }

    private boolean command(String name, Object arguments, boolean refused, Runnable call) {
        boolean succeeded = attempt(name, arguments, call);
        assertThat(succeeded)
                .as("whether the leader accepts %s", name)
                .isEqualTo(!refused && !isForbidden(user, model.serving));
        return succeeded;
    }

    private boolean attempt(String name, Object arguments, Runnable call) {
        log.add(user + ": " + name + " " + arguments);
        long index = shop.swarm.view().index();
        try {
            call.run();
            accepted.add(name);
            return true;
        } catch (SkepException e) {
            log.add("    refused: " + e.getMessage());
            assertThat(shop.swarm.view().index())
                    .as("the state after a refusal")
                    .isEqualTo(index);
            return false;
        }
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    @Override
    public void close() {
        shop.close();
    }
}
