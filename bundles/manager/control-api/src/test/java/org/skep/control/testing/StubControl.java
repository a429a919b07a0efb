package org.skep.control.testing;

import org.skep.api.command.StackScope;
import org.skep.control.Backups;
import org.skep.control.Contents;
import org.skep.control.Control;
import org.skep.control.Events;
import org.skep.control.HostAccessGuard;
import org.skep.control.Images;
import org.skep.control.LeaderStub;
import org.skep.control.LocalTasks;
import org.skep.control.Logs;
import org.skep.control.Nodes;
import org.skep.control.Registries;
import org.skep.control.ServiceChanges;
import org.skep.control.SwarmPlugins;
import org.skep.control.TaskAccess;
import org.skep.control.Tasks;
import org.skep.control.Upgrades;
import org.skep.control.access.Principal;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ControlGrpc;

/** A {@code Control} with a {@link FakeLeader}. A test overrides the other parts that it needs. */
public class StubControl implements Control {

    public final FakeLeader leader;

    public StubControl(FakeLeader leader) {
        this.leader = leader;
    }

    @Override
    public LeaderStub leader() {
        return new LeaderStub(ControlGrpc.newBlockingV2Stub(leader));
    }

    @Override
    public void requireManager() {}

    @Override
    public Tasks tasks() {
        return new Tasks(leader());
    }

    /** The reference "self" is the first node. */
    @Override
    public Nodes nodes() {
        return new Nodes(leader(), () -> nodes().list().get(0).getId());
    }

    @Override
    public ServiceChanges changes() {
        throw new AssertionError("changes was not expected");
    }

    @Override
    public LocalTasks localTasks() {
        throw new AssertionError("localTasks was not expected");
    }

    @Override
    public Contents<Config, ConfigSpec> configs() {
        throw new AssertionError("configs was not expected");
    }

    @Override
    public Contents<Secret, SecretSpec> secrets() {
        throw new AssertionError("secrets was not expected");
    }

    @Override
    public SwarmPlugins plugins() {
        throw new AssertionError("plugins was not expected");
    }

    @Override
    public Upgrades upgrades() {
        throw new AssertionError("upgrades was not expected");
    }

    @Override
    public Registries registries() {
        throw new AssertionError("registries was not expected");
    }

    @Override
    public Images images() {
        throw new AssertionError("images was not expected");
    }

    @Override
    public Logs logs() {
        throw new AssertionError("logs was not expected");
    }

    @Override
    public TaskAccess taskAccess() {
        throw new AssertionError("taskAccess was not expected");
    }

    @Override
    public Events events() {
        throw new AssertionError("events was not expected");
    }

    @Override
    public Backups backups() {
        throw new AssertionError("backups was not expected");
    }

    @Override
    public HostAccessGuard hostAccess() {
        throw new AssertionError("hostAccess was not expected");
    }

    @Override
    public Copy copy() {
        throw new AssertionError("copy was not expected");
    }

    @Override
    public StackScope scopeOf(String user) {
        return StackScope.ALL;
    }

    @Override
    public StackScope scope() {
        return Principal.current().map(caller -> scopeOf(caller.user())).orElse(StackScope.ALL);
    }

    @Override
    public Control withDefault(Principal principal) {
        return this;
    }
}
