/** Validates specifications without reading the cluster state. */
package org.skep.control.server.validation;
