/** Prometheus metrics. */
package org.skep.metrics;
