package org.skep.plugin.host;

import org.junit.jupiter.api.Test;
import org.skep.control.Control;
import org.skep.control.client.AuthorizationTestBase;
import org.skep.control.server.LocalControlFixture;
import org.skep.control.server.service.PlacementStrategyRegistry;
import org.skep.protocol.extension.PluginTransaction;
import org.skep.protocol.extension.PluginWrite;

/** Tests the leader's authorization of the transactions that plug-ins make for a user. */
class PluginAuthorizationTest extends AuthorizationTestBase {

    @Test
    void restrictedOperatorCannotStartRunOfPrivilegedJob() throws InterruptedException {
        LocalControlFixture leader = managers.get("a").local;
        leader.methods()
                .bindProvider(new ExtensionOperations(
                        leader.store(), new ExtensionRegistry(), new PlacementStrategyRegistry(), leader.drivers()));

        assertProtectsPrivilegedJob(true, PluginAuthorizationTest::startRun);
    }

    private static void startRun(Control control) {
        PluginWrite.StartRun.Builder start = PluginWrite.StartRun.newBuilder()
                .setServiceId(control.services().get("web").getId());
        control.leader()
                .call(leader -> leader.commitPluginTransaction(PluginTransaction.newBuilder()
                        .setOwner("org.example")
                        .addWrites(PluginWrite.newBuilder().setStartRun(start))
                        .build()));
    }
}
