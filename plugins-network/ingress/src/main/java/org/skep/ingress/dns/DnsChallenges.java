package org.skep.ingress.dns;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.skep.api.network.DnsProvider;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmView;
import org.skep.ingress.route.DnsSettings;

/** Performs the steps of DNS-01 challenges with the selected provider. No step waits for name servers. */
@Component(service = DnsChallenges.class)
public final class DnsChallenges {

    private static final int DNS_PORT = 53;

    private final List<DnsProvider> providers = new CopyOnWriteArrayList<>();
    private final int nameServerPort;

    public DnsChallenges() {
        this(DNS_PORT);
    }

    public DnsChallenges(int nameServerPort) {
        this.nameServerPort = nameServerPort;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void bindProvider(DnsProvider provider) {
        providers.add(provider);
    }

    void unbindProvider(DnsProvider provider) {
        providers.remove(provider);
    }

    /** Returns why no challenge can start. */
    public Optional<String> obstacle(SwarmView view) {
        try {
            provider(DnsSettings.of(view).provider());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    private DnsProvider provider(String name) throws IOException {
        String names = providers.stream().map(DnsProvider::name).sorted().collect(Collectors.joining(", "));
        String problem =
                name.isEmpty() ? "the certificate requires a DNS provider" : "there is no DNS provider " + name;
        return providers.stream()
                .filter(provider -> provider.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        problem + "; use \"plugin set ingress dns-provider=NAME\" with one of " + names));
    }

    /** Performs the next step, and returns whether the CA can validate the challenge. */
    public boolean publish(Swarm swarm, String host, String orderUrl, String value)
            throws IOException, InterruptedException {
        SwarmView view = swarm.localView();
        DnsSettings settings = DnsSettings.of(view);
        DnsLookup lookup = new DnsLookup(settings.resolvers(), nameServerPort);
        Optional<PendingRecord> added = view.get(PendingRecord.TYPE, PendingRecord.nameOf(orderUrl, value))
                .filter(stored -> stored.addedAt().isPresent());
        if (added.isEmpty()) {
            // Look up the zone for each attempt, because an admin may have corrected the settings.
            DnsProvider.TxtRecord record =
                    lookup.locate("_acme-challenge." + host.replaceFirst("^\\*\\.", ""), settings.zone(), value);
            PendingRecord pending =
                    new PendingRecord(host, orderUrl, settings.provider(), record, swarm.now(), Optional.empty());
            pending.store(swarm);
            call(pending, "add", provider -> provider.add(record, settings.optionMap()));
            pending.withAddedAt(Optional.of(swarm.now())).store(swarm);
            return false;
        }
        Duration age = Duration.between(added.get().addedAt().orElseThrow(), swarm.now());
        if (settings.fixedWait().isPresent()) {
            return age.compareTo(settings.fixedWait().get()) >= 0;
        }
        Optional<String> missing = lookup.findMissing(added.get().record());
        if (missing.isPresent() && age.compareTo(DnsSettings.MAX_WAIT) > 0) {
            added.get().withAddedAt(Optional.empty()).store(swarm);
            throw new IOException("the TXT record " + added.get().record().name() + " did not appear: " + missing.get()
                    + "; with split DNS, set dns-resolvers or dns-wait");
        }
        return missing.isEmpty();
    }

    void remove(PendingRecord pending, SwarmView view) throws IOException, InterruptedException {
        call(
                pending,
                "remove",
                provider ->
                        provider.remove(pending.record(), DnsSettings.of(view).optionMap()));
    }

    @FunctionalInterface
    private interface ProviderCall {
        void run(DnsProvider provider) throws IOException, InterruptedException;
    }

    private void call(PendingRecord pending, String verb, ProviderCall call) throws IOException, InterruptedException {
        DnsProvider provider = provider(pending.provider());
        try {
            call.run(provider);
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    pending.provider() + " cannot " + verb + " the TXT record "
                            + pending.record().name() + ": " + e.getMessage(),
                    e);
        }
    }
}
