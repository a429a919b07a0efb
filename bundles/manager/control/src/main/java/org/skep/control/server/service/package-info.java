/** Creates, updates, explains and watches services and their tasks. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.control.server.service;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
