// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.KvRequests;
import io.cairn.internal.MessageWriter;
import io.cairn.kernel.command.Command.AlarmCommand;
import io.cairn.kernel.command.Command.ArchiveTimeline;
import io.cairn.kernel.command.Command.Auth;
import io.cairn.kernel.command.Command.ClusterVersion;
import io.cairn.kernel.command.Command.Compaction;
import io.cairn.kernel.command.Command.DeleteRange;
import io.cairn.kernel.command.Command.DowngradeInfo;
import io.cairn.kernel.command.Command.InitialUsers;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.kernel.command.Command.LeaseGrant;
import io.cairn.kernel.command.Command.LeaseRevoke;
import io.cairn.kernel.command.Command.MemberAttributes;
import io.cairn.kernel.command.Command.PluginLogin;
import io.cairn.kernel.command.Command.Put;
import io.cairn.kernel.command.Command.RaiseLevel;
import io.cairn.kernel.command.Command.ReplacePermissions;
import io.cairn.kernel.command.Command.Txn;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;

/** Defines each command's protobuf message and its field number in the envelope. */
final class CommandBodies {
  private static final int PUT = 4;
  private static final int DELETE_RANGE = 5;
  private static final int TXN = 6;
  private static final int COMPACTION = 7;
  private static final int LEASE_GRANT = 8;
  static final int LEASE_REVOKE = 9;
  private static final int ALARM = 10;
  private static final int LEASE_CHECKPOINT = 11;
  private static final int CLUSTER_VERSION = 1300;
  private static final int MEMBER_ATTRIBUTES = 1301;
  private static final int DOWNGRADE_INFO = 1302;

  /** Field numbers from here on are Cairn's own, not etcd's. */
  private static final int RAISE_LEVEL = 3000;

  private static final int ARCHIVE_TIMELINE = 3001;
  private static final int CONDITIONAL_CHECKPOINT = 3002;
  private static final int PLUGIN_LOGIN = 3003;
  private static final int INITIAL_USERS = 3004;
  private static final int REPLACE_PERMISSIONS = 3005;
  private static final int RAISE_REVISION = 3010;

  private CommandBodies() {}

  /** The field number of the command within an envelope. */
  static int field(Command<?> command) {
    return switch (command) {
      case Put _ -> PUT;
      case DeleteRange _ -> DELETE_RANGE;
      case Txn _ -> TXN;
      case Compaction _ -> COMPACTION;
      case LeaseGrant _ -> LEASE_GRANT;
      case LeaseRevoke _ -> LEASE_REVOKE;
      case LeaseCheckpoint checkpoint ->
          checkpoint.decidedInTerm() == 0 ? LEASE_CHECKPOINT : CONDITIONAL_CHECKPOINT;
      case ArchiveTimeline _ -> ARCHIVE_TIMELINE;
      case PluginLogin _ -> PLUGIN_LOGIN;
      case InitialUsers _ -> INITIAL_USERS;
      case ReplacePermissions _ -> REPLACE_PERMISSIONS;
      case AlarmCommand _ -> ALARM;
      case MemberAttributes _ -> MEMBER_ATTRIBUTES;
      case ClusterVersion _ -> CLUSTER_VERSION;
      case DowngradeInfo _ -> DOWNGRADE_INFO;
      case Command.RaiseRevision _ -> RAISE_REVISION;
      case RaiseLevel _ -> RAISE_LEVEL;
      case Auth(var request) -> AuthBodies.number(request);
    };
  }

  /** Writes the command's message, without the field tag and length prefix. */
  static void write(MessageWriter out, Command<?> command) {
    switch (command) {
      case Put put -> OperationCodec.write(out, put.request());
      case DeleteRange delete -> OperationCodec.write(out, delete.request());
      case Txn txn -> OperationCodec.write(out, txn.request());
      case Compaction(CompactRequest request) -> {
        out.flag(2, request.physical());
        out.number(1, request.revision());
      }
      case LeaseGrant grant -> {
        out.number(2, grant.id());
        out.number(1, grant.ttlSeconds());
      }
      case LeaseRevoke revoke -> {
        out.number(3, revoke.grantIndex());
        out.number(2, revoke.decidedInTerm());
        out.number(1, revoke.id());
      }
      case LeaseCheckpoint checkpoint -> {
        out.number(3, checkpoint.newestGrant());
        out.number(2, checkpoint.decidedInTerm());
        for (LeaseCheckpoint.Remaining lease : checkpoint.leases().reversed()) {
          long end = out.size();
          out.number(2, lease.ttlSeconds());
          out.number(1, lease.id());
          out.message(1, end);
        }
      }
      case AlarmCommand alarm -> {
        out.constant(3, alarm.alarm().kind());
        out.number(2, alarm.alarm().memberId());
        out.constant(1, alarm.action());
      }
      case MemberAttributes member -> {
        out.number(4, member.featureLevel());
        out.text(3, member.version());
        long end = out.size();
        out.texts(2, member.clientUrls());
        out.text(1, member.name());
        out.message(2, end);
        out.number(1, member.memberId());
      }
      case ArchiveTimeline(long id) -> out.number(1, id);
      case PluginLogin(var login) -> AuthBodies.write(out, login);
      case InitialUsers(var changes) -> AuthBodies.write(out, changes);
      case ReplacePermissions replace -> AuthBodies.write(out, replace.grant());
      case Command.RaiseRevision(long target) -> out.number(1, target);
      case RaiseLevel(int level) -> out.number(1, level);
      case Auth(var request) -> AuthBodies.write(out, request);
      case ClusterVersion version -> out.text(1, version.version());
      case DowngradeInfo(String target) -> {
        out.text(2, target);
        out.flag(1, !target.isEmpty());
      }
    }
  }

