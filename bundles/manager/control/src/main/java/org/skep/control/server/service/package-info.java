/** Creates, updates, explains and watches services and their tasks. */
package org.skep.control.server.service;
