package org.skep.control.server.volume;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the leader's background work for the data of volumes. Work that waits for nodes has its own thread. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class VolumeController {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeController.class);
    private static final int MAX_CONCURRENT_MOVES = 4;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Store store;
    private final NodeRequestBroker broker;
    private final Loop loop;
    private final Loop searchLoop;
    private final Loop surveyLoop;
    private final ExecutorService moves = Executors.newFixedThreadPool(MAX_CONCURRENT_MOVES, work -> {
        Thread thread = new Thread(work, "skep-volume-move");
        thread.setDaemon(true);
        return thread;
    });
    private final List<StoreLoop> storeLoops = new ArrayList<>();

    @Activate
    public VolumeController(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
        this.loop = loops.open("skep-volumes");
        this.searchLoop = loops.open("skep-volume-search");
        this.surveyLoop = loops.open("skep-volume-survey");
    }

    @Activate
    public void start() {
        storeLoops.add(new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME), new VolumeLockExpiry(store)));
        storeLoops.add(
                new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME), new VolumeMover(store, broker, loop, moves)));
        storeLoops.add(
                new StoreLoop(searchLoop, store, EnumSet.of(Kind.VOLUME, Kind.NODE), new VolumeSearch(store, broker)));
        surveyLater(new VolumeSurvey(store, broker, surveyLoop::now));
    }

    private void surveyLater(VolumeSurvey survey) {
        surveyLoop.after(VolumeSurvey.INTERVAL, () -> {
            try {
                survey.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                LOG.error("cannot check the data of volumes", e);
            }
            surveyLater(survey);
        });
    }

    @Deactivate
    public void close() throws InterruptedException {
        storeLoops.forEach(StoreLoop::close);
        loop.close();
        moves.shutdownNow();
        searchLoop.close();
        surveyLoop.close();
        moves.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
