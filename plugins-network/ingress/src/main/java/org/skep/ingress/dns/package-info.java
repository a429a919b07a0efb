/** Publishes and removes the TXT records of DNS-01 challenges. */
package org.skep.ingress.dns;
