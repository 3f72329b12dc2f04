// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import com.google.common.collect.Sets;
import io.cairn.conformancetests.disk.Cut.Loss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a process made below one directory, and the moment at which each change became
 * durable. Moments are line numbers in the output of strace; a cut follows its line.
 */
public final class Recording {
  /** Stands for the calls that wrote and synced the files that exist at the start. */
  private static final SystemCall EARLIER =
      new SystemCall("", "", List.of(), List.of(), 0, false, 0, 0);

  private final Path directory;
  private final Path marks;
  private final Map<Long, Descriptor> descriptors = new TreeMap<>();
  private final Map<String, Inode> names = new TreeMap<>();
  private final List<Change.Naming> namings = new ArrayList<>();
  private final List<Cut> cuts = new ArrayList<>();
  private final List<Fault.Site> sites = new ArrayList<>();
  private final Map<String, Integer> ordinals = new TreeMap<>();
  private final Set<String> mapped = new TreeSet<>();
  private final OtherCalls others = new OtherCalls();
  private List<MappedSyncs.Reading> readings = List.of();
  private long lastReading;
  private @Nullable Inode beingRead;
  private boolean syncsMappedFiles;
  private Fault.@Nullable Site faulted;
  private long marksDescriptor = -1;
  private int mark = -1;
  private boolean complete = true;

  Recording(Path directory, Path marks) throws IOException {
    this.directory = directory;
    this.marks = marks;
    try (Stream<Path> present = Files.walk(directory)) {
      for (Path path : present.toList()) {
        Inode file = new Inode(Files.isDirectory(path));
        if (!file.isDirectory) {
          file.write(EARLIER, 0, Files.readAllBytes(path));
        }
        name(EARLIER, null, nameOf(path), file);
      }
    }
    names.values().forEach(file -> file.sync(EARLIER));
  }

  /**
   * The power cuts that are worth trying, in order. There are none if the trace has missed a file.
   */
  public List<Cut> cuts() {
    return complete ? List.copyOf(cuts) : List.of();
  }

  /** The calls that can have this fault, in order. */
  public List<Fault.Site> sites(Fault fault) {
    return sites.stream().filter(site -> fault.affects(site.call())).toList();
  }

  /**
   * The calls that neither read, write, sync nor rename. Any of them can be the site of a {@link
   * Fault#FAILED_WRITE}.
   */
  public List<Fault.Site> otherSites() {
    return others.sites(allNames().toList());
  }

  /** The first call that had an injected fault. The release of a lock is named {@code unlock}. */
  public Optional<Fault.Site> findFault() {
    return Optional.ofNullable(faulted);
  }

  /** The names of the files that were mapped for writing, sorted. */
  public List<String> mappedFiles() {
    return List.copyOf(mapped);
  }

  /**
   * Writes what a power cut leaves into the empty directory {@code image}.
   *
   * @param seed decides what a random loss loses
   * @param endsAtGap whether a file ends where an append was lost; otherwise it has zeros there
   */
  public void writeImage(Cut cut, long seed, boolean endsAtGap, Path image) throws IOException {
    new CrashImage(new SplittableRandom(seed), cut, endsAtGap).write(namings, image);
  }

  void read(Path output, List<MappedSyncs.Reading> atSyncs) throws IOException {
    readings = atSyncs;
    SystemCall.readAll(output, this::take);
  }

  /**
   * Whether this recording has every temporary file that the rehearsal had renamed by the same
   * mark.
   */
  boolean hasTemporaryFilesOf(Recording rehearsal) {
    return rehearsal.sites(Fault.FAILED_RENAME).stream()
        .allMatch(site -> site.mark() > mark || allNames().anyMatch(site.file()::equals));
  }

  /** Whether a sync may have stored data that was written through a memory map. */
  boolean syncsMappedFiles() {
    return syncsMappedFiles;
  }

  /**
   * Compares the names and sizes with those of the real directory, which must be at rest. A
   * difference shows a change by a call that the trace lacks, such as those of io_uring.
   */
  void requireNothingMissed() throws IOException {
    Map<String, Long> recorded = new TreeMap<>();
    names.forEach((name, file) -> recorded.put(name, file.size));
    Map<String, Long> real = new TreeMap<>();
    try (Stream<Path> present = Files.walk(directory)) {
      for (Path path : present.toList()) {
        real.put(
            directory.relativize(path).toString(), Files.isDirectory(path) ? 0 : Files.size(path));
      }
    }
    for (String name : Sets.union(real.keySet(), recorded.keySet())) {
      if (!Objects.equals(real.get(name), recorded.get(name))) {
        throw new UntraceableException("a change of '" + name + "'");
      }
    }
  }

  void markIncomplete() {
    complete = false;
  }

