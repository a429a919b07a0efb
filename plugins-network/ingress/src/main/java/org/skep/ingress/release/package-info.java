/** Splits the requests between the revisions of an update, and compares their errors. */
package org.skep.ingress.release;
