/** The built-in DNS providers. */
package org.skep.ingress.dns.provider;
