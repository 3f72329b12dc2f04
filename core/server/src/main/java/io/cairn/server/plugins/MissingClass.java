// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Tells the operator which class a plugin lacks, and how to provide it. */
final class MissingClass {
  /**
   * The JDK modules that a distribution may lack, each followed by the roots of its packages. A
   * runtime knows nothing about the modules that were left out of it.
   */
  private static final String MODULES =
      """
      java.compiler javax.annotation.processing javax.lang.model javax.tools
      java.datatransfer java.awt.datatransfer
      java.desktop java.applet java.awt java.beans javax.accessibility javax.imageio
      java.desktop javax.print javax.sound javax.swing
      java.instrument java.lang.instrument
      java.management.rmi javax.management.remote.rmi
      java.prefs java.util.prefs
      java.rmi java.rmi javax.rmi.ssl
      java.scripting javax.script
      java.sql.rowset javax.sql.rowset
      jdk.accessibility com.sun.java.accessibility
      jdk.attach com.sun.tools.attach
      jdk.compiler com.sun.source com.sun.tools.javac
      jdk.dynalink jdk.dynalink
      jdk.httpserver com.sun.net.httpserver
      jdk.jartool jdk.security.jarsigner
      jdk.javadoc jdk.javadoc
      jdk.jconsole com.sun.tools.jconsole
      jdk.jdi com.sun.jdi
      jdk.jfr jdk.jfr
      jdk.jshell jdk.jshell
      jdk.jsobject netscape.javascript
      jdk.management.jfr jdk.management.jfr
      jdk.nio.mapmode jdk.nio.mapmode
      jdk.sctp com.sun.nio.sctp
      jdk.security.auth com.sun.security.auth
      jdk.unsupported.desktop jdk.swing.interop
      jdk.xml.dom org.w3c.dom.css org.w3c.dom.html org.w3c.dom.stylesheets org.w3c.dom.xpath
      """;

  private MissingClass() {}

  /** Returns an error with a remedy in its message, or {@code error} if it names no class. */
  static NoClassDefFoundError explain(NoClassDefFoundError error, String subject) {
    Optional<String> text = describe(error);
    if (text.isEmpty()) {
      return error;
    }
    var explained = new NoClassDefFoundError(subject + " " + text.get());
    explained.initCause(error);
    return explained;
  }

  /** Describes a missing class in a sentence without its subject. */
  static Optional<String> describe(Throwable failure) {
    String name = Objects.requireNonNullElse(failure.getMessage(), "").replace('/', '.');
    if (!(failure instanceof NoClassDefFoundError || failure instanceof ClassNotFoundException)
        || !name.matches("\\S+")) {
      return Optional.empty();
    }
    return Optional.of("needs the class " + name + remedy(name));
  }

  /** Returns the optional JDK module that contains a class. */
  static Optional<String> findModule(String className) {
    return MODULES
        .lines()
        .map(line -> List.of(line.split(" ")))
        .filter(words -> words.stream().skip(1).anyMatch(root -> className.startsWith(root + ".")))
        .map(List::getFirst)
        .findFirst();
  }

  private static String remedy(String className) {
    if (PluginLoader.isProvided(className)) {
      return ", which this version of Cairn lacks; use a build of the plugin for this version";
    }
    return findModule(className)
        .filter(module -> ModuleLayer.boot().findModule(module).isEmpty())
        .map(module ->
            (" of the JDK module %s, which this Java runtime lacks; set CAIRN_JAVA_HOME to a"
                    + " JDK 25, or build a distribution with that module in <modules>")
                .formatted(module))
        .orElse("; install the library that contains it alongside the plugin's jar");
  }
}
