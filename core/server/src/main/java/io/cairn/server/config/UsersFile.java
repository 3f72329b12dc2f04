// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.OptionValues;
import io.cairn.environment.TypedText;
import io.cairn.internal.SecretFile;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads the first users and roles of a cluster, as the requests that create them and enable
 * authentication.
 *
 * <p>The file is applied only once and decides who may do what, so nothing in it is ignored or
 * guessed. Scalars are taken as typed: the key {@code 007} does not become the number 7.
 */
final class UsersFile {
  static final String ROOT = "root";

  /** The requests become one log entry, which must not hold up the apply lane for long. */
  private static final int REQUESTS_MAX = 10_000;

  private final Path path;
  private final String title;
  private final Consumer<String> patterns;
  private final List<AuthRequest> requests = new ArrayList<>();
  private final Set<String> roles = new TreeSet<>();

  private UsersFile(Path path, Consumer<String> patterns) {
    this.patterns = patterns;
    this.path = path;
    this.title = "the users file '" + path + "'";
  }

  /**
   * Reads the file and the passwords that it names.
   *
   * @param patterns receives the place of each key that looks like a pattern or a variable
   * @throws ConfigException with the line of the first error, and never with a password
   */
  static List<AuthRequest> read(Path path, Consumer<String> patterns) {
    UsersFile file = new UsersFile(path, patterns);
    // Many users may share an alias. This class follows aliases only to a fixed depth.
    return ConfigDocument.read(path, file.title, Integer.MAX_VALUE, file::parse);
  }

  private List<AuthRequest> parse(Iterator<Node> documents) {
    if (!documents.hasNext()) {
      throw ConfigException.invalid(title + " is empty; it needs at least the user 'root'");
    }
    Node top = documents.next();
    documents.forEachRemaining(next ->
        require(isAbsent(next), next, "a second YAML document begins; merge it into the first"));
    Map<String, Node> sections = fields(top, "users", "roles");
    addRole(ROOT, top);
    entries(sections.get("roles")).forEach(this::role);
    Map<String, NodeTuple> users = entries(sections.get("users"));
    users.forEach(this::user);
    require(
        users.containsKey(ROOT),
        sections.getOrDefault("users", top),
        "'users' needs the user 'root'");
    requests.add(new AuthRequest.Enable());
    return List.copyOf(requests);
  }

  private void addRole(String name, Node at) {
    if (roles.add(name)) {
      add(new AuthRequest.RoleAdd(name), at);
    }
  }

  private void role(String name, NodeTuple entry) {
    addRole(name, entry.getKeyNode());
    Set<KeyRange> granted = new HashSet<>();
    for (Node item : items(entry.getValueNode())) {
      require(
          !name.equals(ROOT), item, "the role 'root' permits everything and takes no permissions");
      Map<String, Node> fields = fields(item, "access", "key", "range-end", "prefix");
      KeyRange range = range(fields, item);
      if (fields.values().stream()
          .map(this::text)
          .anyMatch(text -> text.contains("*") || text.contains("${"))) {
        patterns.accept(place(item));
      }
      require(
          granted.add(range),
          item,
          "the role already has a permission for these keys; use 'readwrite' to grant both");
      add(
          new AuthRequest.RoleGrantPermission(
              name, new Permission(access(fields.get("access"), item), range)),
          item);
    }
  }

  private Permission.Kind access(@Nullable Node access, Node item) {
    return switch (access == null ? "" : text(access).toLowerCase(Locale.ROOT)) {
      case "read" -> Permission.Kind.READ;
      case "write" -> Permission.Kind.WRITE;
      case "readwrite" -> Permission.Kind.READWRITE;
      default ->
          throw error(access == null ? item : access, "'access' must be read, write or readwrite");
    };
  }

  private KeyRange range(Map<String, Node> fields, Node item) {
    Node prefix = fields.get("prefix");
    Node key = fields.get("key");
    Node end = fields.get("range-end");
    if (prefix != null && key == null && end == null) {
      return text(prefix).isEmpty() ? KeyRange.ALL : KeyRange.prefix(Bytes.utf8(text(prefix)));
    }
    if (prefix != null || key == null) {
      throw error(
          item, "a permission needs either 'prefix', or 'key' with an optional 'range-end'");
    }
    KeyRange range =
        new KeyRange(Bytes.utf8(name(key)), end == null ? Bytes.EMPTY : Bytes.utf8(name(end)));
    require(!range.isVoid(), key, "'key' must sort before 'range-end'");
    return range;
  }

