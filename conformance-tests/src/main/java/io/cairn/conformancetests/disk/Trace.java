// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Records what this process does to a directory. A process can have only one trace at a time. No
 * other test may run meanwhile, because a fault of syncs or renames applies to every thread.
 */
public final class Trace implements AutoCloseable {
  private static final int PR_SET_PTRACER = 0x59616d61;
  private static final String READS = "read,readv,pread64,preadv";
  private static final String COPIES = "sendfile,copy_file_range";

  /** A question mark precedes the calls that some architectures lack. */
  private static final String CALLS =
      "?open,openat,?creat,close,dup,?dup2,dup3,write,writev,pwrite64,pwritev,pwritev2,lseek,fsync,"
          + "fdatasync,truncate,ftruncate,fallocate,?rename,?renameat,renameat2,?unlink,unlinkat,"
          + "?mkdir,mkdirat,?rmdir,?link,linkat,?symlink,symlinkat,mmap,msync,statfs,sync,syncfs,io_submit,?io_uring_enter";

  /**
   * Overwrites the start of {@code struct statfs}: ext4, 2^24 blocks of 4 KiB, none of them free.
   */
  private static final String NO_FREE_SPACE =
      "--inject=statfs:poke_exit=@arg2=53ef00000000000000100000000000000000000100000000"
          + "00".repeat(16);

  private final Path directory;
  private final Path output;
  private final Recording recording;
  private final Process strace;

  /** A mark is a seek in this file. */
  private final FileChannel marks;

  private final MappedSyncs syncs;
  private final boolean hasFault;

  /** If there is a rehearsal, only the calls on its {@link #files} are recorded. */
  private final @Nullable Recording rehearsal;

  private final List<Path> files;

  /** False if the fault could hit the calls that make a mark. There are then no power cuts. */
  private final boolean isMarked;

  private Trace(
      Path directory, List<String> faults, @Nullable Recording rehearsal, boolean isMarked)
      throws IOException {
    this.isMarked = isMarked;
    this.hasFault = !faults.isEmpty();
    this.directory = directory;
    this.rehearsal = rehearsal;
    files = rehearsal == null ? List.of() : rehearsal.allNames().map(directory::resolve).toList();
    output = directory.resolveSibling(directory.getFileName() + ".trace");
    recording = new Recording(directory, output);
    List<String> options = new ArrayList<>(faults);
    options.add("--output=" + output);
    if (!files.isEmpty()) {
      files.forEach(file -> options.add("--trace-path=" + file));
      if (isMarked) {
        options.add("--trace-path=" + output);
      }
    }
    strace = attach(options);
    try {
      marks = FileChannel.open(output);
    } catch (IOException e) {
      detach(strace);
      throw e;
    }
    syncs = new MappedSyncs(directory, marks);
    OwnSyncs.listen(isMarked ? syncs : null);
  }

