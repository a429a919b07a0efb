package org.skep.simulation.release;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.skep.api.command.Session;
import org.skep.api.stack.StackDeployer;
import org.skep.api.stack.StackUser;
import org.skep.git.remote.Remote;
import org.skep.git.remote.Repositories;

/** A Git server whose commits are passed to a function, in place of the shell's {@code stack deploy}. */
final class SimulatedRepository implements Repositories, Repositories.Head, StackDeployer {
    String commit = "";
    String user = Shop.ADMIN;

    private final Consumer<String> deployAs;

    SimulatedRepository(Consumer<String> deployAs) {
        this.deployAs = deployAs;
    }

    @Override
    public Repositories.Head connect(Remote remote) {
        return this;
    }

    @Override
    public String commit() {
        return commit;
    }

    @Override
    public Repositories.Snapshot download() {
        return new Repositories.Snapshot(commit, InputStream::nullInputStream);
    }

    @Override
    public StackUser userOf(Session session) {
        return new StackUser(user, "");
    }

    @Override
    public Optional<StackUser> lesserUser(Session session, StackUser owner) {
        return Optional.empty();
    }

    @Override
    public void authorize(StackUser stored, String stack, List<String> secrets) {}

    @Override
    public void deploy(
            StackUser stored, String stack, List<String> flags, InputStream archive, Consumer<String> output) {
        deployAs.accept(stored.name());
    }

    @Override
    public Map<String, String> drift(String stack, long revision) {
        return Map.of();
    }

    @Override
    public void close() {}

    @Override
    public boolean imageExists(StackUser user, String image) {
        return true;
    }
}