  /** Every name that has existed, including the empty name of the directory itself. */
  Stream<String> allNames() {
    return namings.stream().flatMap(naming -> Stream.ofNullable(naming.name)).distinct();
  }

  private void take(SystemCall call) {
    if (call.name().equals("fcntl")
        && call.result() >= 0
        && call.plain().get(1).startsWith("F_DUPFD")) {
      duplicated(call);
    }
    if (OtherCalls.covers(call.name())) {
      String file = fileOf(call);
      if (file != null) {
        others.add(call, file, mark);
      }
      if (call.injected() && faulted == null) {
        faulted =
            new Fault.Site(
                call.says("{l_type=F_UNLCK") ? "unlock" : call.name(),
                0,
                String.valueOf(file),
                mark);
      }
      if (call.injected() || OtherCalls.changesNothing(call.name())) {
        return;
      }
    }
    if (call.name().equals("close")) {
      // The descriptor is released even if the call fails.
      descriptors.remove(call.number(0));
    } else if (call.result() >= 0 || call.injected()) {
      switch (call.name()) {
        case "open", "openat", "creat" -> opened(call);
        case "rename", "renameat", "renameat2", "link", "linkat" -> linked(call);
        case "unlink",
            "unlinkat",
            "rmdir",
            "mkdir",
            "mkdirat",
            "truncate",
            "symlink",
            "symlinkat" ->
            usedByName(call);
        case "statfs" -> {}
        case "msync" -> syncsMappedFiles |= !mapped.isEmpty() && call.says("MS_SYNC");
        case "sync", "io_submit", "io_uring_enter" ->
            throw new UntraceableException("the system call " + call.name());
        default -> used(call, call.number(call.name().equals("mmap") ? 4 : 0));
      }
    }
  }

  private @Nullable String fileOf(SystemCall call) {
    String number = call.plain().get(call.name().equals("mmap") ? 4 : 0);
    if (number.matches("\\d+")) {
      Descriptor open = descriptors.get(Long.valueOf(number));
      return open == null ? null : open.name;
    }
    return call.quoted().isEmpty() ? null : nameOf(call.path(0));
  }

  private void opened(SystemCall call) {
    descriptors.remove(call.result());
    if (call.path(0).equals(marks)) {
      marksDescriptor = call.result();
    }
    String name = nameOf(call.path(0));
    if (name == null) {
      return;
    }
    Inode file = names.get(name);
    if (file == null) {
      if (!call.says("O_CREAT") && !call.name().equals("creat")) {
        return; // Another thread has removed the name during the call.
      }
      file = new Inode(false);
      name(call, null, name, file);
    } else if ((call.says("O_TRUNC") || call.name().equals("creat")) && file.size > 0) {
      resize(call, file, 0, true);
    }
    descriptors.put(call.result(), new Descriptor(name, file, call));
  }

  private void linked(SystemCall call) {
    String from = nameOf(call.path(0));
    String to = nameOf(call.path(1));
    if (from == null && to == null) {
      return;
    }
    Inode file = from == null ? null : names.get(from);
    if (from == null || file == null || to == null || file.isDirectory) {
      throw new UntraceableException(
          "the move of '" + call.path(0) + "' to '" + call.path(1) + "'");
    }
    count(call, from);
    if (!call.injected()) {
      name(call, call.name().startsWith("rename") ? from : null, to, file);
    }
  }

  private void usedByName(SystemCall call) {
    String name = nameOf(call.path(call.quoted().size() - 1));
    if (name == null) {
      return;
    }
    Inode file = names.get(name);
    if (call.name().startsWith("symlink")) {
      throw new UntraceableException("the symbolic link '" + name + "'");
    } else if (call.name().startsWith("mkdir")) {
      name(call, null, name, new Inode(true));
    } else if (file != null && call.name().equals("truncate")) {
      resize(call, file, call.numberFromEnd(0), true);
    } else if (file != null) {
      name(call, name, null, file);
    }
  }

  private void used(SystemCall call, long number) {
    if (number == marksDescriptor && call.name().equals("lseek")) {
      if (call.result() == 0) {
        mark++;
        cutAt(call.ended(), "", Loss.EVERYTHING, Loss.CONTENT);
      } else if (call.result() <= readings.size()) {
        took(readings.get((int) call.result() - 1), call);
      }
    }
    Descriptor descriptor = descriptors.get(number);
    if (descriptor == null) {
      return;
    }
    count(call, descriptor.name);
    Inode file = descriptor.file;
    if (call.injected() && !Fault.FAILED_SYNC.affects(call.name())) {
      return;
    }
    switch (call.name()) {
      case "dup", "dup2", "dup3" -> duplicated(call);
      case "write", "writev", "pwrite64", "pwritev", "pwritev2" -> written(call, descriptor);
      case "read", "readv" -> descriptor.position += call.result();
      case "pread64", "preadv" -> {}
      case "lseek" -> descriptor.position = call.result();
      case "fsync", "fdatasync" -> {
        cutAt(call.ended() - 1, call.name(), Loss.SOMETHING, Loss.NOTHING);
        file.sync(call);
        syncsMappedFiles |= file.mapped;
      }
      case "ftruncate" -> resize(call, file, call.numberFromEnd(0), true);
      case "fallocate" -> {
        if (!call.says("FALLOC_FL_KEEP_SIZE")) {
          resize(call, file, call.numberFromEnd(1) + call.numberFromEnd(0), false);
        }
      }
      case "mmap" -> {
        if (call.says("PROT_WRITE") && call.says("MAP_SHARED")) {
          file.mapped = true;
          mapped.add(descriptor.name);
        }
      }
      default -> throw new UntraceableException("the system call " + call.name());
    }
  }

