package org.skep.ingress.release;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.skep.ingress.traffic.RevisionTrafficQuery.Period;

/**
 * The errors of an update's new tasks, and the share of errors that the old tasks had at the same times.
 *
 * @param oldRequests the number of requests that the old tasks' share rests on
 */
record ErrorComparison(long newRequests, long newErrors, long oldRequests, double oldShare) {
    static final long MIN_ERRORS = 5;
    /** Equal revisions reach this log-likelihood ratio about once in 250,000 comparisons. */
    private static final double MIN_EVIDENCE = 10;
    /** How many requests from before the update count, for an update whose revisions hardly overlap. */
    private static final long MAX_EARLIER_REQUESTS = 50;

    /**
     * Compares each period of the new tasks with the latest period of the old tasks. Comparing the totals would blame
     * the new tasks for an outage that begins during the update, because their share of the requests grows.
     */
    static ErrorComparison of(Collection<Period> ofAllNodes) {
        Map<Long, Period> oldestFirst = new TreeMap<>(Comparator.reverseOrder());
        ofAllNodes.forEach(period -> oldestFirst.merge(period.age(), period, Period::plus));
        Period total = new Period(0, 0, 0, 0, 0);
        long overlapping = 0;
        double latestShare = 0;
        double expectedErrors = 0;
        for (Period period : oldestFirst.values()) {
            total = total.plus(period);
            overlapping += total.newRequests() > 0 ? period.oldRequests() : 0;
            latestShare =
                    period.oldRequests() > 0 ? share((double) period.oldErrors(), period.oldRequests()) : latestShare;
            expectedErrors += period.newRequests() * latestShare;
        }
        return new ErrorComparison(
                total.newRequests(),
                total.newErrors(),
                Math.max(overlapping, Math.min(total.oldRequests(), MAX_EARLIER_REQUESTS)),
                Math.max(
                        share(expectedErrors, total.newRequests()),
                        share((double) total.oldErrors(), total.oldRequests())));
    }

    private double newShare() {
        return share((double) newErrors, newRequests);
    }

    private static double share(double part, long whole) {
        return whole == 0 ? 0 : part / whole;
    }

    /** Whether the new tasks' share is higher by more than the margin, and by more than chance (a G-test). */
    boolean exceeds(double marginPercent) {
        double newShare = newShare();
        double pooled = share(newErrors + oldShare * oldRequests, newRequests + oldRequests);
        return newErrors >= MIN_ERRORS
                && 100 * (newShare - oldShare) > marginPercent
                && newRequests * divergence(newShare, pooled) + oldRequests * divergence(oldShare, pooled)
                        > MIN_EVIDENCE;
    }

    /** The Kullback-Leibler divergence of two error shares. */
    private static double divergence(double p, double q) {
        return (p == 0 ? 0 : p * Math.log(p / q)) + (p == 1 ? 0 : (1 - p) * Math.log((1 - p) / (1 - q)));
    }

    /** Adds requests of the new tasks whose result is not known yet. */
    ErrorComparison withOpen(long requests) {
        return new ErrorComparison(newRequests + requests, newErrors, oldRequests, oldShare);
    }

    /** @param verb what the tasks did with the requests, such as {@code failed} */
    String describe(String verb) {
        return String.format(
                Locale.ROOT,
                "the new tasks %s %.1f%% of %d requests, and the old tasks %.1f%% of %d",
                verb,
                100 * newShare(),
                newRequests,
                100 * oldShare,
                oldRequests);
    }
}