  /** Returns the reason why this process cannot be traced, if there is one. */
  public static Optional<String> findObstacle() {
    try {
      detach(attach(List.of("--output=/dev/null", "--trace-path=/dev/null", NO_FREE_SPACE)));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "strace 5.11 or later must be installed and allowed to trace: " + e.getMessage());
    }
  }

  /**
   * Starts to record, into a temporary file next to the directory. The traced code must reach the
   * directory by this absolute path. Its present files count as durable, and must not be open.
   */
  public static Trace start(Path directory) throws IOException {
    return new Trace(directory, List.of(), null, true);
  }

  /** Starts to record a repetition of the work in {@code rehearsal}, with a fault at one site. */
  public static Trace start(Path directory, Recording rehearsal, Fault fault, Fault.Site site)
      throws IOException {
    return new Trace(
        directory,
        fault == Fault.FULL_DISK
            ? List.of(fault.option(site), NO_FREE_SPACE)
            : List.of(fault.option(site)),
        fault.needsFileNames() ? rehearsal : null,
        !OtherCalls.covers(site.call()));
  }

  /**
   * Marks this moment. Marks are numbered from 0; the first must precede all use of the directory.
   */
  public void mark() {
    if (!isMarked) {
      return;
    }
    try {
      lookForOtherFiles(directory.toFile());
      marks.position(0);
      lookForOtherFiles(directory.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Ends the trace, and returns what it has recorded. The directory must be at rest.
   *
   * <p>The first trace of this process in which a mapped file is synced has no {@linkplain
   * Recording#cuts cuts}, because only later traces see such files. Repeat that work.
   *
   * @throws UntraceableException if the recording cannot follow a system call
   */
  public Recording finish() throws IOException {
    OwnSyncs.listen(null);
    detach(strace);
    try {
      recording.read(output, syncs.readings());
      if (!hasFault) {
        recording.requireNothingMissed();
      }
    } catch (UntraceableException e) {
      if (files.isEmpty()) {
        throw e;
      }
      // The rehearsal was traceable, so this is a rename of a file that the rehearsal did not have.
      recording.markIncomplete();
    }
    if (rehearsal != null && !recording.hasTemporaryFilesOf(rehearsal)) {
      recording.markIncomplete();
    }
    if (recording.syncsMappedFiles() && !OwnSyncs.isTrapped()) {
      recording.markIncomplete();
      try {
        OwnSyncs.trap();
      } catch (IOException e) {
        throw new UntraceableException("writes through a memory map: " + e.getMessage());
      }
    }
    return recording;
  }

  @Override
  public void close() throws IOException {
    OwnSyncs.listen(null);
    detach(strace);
    marks.close();
    Files.deleteIfExists(output);
  }

  private void lookForOtherFiles(File parent) {
    File[] children = files.isEmpty() ? null : parent.listFiles();
    if (children != null) {
      for (File child : children) {
        if (!files.contains(child.toPath())) {
          recording.markIncomplete();
        }
        lookForOtherFiles(child);
      }
    }
  }

  private static Process attach(List<String> options) throws IOException {
    if (Files.exists(Path.of("/proc/sys/kernel/yama"))) {
      letChildrenTrace();
    }
    List<String> command =
        new ArrayList<>(List.of("strace", "-f", "-xx", "-s", "67108864", "--signal=none"));
    command.add("--attach=" + ProcessHandle.current().pid());
    command.add("--trace=" + String.join(",", CALLS, READS, COPIES, OtherCalls.TRACED));
    command.add("--raw=" + READS);
    // A copy inside the kernel would hide the data. After this error, callers read and write
    // instead.
    command.add("--inject=" + COPIES + ":error=EINVAL");
    command.addAll(options);
    Process strace = new ProcessBuilder(command).redirectErrorStream(true).start();
    BufferedReader messages = strace.inputReader();
    List<String> complaints = new ArrayList<>();
    for (String line = messages.readLine(); line != null; line = messages.readLine()) {
      if (line.matches(".*Process \\d+ attached.*")) {
        // strace reports every new thread, and would stop the JVM if the pipe were full.
        Thread.ofPlatform()
            .daemon()
            .start(new FutureTask<>(() -> messages.transferTo(Writer.nullWriter())));
        return strace;
      }
      complaints.add(line);
    }
    throw new IOException(String.join(" ", complaints));
  }

  private static void detach(Process strace) {
    // Process.destroy would also close the pipe to which strace still writes.
    var _ = strace.toHandle().destroy();
    var _ = strace.onExit().join();
  }

  /**
   * Under Yama, which Ubuntu enables, a process must name those that may trace it. This process
   * names itself, which includes its descendants. If the call is refused, strace reports the
   * consequence.
   */
  static void letChildrenTrace() throws IOException {
    try {
      Libc.call("prctl", PR_SET_PTRACER, ProcessHandle.current().pid());
    } catch (UntraceableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
