package org.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.backup.file.BackupFile;
import org.skep.backup.file.Passphrase;
import org.skep.control.SwarmLifecycle;
import org.skep.node.state.KeptStateFiles;
import org.skep.pki.RootRotation;
import org.skep.pki.RootSignatures;
import org.skep.pki.UnlockKey;
import org.skep.protocol.Cluster;
import org.skep.protocol.Meta;
import org.skep.protocol.Peer;
import org.skep.protocol.RootCA;
import org.skep.protocol.Times;
import org.skep.protocol.generation.GenerationsGrpc;
import org.skep.protocol.generation.SignedGeneration;
import org.skep.protocol.generation.SupersedeResponse;
import org.skep.protocol.store.ObjectChange;
import org.skep.protocol.store.SnapshotHeader;
import org.skep.rpc.UnaryResponse;
import org.skep.store.StateMachine;
import org.skep.store.generation.Generation;

/** A manager steps down for a later generation, and keeps its state. */
class NodeStepDownTest extends LocalNodeFixture {

    private static final Generation OWN = Generation.parse("origin").force(Instant.ofEpochSecond(1), "own");
    private static final Generation LATER = OWN.force(Instant.ofEpochSecond(2), "later");

    private final RootCA root = RootRotation.found(Instant.now());
    private volatile Cluster logged =
            Cluster.newBuilder().setId(FakeKeys.CLUSTER).setRootCa(root).build();

    @BeforeEach
    void becomeManager() throws Exception {
        join("manager");
        components.store.write(tx -> tx.create(logged));
        components.consensus.generation(Optional.of(OWN));
        node.storedLog = this::replay;
    }