  private void user(String name, NodeTuple entry) {
    Node at = entry.getKeyNode();
    Map<String, Node> fields =
        fields(entry.getValueNode(), "password-file", "no-password", "roles");
    Node file = fields.get("password-file");
    Node none = fields.get("no-password");
    require(
        (file == null) == (none != null && isTrue(none)),
        at,
        "a user needs either 'password-file' or 'no-password: true'");
    add(new AuthRequest.UserAdd(name, file == null ? "" : password(file), file == null), at);
    if (name.equals(ROOT)) {
      add(new AuthRequest.UserGrantRole(ROOT, ROOT), at);
    }
    for (Node role : items(fields.get("roles"))) {
      require(
          roles.contains(name(role)),
          role,
          "the role '" + TypedText.name(name(role)) + "' is not defined under 'roles'");
      add(new AuthRequest.UserGrantRole(name, name(role)), role);
    }
  }

  private String password(Node file) {
    String name = name(file);
    SecretFile secret;
    String password;
    try {
      secret = SecretFile.read(path.resolveSibling(name));
      password = secret.password();
    } catch (IOException e) {
      // The name is not shown, because it could be the password itself.
      throw error(file, "cannot read the password file: " + e.getMessage());
    } catch (InvalidPathException e) {
      throw error(file, "'password-file' is not a path: " + e.getReason());
    }
    long lines = secret.text().lines().filter(line -> !line.isBlank()).count();
    require(lines == 1, file, "the password file must have one line, but has " + lines);
    require(
        password.equals(password.strip()),
        file,
        "the password begins or ends with white space; remove it");
    require(
        Bytes.utf8(password).length() <= LoginAuthenticator.PASSWORD_BYTES_MAX,
        file,
        "the password is longer than " + LoginAuthenticator.PASSWORD_BYTES_MAX + " bytes");
    return password;
  }

  private void add(AuthRequest request, Node at) {
    require(
        requests.size() < REQUESTS_MAX,
        at,
        "there are more than "
            + REQUESTS_MAX
            + " users, roles and grants; add the rest with etcdctl");
    requests.add(request);
  }

  /** Returns the values of a mapping that may have only the {@code known} keys. */
  private Map<String, Node> fields(Node node, String... known) {
    Map<String, Node> fields = new HashMap<>();
    entries(node)
        .forEach((key, entry) -> {
          require(
              List.of(known).contains(key),
              entry.getKeyNode(),
              "unknown key '%s'; the keys here are %s"
                  .formatted(TypedText.name(key), String.join(", ", known)));
          fields.put(key, entry.getValueNode());
        });
    return fields;
  }

  private Map<String, NodeTuple> entries(@Nullable Node node) {
    Map<String, NodeTuple> entries = new LinkedHashMap<>();
    if (node instanceof MappingNode mapping) {
      for (NodeTuple entry : mapping.getValue()) {
        Node key = entry.getKeyNode();
        require(
            entries.put(name(key), entry) == null,
            key,
            "'" + TypedText.name(name(key)) + "' is repeated");
      }
    } else if (node != null) {
      require(isAbsent(node), node, "expected entries of the form 'name: value'");
    }
    return entries;
  }

  /** Returns the items of a list. A single item needs no list. */
  private static List<Node> items(@Nullable Node node) {
    if (node == null || isAbsent(node)) {
      return List.of();
    }
    return node instanceof SequenceNode list ? list.getValue() : List.of(node);
  }

  private boolean isTrue(Node node) {
    String word = text(node).toLowerCase(Locale.ROOT);
    Boolean truth = OptionValues.truth(ConfigFile.SWITCHES.getOrDefault(word, word));
    if (truth == null) {
      throw error(node, "expected true or false");
    }
    return truth;
  }

  private String name(Node node) {
    require(!text(node).isEmpty(), node, "a name or key must not be empty");
    return text(node);
  }

  /**
   * Refuses an absent value, because an unset variable in a template must not grant the empty
   * prefix.
   */
  private String text(Node node) {
    if (!(node instanceof ScalarNode scalar) || isAbsent(node)) {
      throw error(node, "expected a single value");
    }
    String text = scalar.getValue();
    require(
        !node.getTag().equals(Tag.BINARY) && UTF_8.newEncoder().canEncode(text),
        node,
        "the value is not Unicode text");
    require(
        !scalar.isPlain() || !text.matches("[\\p{Pi}\\p{Z}\\p{Cf}„].*|.*[\\p{Z}\\p{Cf}]"),
        node,
        "the value has typographic quotes or invisible characters; remove them, or put it in plain"
            + " quotes");
    return text;
  }

  private static boolean isAbsent(Node node) {
    return node.getTag().equals(Tag.NULL);
  }

  private void require(boolean condition, Node at, String problem) {
    if (!condition) {
      throw error(at, problem);
    }
  }

  private ConfigException error(Node at, String problem) {
    return ConfigException.invalid(place(at) + ": " + problem);
  }

  private String place(Node at) {
    return title + ", line " + (at.getStartMark().orElseThrow().getLine() + 1);
  }
}
