package org.skep.raft.core;

import java.util.concurrent.TimeUnit;

/** Runs simulated histories for a given time: {@code Simulate MINUTES [FIRST-SEED]}. */
final class Simulate {

    private Simulate() {}

    public static void main(String[] args) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.parseLong(args[0]));
        long first = args.length > 1 ? Long.parseLong(args[1]) : System.currentTimeMillis();
        long seed = first;
        for (; System.nanoTime() - end < 0; seed++) {
            try {
                new Simulation(seed, null).run();
            } catch (AssertionError | RuntimeException e) {
                System.out.println(SimulationTest.describe(seed, e));
                System.out.printf("%d histories before it%n", seed - first);
                System.exit(1);
            }
        }
        System.out.printf("%d histories, from seed %d on%n", seed - first, first);
    }
}
