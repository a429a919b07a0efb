package org.skep.pki.node;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that presents the current certificate. A TLS handshake requests the alias, the chain and the key in
 * separate calls. The alias identifies one version of the credential, so a concurrent renewal cannot pair the old chain
 * with the new key.
 */
final class LiveKeyManager extends X509ExtendedKeyManager {

    private final Supplier<String> currentAlias;
    private final Function<String, NodeCredential> byAlias;

    /** @param byAlias returns null for a credential that is no longer kept */
    LiveKeyManager(Supplier<String> currentAlias, Function<String, NodeCredential> byAlias) {
        this.currentAlias = currentAlias;
        this.byAlias = byAlias;
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return currentAlias.get();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return currentAlias.get();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    /** Returns the alias only if the key has the requested type. A TLS server queries each key type in turn. */
    private String aliasFor(String keyType) {
        String alias = currentAlias.get();
        NodeCredential credential = byAlias.apply(alias);
        return credential != null && keyType.startsWith(credential.key().getAlgorithm()) ? alias : null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {currentAlias.get()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {currentAlias.get()};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        NodeCredential credential = byAlias.apply(alias);
        return credential == null ? null : credential.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        NodeCredential credential = byAlias.apply(alias);
        return credential == null ? null : credential.key();
    }
}
