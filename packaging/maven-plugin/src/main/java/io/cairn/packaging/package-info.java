// SPDX-License-Identifier: Apache-2.0
/**
 * The Maven plugin that packages a distribution from the dependencies of a project.
 *
 * <p>Start with {@link io.cairn.packaging.Assembly}, which lists the steps. Only {@link
 * io.cairn.packaging.PackageMojo} depends on Maven. The code runs in Maven's JVM, which may be Java
 * 17, so it never loads a class of the server.
 */
@org.jspecify.annotations.NullMarked
package io.cairn.packaging;
