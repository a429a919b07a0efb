package org.skep.rpc.client;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleState;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection to a manager when nothing is received within the read timeout. A healthy but idle manager may
 * also send nothing for that long, so this handler first sends a keepalive call as a probe.
 */
final class KeepAliveHandler extends IdleStateHandler {

    private final Runnable probe;
    private boolean probeSent;

    /**
     * @param readTimeout the idle time after which the connection is closed; the probe is sent after half of this time
     * @param probe makes a call that any manager responds to immediately
     */
    KeepAliveHandler(Duration readTimeout, Runnable probe) {
        super(readTimeout.toMillis() / 2, 0, 0, TimeUnit.MILLISECONDS);
        this.probe = probe;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        probeSent = false;
        super.channelRead(context, message);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (event.state() != IdleState.READER_IDLE) {
            return;
        }
        if (probeSent) {
            context.close();
        } else {
            probeSent = true;
            probe.run();
        }
    }
}
