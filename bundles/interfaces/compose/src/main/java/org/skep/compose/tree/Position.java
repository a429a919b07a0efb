package org.skep.compose.tree;

/** A position in a file. Line and column count from 1, and are 0 for the file as a whole. */
public record Position(Origin origin, int line, int column) {}
