package org.skep.rpc.server;

import org.junit.jupiter.api.Tag;

/** Repeats the tests as on a host that cannot load BoringSSL. The POM disables that library for this class. */
@Tag("slow")
class JdkTlsServerTest extends RpcServerTest {}