    private void replay(StateMachine target) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SnapshotHeader.newBuilder().setObjects(1).build().writeDelimitedTo(snapshot);
        ObjectChange.newBuilder().setCluster(logged).build().writeDelimitedTo(snapshot);
        target.readSnapshot(new ByteArrayInputStream(snapshot.toByteArray()));
    }

    private Optional<Path> keptFile() throws IOException {
        return new KeptStateFiles(directory).newest();
    }

    private Path awaitSteppedDown() throws IOException {
        eventually("the log is deleted", () -> Files.notExists(directory.resolve("raft")));
        return keptFile().orElseThrow();
    }

    private void assertHasState(Path file, String passphrase) throws IOException {
        assertThat(BackupFile.open("kept", Files.readAllBytes(file), Passphrase.of(passphrase))
                        .cluster())
                .isEqualTo(logged);
    }

    private void awaitWorker() {
        eventually("the node is a worker", () -> !node.status().manager());
    }

    private void passOn(RootCA signer) {
        SignedGeneration unsigned = FakeGenerations.unsigned(LATER);
        byte[] signature = RootSignatures.sign(signer, unsigned.getStatus().toByteArray());
        var service =
                (GenerationsGrpc.AsyncService) context.getService(context.getServiceReference(BindableService.class));
        UnaryResponse.<SupersedeResponse>of(response -> service.supersede(
                        unsigned.toBuilder()
                                .setSignature(ByteString.copyFrom(signature))
                                .build(),
                        response))
                .join();
    }

    @Test
    void stepsDownOnlyForReportThatRootHasSigned() throws Exception {
        assertThatThrownBy(() -> passOn(RootRotation.found(Instant.now())))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("no manager of this swarm has signed");

        passOn(root);

        Path file = awaitSteppedDown();
        assertHasState(file, Files.readString(KeptStateFiles.passphraseFile(file)));
    }

    @Test
    void copyOfARunningManagerIsNotForced() {
        node.connections = new FakeGenerations(
                OWN,
                Status.OK,
                Peer.newBuilder()
                        .setNodeId(FakeKeys.JOINED)
                        .setAddr("10.0.0.9:2377")
                        .build(),
                Peer.newBuilder().setNodeId("other").setAddr("10.0.0.8:2377").build());

        assertThatThrownBy(() -> node.forceNewCluster(SwarmLifecycle.Addresses.CHOSEN, false))
                .hasMessageContaining("a copy of the running manager at 10.0.0.9:2377");
        assertThat(components.starts).hasSize(1);
    }

    @Test
    void fileNameHasTheTimeOfTheLastChange() throws Exception {
        Instant changed = Instant.parse("2026-01-02T03:04:05.678Z");
        logged = logged.toBuilder()
                .setMeta(Meta.newBuilder().setUpdatedAt(Times.timestamp(changed)))
                .build();

        passOn(root);

        assertThat(awaitSteppedDown()).hasFileName("superseded-20260102T030405.678Z.backup");
    }

    @Test
    void unlockKeyProtectsStateOfLockedSwarm() throws Exception {
        UnlockKey key = UnlockKey.random();
        logged = logged.toBuilder()
                .addAllUnlockKeys(UnlockKey.replaced(List.of(), Optional.of(key)))
                .setSpec(logged.getSpec().toBuilder()
                        .setEncryptionConfig(logged.getSpec().getEncryptionConfig().toBuilder()
                                .setAutoLockManagers(true)))
                .build();

        passOn(root);

        Path file = awaitSteppedDown();
        assertHasState(file, key.text());
        assertThat(KeptStateFiles.passphraseFile(file)).doesNotExist();
    }

    @Test
    void managerStaysStoppedAndKeepsLogUntilCopyIsWritten() throws Exception {
        CountDownLatch failed = new CountDownLatch(1);
        node.storedLog = target -> {
            failed.countDown();
            throw new IOException("No space left on device");
        };
        passOn(root);
        eventually("an attempt has failed", () -> failed.getCount() == 0);
        node.close();
        components.events.clear();

        startNode();
        await("+skep.worker");
        assertThat(components.events).doesNotContain("+skep.manager");
        assertThat(directory.resolve("raft/log")).exists();

        node.storedLog = this::replay;
        Path file = awaitSteppedDown();
        assertHasState(file, Files.readString(KeptStateFiles.passphraseFile(file)));
    }

    @Test
    void oldSideCannotMakeNodeManagerAgainButNewSideCan() throws Exception {
        passOn(root);
        Path file = awaitSteppedDown();

        sendSessionUpdate(2, true, false, "");
        eventually("the promotion is refused", () -> node.status().error().contains("its swarm was replaced"));
        assertThat(components.events).doesNotContain("+skep.manager");

        sendSessionUpdate(3, false, false, "");
        awaitWorker();
        sendSessionUpdate(4, true, false, "");
        await("+skep.manager");
        assertThat(keptFile()).contains(file);
    }

    @Test
    void demotionByRestoredSwarmKeepsState() throws Exception {
        node.connections = new FakeGenerations(Generation.parse("restored"), Status.OK);

        sendSessionUpdate(false);

        awaitWorker();
        assertThat(keptFile()).isPresent();
    }

    @Test
    void ordinaryDemotionKeepsNoFile() throws Exception {
        node.connections = new FakeGenerations(OWN, Status.OK);

        sendSessionUpdate(false);

        awaitWorker();
        assertThat(keptFile()).isEmpty();
    }

    @Test
    void demotionWaitsForResponseWhichMayComeFromEarlierVersion() throws Exception {
        node.connections = new FakeGenerations(OWN, Status.UNAVAILABLE);
        sendSessionUpdate(false);
        eventually("the demotion waits", () -> node.status().error().contains("no other manager responds"));
        assertThat(directory.resolve("raft/log")).exists();

        node.connections = new FakeGenerations(OWN, Status.UNIMPLEMENTED);

        awaitWorker();
        assertThat(keptFile()).isEmpty();
    }

    @Test
    void oldSideCannotDemoteForcedManager() {
        node.connections = new FakeGenerations(Generation.parse("origin"), Status.OK);

        sendSessionUpdate(false);

        eventually("the demotion is refused", () -> node.status().error().contains("has replaced"));
        assertThat(node.status().state()).isEqualTo(SwarmLifecycle.State.ACTIVE);
        assertThat(directory.resolve("raft/log")).exists();
    }
}