  /**
   * Decodes the command that has the given field number. Throws if this member does not know the
   * number.
   */
  static Command<?> read(int field, WireCursor in) {
    return switch (field) {
      case PUT -> new Put(KvRequests.put(in));
      case DELETE_RANGE -> new DeleteRange(KvRequests.delete(in));
      case TXN -> new Txn(KvRequests.txn(in, Integer.MAX_VALUE));
      case COMPACTION -> new Compaction(KvRequests.compact(in));
      case LEASE_GRANT -> {
        long[] numbers = numbers(in, 2);
        yield new LeaseGrant(numbers[2], numbers[1]);
      }
      case LEASE_REVOKE -> {
        long[] numbers = numbers(in, 3);
        yield new LeaseRevoke(numbers[1], numbers[2], numbers[3]);
      }
      case LEASE_CHECKPOINT -> OlderForms.ofCheckpoint(readCheckpoint(in, false).leases());
      case CONDITIONAL_CHECKPOINT -> readCheckpoint(in, true);
      case ARCHIVE_TIMELINE -> new ArchiveTimeline(in.lastVarint(0x08, 0));
      case PLUGIN_LOGIN -> new PluginLogin(AuthBodies.readLogin(in));
      case INITIAL_USERS -> new InitialUsers(AuthBodies.readAll(in));
      case REPLACE_PERMISSIONS -> AuthBodies.readReplacement(in);
      case ALARM -> readAlarm(in);
      case MEMBER_ATTRIBUTES -> readAttributes(in);
      case RAISE_REVISION -> new Command.RaiseRevision(in.lastVarint(0x08, 0));
      case RAISE_LEVEL -> new RaiseLevel(in.toInt(in.lastVarint(0x08, 0)));
      case CLUSTER_VERSION -> {
        String version = "";
        while (in.hasMore()) {
          int tag = in.tag();
          if (tag != 0x0a) {
            throw CommandCodec.unexpected(in, tag);
          }
          version = in.bytes().toUtf8();
        }
        yield new ClusterVersion(version);
      }
      case DOWNGRADE_INFO -> {
        boolean enabled = false;
        String target = "";
        while (in.hasMore()) {
          int tag = in.tag();
          switch (tag) {
            case 0x08 -> enabled = in.bool();
            case 0x12 -> target = in.bytes().toUtf8();
            default -> in.skip(tag);
          }
        }
        yield new DowngradeInfo(enabled ? target : "");
      }
      default -> {
        if (AuthBodies.has(field)) {
          yield new Auth(AuthBodies.read(field, in));
        }
        throw in.malformed("this member does not support command type '" + field + "'");
      }
    };
  }

  /**
   * Reads a message whose fields 1 to {@code last} are all numeric. The result is indexed by field
   * number.
   */
  private static long[] numbers(WireCursor in, int last) {
    long[] numbers = new long[last + 1];
    while (in.hasMore()) {
      int tag = in.tag();
      int field = tag >>> 3;
      if ((tag & 7) != 0 || field > last) {
        throw CommandCodec.unexpected(in, tag);
      }
      numbers[field] = in.varint();
    }
    return numbers;
  }

  private static AlarmCommand readAlarm(WireCursor in) {
    Alarm.Action action = Alarm.Action.GET;
    long member = 0;
    Alarm.Kind kind = Alarm.Kind.NONE;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> action = in.constant(Alarm.Action.values());
        case 0x10 -> member = in.varint();
        case 0x18 -> kind = in.constant(Alarm.Kind.values());
        default -> in.skip(tag);
      }
    }
    return new AlarmCommand(action, new Alarm(member, kind));
  }

  private static LeaseCheckpoint readCheckpoint(WireCursor in, boolean conditional) {
    List<LeaseCheckpoint.Remaining> leases = new ArrayList<>();
    long term = 0;
    long grant = 0;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x0a -> {
          long[] numbers = numbers(WireCursor.strict(in.bytes()), 2);
          leases.add(new LeaseCheckpoint.Remaining(numbers[1], numbers[2]));
        }
        case 0x10 -> term = in.varint();
        case 0x18 -> grant = in.varint();
        default -> in.skip(tag);
      }
    }
    if (conditional != (term != 0)) {
      throw in.malformed("the conditions of a checkpoint do not match its command type");
    }
    return new LeaseCheckpoint(leases, term, grant);
  }

  private static MemberAttributes readAttributes(WireCursor in) {
    long id = 0;
    String name = "";
    List<String> urls = new ArrayList<>();
    String version = "";
    int level = 0;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case 0x08 -> id = in.varint();
        case 0x1a -> version = in.bytes().toUtf8();
        case 0x20 -> level = in.toInt(in.varint());
        case 0x12 -> {
          WireCursor attributes = WireCursor.strict(in.bytes());
          while (attributes.hasMore()) {
            int inner = attributes.tag();
            switch (inner) {
              case 0x0a -> name = attributes.bytes().toUtf8();
              case 0x12 -> urls.add(attributes.bytes().toUtf8());
              default -> attributes.skip(inner);
            }
          }
        }
        default -> in.skip(tag);
      }
    }
    return new MemberAttributes(id, name, urls, version, level);
  }
}
