/** This node's keys and certificates, join tokens, unlock keys and root CA rotation. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.pki;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