  private void duplicated(SystemCall call) {
    Descriptor original = descriptors.get(call.number(0));
    if (original != null) {
      descriptors.put(call.result(), original);
    }
  }

  /**
   * What has changed in a mapped file counts as written when the reading begins, and as synced when
   * it ends. Other threads may write meanwhile, so the only cut is at the end.
   */
  private void took(MappedSyncs.Reading reading, SystemCall seek) {
    if (seek.result() != lastReading) {
      lastReading = seek.result();
      Inode file = names.get(directory.relativize(reading.file()).toString());
      if (file == null) {
        markIncomplete(); // Another thread has just renamed it.
      } else if (file.mapped) {
        if (reading.blocks().isEmpty() && reading.offset() < file.size) {
          throw new UntraceableException("the sync of a mapped file that cannot be read");
        }
        file.writeDifferences(seek, reading.offset(), reading.blocks());
        beingRead = file;
      }
    } else if (beingRead != null) {
      beingRead.sync(seek, reading.offset(), reading.length());
      beingRead = null;
      cutAt(seek.ended() - 1, "the sync of a mapped file", Loss.SOMETHING, Loss.NOTHING);
    }
  }

  private void written(SystemCall call, Descriptor descriptor) {
    byte[] data = call.data();
    if (call.result() != data.length) {
      throw new UntraceableException("a write of " + call.result() + " bytes");
    }
    Inode file = descriptor.file;
    long at = descriptor.appends ? file.size : descriptor.position;
    if (call.name().startsWith("p")) {
      at = call.numberFromEnd(call.name().equals("pwritev2") ? 1 : 0);
    } else {
      descriptor.position = at + data.length;
    }
    file.write(call, at, data);
    if (descriptor.syncs) {
      file.changes.getLast().durable = call.ended();
    }
    cutAt(call.ended(), call.name(), Loss.SOMETHING, Loss.NOTHING);
  }

  private void resize(SystemCall call, Inode file, long size, boolean mayShrink) {
    file.resize(call, size, mayShrink);
    cutAt(call.ended(), "truncate", Loss.NOTHING);
  }

  private void name(SystemCall call, @Nullable String removed, @Nullable String added, Inode file) {
    Change.Naming naming = new Change.Naming(call, removed, added, file);
    namings.add(naming);
    if (removed != null) {
      names.remove(removed);
      parentOf(removed).changes.add(naming);
    }
    if (added != null) {
      names.put(added, file);
      parentOf(added).changes.add(naming);
    }
    cutAt(call.ended(), call.name(), Loss.CONTENT);
  }

  private Inode parentOf(String name) {
    Inode parent = names.get(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
    if (parent == null) {
      throw new UntraceableException("the creation of the directory of '" + name + "'");
    }
    return parent;
  }

  /** Counts as strace does when it injects a fault: separately for each thread and system call. */
  private void count(SystemCall call, String file) {
    if (Stream.of(Fault.values()).anyMatch(fault -> fault.affects(call.name()))) {
      int ordinal = ordinals.merge(call.thread() + call.name(), 1, Integer::sum);
      sites.add(new Fault.Site(call.name(), ordinal, file, mark));
      if (call.injected() && faulted == null) {
        faulted = sites.getLast();
      }
    }
  }

  private void cutAt(long moment, String call, Loss... losses) {
    if (mark >= 0 && beingRead == null) {
      Stream.of(losses).forEach(loss -> cuts.add(new Cut(moment, mark, call, loss)));
    }
  }

  /** Returns the path relative to the recorded directory, or null if it is outside. */
  private @Nullable String nameOf(Path path) {
    return path.startsWith(directory) ? directory.relativize(path).toString() : null;
  }

  private static final class Descriptor {
    final String name;
    final Inode file;
    final boolean appends;
    final boolean syncs;
    long position;

    Descriptor(String name, Inode file, SystemCall open) {
      this.name = name;
      this.file = file;
      appends = open.says("O_APPEND");
      syncs = open.says("O_DSYNC") || open.says("O_SYNC");
    }
  }
}
