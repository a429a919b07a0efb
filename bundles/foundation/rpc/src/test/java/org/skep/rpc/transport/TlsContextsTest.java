package org.skep.rpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.node.NodeIdentity;
import org.skep.api.testing.TestAuthority;
import org.skep.api.testing.TestCredentials;
import org.skep.protocol.life.LifeGrpc;
import org.skep.protocol.life.SignRequest;
import org.skep.protocol.life.SignResponse;

@Timeout(60)
class TlsContextsTest {

    private final TestAuthority authority = new TestAuthority();

    @Test
    void boringSslVerifiesEveryConnectionOfAClient() throws Exception {
        OpenSsl.ensureAvailability();
        TestCredentials node = new TestCredentials(authority.root(), authority.issue("m1", true, "cluster"));
        AtomicInteger verified = new AtomicInteger();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .sslContext(
                        TlsContexts.server(node.keyManager(), node.trustManager(peer -> verified.incrementAndGet())))
                .addService(new LifeGrpc.LifeImplBase() {
                    @Override
                    public void sign(SignRequest request, StreamObserver<SignResponse> responses) {
                        responses.onNext(SignResponse.getDefaultInstance());
                        responses.onCompleted();
                    }
                })
                .build()
                .start();
        SslContext client = TlsContexts.client(node.keyManager(), node.trustManager(peer -> {}));
        try {
            for (int i = 0; i < 3; i++) {
                ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                        .sslContext(client)
                        .overrideAuthority(NodeIdentity.MANAGER_UNIT)
                        .proxyDetector(address -> null)
                        .build();
                try {
                    LifeGrpc.newBlockingStub(channel).sign(SignRequest.getDefaultInstance());
                } finally {
                    channel.shutdownNow();
                }
            }
        } finally {
            server.shutdownNow();
        }

        assertThat(verified).hasValue(3);
    }
}
