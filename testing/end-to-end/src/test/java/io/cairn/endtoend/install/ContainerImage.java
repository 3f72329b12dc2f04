// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A directory built from the steps of a {@code Containerfile}, together with that file's container
 * settings. Like the smallest real images, the base image has only the C and C++ libraries and
 * zlib. A step that copies from another image copies from this machine instead.
 */
final class ContainerImage {
  private static final String PATH = "PATH";

  /** The supported syntax of COPY steps. */
  private static final Pattern COPY =
      Pattern.compile(
          "(?:--from=(?<from>\\S+) )?(?:--chown=(?<owner>\\S+) )?(?:--chmod=(?<mode>\\S+) )?"
              + "(?<source>\\S+) (?<target>\\S+)");

  private static final String MAKE_BASE =
      """
      set -e
      mkdir -p "$1/usr/bin" "$1/usr/lib" "$1/usr/lib64" "$1/etc" "$1/proc" "$1/dev" "$1/tmp"
      for folder in bin lib lib64; do ln -s "usr/$folder" "$1/$folder"; done
      echo '127.0.0.1 localhost' >"$1/etc/hosts"
      dpkg -L libc6 libgcc-s1 libstdc++6 zlib1g |
        grep '^/[a-z/]*lib.*[.]so' | while read -r file; do
        target=$1/usr/${file#/usr}
        mkdir -p "${target%/*}"
        if [ -f "$file" ]; then cp -pL "$file" "$target"; fi
      done
      """;

  private static final String COPY_FILES =
      """
      set -e
      source=$1 target=$2 owner=$3 mode=$4
      mkdir -p "${target%/*}"
      if [ -d "$source" ]; then mkdir -p "$target"; source=$source/.; fi
      if [ -z "$owner$mode" ]; then
        cp -pRl "$source" "$target" 2>/dev/null || cp -pR "$source" "$target"
        exit
      fi
      cp -pR "$source" "$target"
      if [ -n "$owner" ]; then chown -R "$owner" "$target"; fi
      if [ -n "$mode" ]; then chmod -R "$mode" "$target"; fi
      """;

  /** A script that sets up the container and then execs the command, which keeps the process ID. */
  private static final String RUN =
      """
      set -e
      root=$1 volume=$2 user=$3 folder=$4 target=$5
      shift 5
      mount --bind "$root" "$root"
      mount --rbind /proc "$root/proc"
      mount --rbind /dev "$root/dev"
      mount --bind "$volume" "$root$target"
      mount -o remount,bind,ro "$root"
      exec chroot --userspec="$user" "$root" /bin/sh -c 'cd "$0" && exec "$@"' "$folder" "$@"
      """;

  private final Path root;
  private final Map<String, String> environment = new LinkedHashMap<>();
  private final Map<String, String> settings = new LinkedHashMap<>();

  private ContainerImage(Path root) {
    this.root = root;
  }

  /**
   * Builds the image by executing the file's steps.
   *
   * @param context the directory that the steps copy from
   * @param root a new directory that becomes the image's root
   */
  static ContainerImage build(Path containerfile, Path context, Path root) throws Exception {
    ContainerImage image = new ContainerImage(root);
    shell(MAKE_BASE, root.toString());
    for (String line : Files.readAllLines(containerfile)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        int space = line.indexOf(' ');
        image.step(line.substring(0, space), line.substring(space + 1), context);
      }
    }
    return image;
  }

  private void step(String instruction, String rest, Path context) throws Exception {
    switch (instruction) {
      case "ARG", "FROM" -> {} // The base is here already.
      case "COPY" -> copy(rest, context);
      case "RUN" ->
          shell(
              "exec \"$@\"",
              commandOf(Path.of(root + setting("VOLUME")), words(rest)).toArray(String[]::new));
      case "ENV" -> environment.put(rest.split("=", 2)[0], rest.split("=", 2)[1]);
      case "CMD", "ENTRYPOINT", "EXPOSE", "USER", "VOLUME", "WORKDIR" ->
          settings.put(instruction, rest);
      default -> throw new AssertionError("a step that is not known here: " + instruction);
    }
  }

  private void copy(String arguments, Path context) throws Exception {
    Matcher copy = COPY.matcher(arguments);
    assertThat(copy.matches()).as("COPY " + arguments).isTrue();
    String source = copy.group("source");
    shell(
        COPY_FILES,
        copy.group("from") == null ? context.resolve(source).toString() : source,
        root + copy.group("target"),
        orEmpty(copy.group("owner")),
        orEmpty(copy.group("mode")));
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  /** Creates a volume with the image's content at the mount point, as container engines do. */
  Path newVolume(Path volume) throws Exception {
    shell("cp -pR \"$1\" \"$2\"", root + setting("VOLUME"), volume.toString());
    return volume;
  }

  /** Returns a command that runs the image's entry point in a container with a read-only root. */
  List<String> command(Path volume, String... arguments) {
    return service(volume, setting("VOLUME"), List.of(), arguments);
  }

  /** Returns a command that overrides the entry point, as a pod's {@code command} does. */
  List<String> commandOf(Path volume, List<String> program) {
    return commandOf(volume, setting("VOLUME"), List.of(), program);
  }

  /**
   * Returns the command for a service of a Compose file, which mounts its volume at {@code target}.
   */
  List<String> service(Path volume, String target, List<String> variables, String... command) {
    List<String> program = new ArrayList<>(words(setting("ENTRYPOINT")));
    program.addAll(command.length == 0 ? words(setting("CMD")) : List.of(command));
    return commandOf(volume, target, variables, program);
  }

  private List<String> commandOf(
      Path volume, String target, List<String> variables, List<String> program) {
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", "-i"));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(variables);
    // The programs that set up the container are also looked up in the image's PATH.
    assertThat(environment.get(PATH)).contains("/usr/sbin:/usr/bin");
    command.addAll(List.of("unshare", "--mount", "/bin/sh", "-c", RUN, "sh"));
    command.addAll(List.of(root.toString(), volume.toString()));
    command.addAll(List.of(setting("USER"), setting("WORKDIR"), target));
    command.addAll(program);
    return command;
  }

  private String setting(String name) {
    return Objects.requireNonNull(settings.get(name), name);
  }

  private static List<String> words(String json) {
    return List.of(new Gson().fromJson(json, String[].class));
  }

  private static void shell(String script, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script, "sh"));
    command.addAll(List.of(arguments));
    ServerProcess.run(null, Map.of(PATH, "/usr/sbin:/usr/bin:/sbin:/bin"), command).ok();
  }
}
