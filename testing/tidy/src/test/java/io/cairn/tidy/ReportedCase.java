// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** One execution of a test, as the XML reports of Surefire and Failsafe record it. */
record ReportedCase(String type, String name, double seconds, Outcome outcome, String message) {
  private static final int SUMMARY_CHARS_MAX = 500;

  enum Outcome {
    PASSED,
    FAILED,
    SKIPPED
  }

  /** Reads the reports in a directory and its subdirectories. */
  static List<ReportedCase> readAll(Path directory) throws IOException {
    List<ReportedCase> cases = new ArrayList<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(ReportedCase::isReport).sorted().toList()) {
        NodeList elements = elementsOf(file);
        for (int i = 0; i < elements.getLength(); i++) {
          cases.add(of((Element) elements.item(i)));
        }
      }
    }
    return cases;
  }

  String topLevelClass() {
    return type.replaceFirst("\\$.*", "");
  }

  /** Returns the class and the method without the arguments, which may differ between runs. */
  String method() {
    return type + "#" + name.replaceFirst("(?s)\\W.*", "");
  }

  String summary() {
    String line = (type + "#" + name + ": " + message).replaceAll("\\s+", " ");
    return line.substring(0, Math.min(line.length(), SUMMARY_CHARS_MAX));
  }

  private static boolean isReport(Path file) {
    return String.valueOf(file.getFileName()).matches("TEST-.*\\.xml");
  }

  private static NodeList elementsOf(Path report) throws IOException {
    try {
      DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultInstance();
      // Every escaped character of a long failure message counts against these limits.
      parsers.setAttribute("jdk.xml.maxGeneralEntitySizeLimit", "0");
      parsers.setAttribute("jdk.xml.totalEntitySizeLimit", "0");
      return parsers.newDocumentBuilder().parse(report.toFile()).getElementsByTagName("testcase");
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot parse '" + report + "'", e);
    }
  }

  private static ReportedCase of(Element test) {
    Outcome outcome = Outcome.PASSED;
    String message = "";
    for (String tag : List.of("skipped", "failure", "error")) {
      if (test.getElementsByTagName(tag).item(0) instanceof Element detail) {
        outcome = tag.equals("skipped") ? Outcome.SKIPPED : Outcome.FAILED;
        message =
            detail.hasAttribute("message")
                ? detail.getAttribute("message")
                : detail.getTextContent();
      }
    }
    double seconds = test.hasAttribute("time") ? Double.parseDouble(test.getAttribute("time")) : 0;
    String type = test.getAttribute("classname");
    if (type.contains("$")) {
      // An inherited nested class has the name of the kit that declares it, not of the test class.
      String suite = test.getOwnerDocument().getDocumentElement().getAttribute("name");
      type = suite + type.substring(type.indexOf('$'));
    }
    return new ReportedCase(type, test.getAttribute("name"), seconds, outcome, message);
  }
}
