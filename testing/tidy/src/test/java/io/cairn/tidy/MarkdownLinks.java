// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.node.Code;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;

/**
 * Checks the links from Markdown files to other files in the source tree. External links are not
 * checked, because the project does not control their targets.
 */
final class MarkdownLinks {
  private static final Parser PARSER = Parser.builder().build();
  private static final Pattern ANCHOR = Pattern.compile("<a\\s+(?:id|name)=\"([^\"]+)\"");
  private static final Pattern SCHEME = Pattern.compile("^[a-zA-Z][a-zA-Z0-9+.-]*:");

  private final SourceTree tree;

  MarkdownLinks(SourceTree tree) {
    this.tree = tree;
  }

  /** Returns one line for each broken link. */
  List<String> complaints() {
    List<String> complaints = new ArrayList<>();
    for (Path file : tree.filesEndingIn(".md")) {
      for (String link : linksOf(file)) {
        if (!SCHEME.matcher(link).find() && !resolves(file, link)) {
          complaints.add(tree.name(file) + ": " + link);
        }
      }
    }
    return complaints;
  }

  private static boolean resolves(Path from, String link) {
    int hash = link.indexOf('#');
    String path = hash < 0 ? link : link.substring(0, hash);
    Path target = path.isEmpty() ? from : from.resolveSibling(path).normalize();
    if (!Files.exists(target)) {
      return false;
    }
    boolean intoMarkdown = hash >= 0 && target.toString().endsWith(".md");
    return !intoMarkdown || anchorsOf(target).contains(link.substring(hash + 1));
  }

  private static List<String> linksOf(Path file) {
    return nodesOf(file)
        .flatMap(node ->
            switch (node) {
              case Link link -> Stream.of(link.getDestination());
              case Image image -> Stream.of(image.getDestination());
              default -> Stream.<String>empty();
            })
        .toList();
  }

  /**
   * Returns a file's link targets: explicit anchors, and the anchors that viewers derive from
   * headings.
   */
  private static Set<String> anchorsOf(Path file) {
    Set<String> anchors = new HashSet<>();
    Map<String, Integer> seen = new HashMap<>();
    ANCHOR.matcher(SourceTree.read(file)).results().forEach(each -> anchors.add(each.group(1)));
    for (Node heading : nodesOf(file).filter(Heading.class::isInstance).toList()) {
      String slug = slug(heading);
      int times = seen.merge(slug, 1, Integer::sum);
      anchors.add(times == 1 ? slug : slug + "-" + (times - 1));
    }
    return anchors;
  }

  private static String slug(Node heading) {
    return withDescendants(heading)
        .map(node ->
            switch (node) {
              case Text text -> text.getLiteral();
              case Code code -> code.getLiteral();
              default -> "";
            })
        .collect(Collectors.joining())
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
        .replace(' ', '-');
  }

  private static Stream<Node> nodesOf(Path file) {
    return withDescendants(PARSER.parse(SourceTree.read(file)));
  }

  private static Stream<Node> withDescendants(Node node) {
    Stream<Node> children = Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext);
    return Stream.concat(Stream.of(node), children.flatMap(MarkdownLinks::withDescendants));
  }
}
