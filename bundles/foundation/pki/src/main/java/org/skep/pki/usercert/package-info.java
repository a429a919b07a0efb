/** The CA for users of the Docker API. It is independent of the CA for nodes. */
package org.skep.pki.usercert;
