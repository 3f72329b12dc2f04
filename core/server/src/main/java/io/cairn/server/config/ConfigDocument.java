// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.FileFailure;
import io.cairn.environment.TypedText;
import io.cairn.server.config.Configuration.Notice;
import io.cairn.server.config.Entry.Fate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.constructor.StandardConstructor;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses a configuration file as leniently as etcd does. Scripts that append to the file may repeat
 * a key or add a YAML document. The last value of a repeated key wins, and only the first document
 * is read. Both cases cause a warning.
 *
 * @param items the keys at the top level of all documents, in their order
 */
record ConfigDocument(List<Item> items) {
  static final ConfigDocument EMPTY = new ConfigDocument(List.of());

  private static final int BYTES_MAX = 1 << 20;

  /** Aliases of aliases expand exponentially when a value is converted to a string. */
  private static final int ALIASES_MAX = 20;

  /** The deepest key is {@code discovery-config.client.secure.cert}. */
  private static final int LEVELS = 4;

  /**
   * A key of the file.
   *
   * @param key in lower case
   * @param value a map, a list or a scalar
   * @param inner the keys of a section, even those that are repeated
   */
  record Item(String key, @Nullable Object value, List<Item> inner, Fate fate) {}

  /**
   * Reads a configuration file.
   *
   * @throws ConfigException if the file cannot be read or parsed
   */
  static ConfigDocument load(Path path, List<Notice> notices) {
    String file = "the configuration file '" + path + "'";
    return read(
        path,
        file,
        ALIASES_MAX,
        documents -> {
          if (!documents.hasNext()) {
            return EMPTY;
          }
          Node first = documents.next();
          List<Item> items = new ArrayList<>(items(first, LEVELS, Fate.APPLIED));
          if (!(construct(first).orElse(Map.of()) instanceof Map)) {
            throw ConfigException.invalid(file + " is not a mapping of names to values");
          }
          warnOfRepeatedKeys(items, "", notices);
          documents.forEachRemaining(
              later -> items.addAll(items(later, LEVELS, Fate.LATER_DOCUMENT)));
          if (items.stream().anyMatch(item -> item.fate() == Fate.LATER_DOCUMENT)) {
            notices.add(
                new Notice(
                    true,
                    "only the first YAML document of the configuration file is read; the rest has"
                        + " no effect",
                    "path",
                    path.toString()));
          }
          return new ConfigDocument(items);
        });
  }

  /**
   * Passes the documents of a YAML file to {@code reader}.
   *
   * @param file how messages refer to the file
   * @param aliasesMax how many aliases of lists and mappings the file may have
   */
  static <T> T read(Path path, String file, int aliasesMax, Function<Iterator<Node>, T> reader) {
    String text = ConfigText.withoutTabs(text(path, file));
    LoadSettings settings = settings().setMaxAliasesForCollections(aliasesMax).build();
    try {
      return reader.apply(new Compose(settings).composeAllFromString(text).iterator());
    } catch (YamlEngineException e) {
      throw ConfigException.invalid(file + " is not valid YAML" + describe(e, text));
    } catch (StackOverflowError e) {
      // The library is recursive, and has no limit of its own.
      throw ConfigException.invalid(file + " is nested too deeply");
    }
  }

  private static LoadSettingsBuilder settings() {
    return LoadSettings.builder().setSchema(new CoreSchema()).setAllowDuplicateKeys(true);
  }

  private static String text(Path path, String file) {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw ConfigException.invalid(file + " is larger than " + BYTES_MAX + " bytes");
      }
      return ConfigText.decode(bytes, file);
    } catch (NoSuchFileException e) {
      throw ConfigException.invalid(file + " does not exist");
    } catch (IOException e) {
      throw ConfigException.invalid("cannot read " + file + ": " + FileFailure.describe(e));
    }
  }

  /** Describes a syntax error without the library's message, which quotes the file. */
  private static String describe(YamlEngineException error, String text) {
    if (error instanceof ReaderException unprintable) {
      int character = unprintable.getCodePoint();
      return ": line %d has the control character U+%04X; remove it, and any colour codes"
          .formatted(text.substring(0, text.indexOf(character) + 1).lines().count(), character);
    }
    if (!(error instanceof MarkedYamlEngineException)
        && String.valueOf(error.getMessage()).contains("aliases")) {
      return ": its aliases are recursive, or more than %d name lists or mappings"
          .formatted(ALIASES_MAX);
    }
    String where = "";
    if (error instanceof MarkedYamlEngineException marked) {
      where =
          marked.getProblemMark().map(mark -> " at " + position(mark)).orElse("")
              + marked
                  .getContextMark()
                  .map(mark -> ", in the item that begins at " + position(mark))
                  .orElse("");
    }
    return where
        + "; indent with spaces, put a space after each key's colon, and quote values that have"
        + " special characters";
  }

  private static String position(Mark mark) {
    return "line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1);
  }

  private static List<Item> items(Node node, int levels, Fate fate) {
    if (levels == 0 || !(node instanceof MappingNode mapping)) {
      return List.of();
    }
    List<Item> items = new ArrayList<>();
    Set<String> later = new HashSet<>();
    for (NodeTuple entry : List.copyOf(mapping.getValue()).reversed()) {
      String key =
          String.valueOf(construct(entry.getKeyNode()).orElse("")).toLowerCase(Locale.ROOT);
      Fate own = later.add(key) || fate != Fate.APPLIED ? fate : Fate.REPLACED;
      // This comes first, because the library removes repeated keys from what it constructs.
      List<Item> inner = items(entry.getValueNode(), levels - 1, own);
      items.add(new Item(key, construct(entry.getValueNode()).orElse(null), inner, own));
    }
    return items.reversed();
  }

  private static Optional<Object> construct(Node node) {
    return Optional.ofNullable(new FiniteConstructor().constructSingleDocument(Optional.of(node)));
  }

  private static void warnOfRepeatedKeys(List<Item> items, String section, List<Notice> notices) {
    for (Item item : items) {
      if (item.fate() == Fate.REPLACED) {
        notices.add(
            new Notice(
                true,
                "key is repeated in the configuration file; only its last value is used",
                "key",
                TypedText.name(section + item.key())));
      } else {
        warnOfRepeatedKeys(item.inner(), section + item.key() + ".", notices);
      }
    }
  }

  /** Refuses a list or mapping that contains itself. */
  private static final class FiniteConstructor extends StandardConstructor {
    FiniteConstructor() {
      super(settings().build());
    }

    @Override
    protected Object constructObject(Node node) {
      if (node.isRecursive()) {
        throw new YamlEngineException("recursive aliases");
      }
      return super.constructObject(node);
    }
  }
}
