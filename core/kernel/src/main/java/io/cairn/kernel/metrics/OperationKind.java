// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.metrics;

import io.cairn.kernel.command.Command;
import io.cairn.spi.store.AuthRequest;

/** The kinds of operations with separate metrics, and their names in etcd's metrics. */
public enum OperationKind {
  RANGE("Range"),
  READ_ONLY_TXN("ReadonlyTxn"),
  PUT("Put"),
  DELETE_RANGE("DeleteRange"),
  TXN("Txn"),
  COMPACTION("Compaction"),
  LEASE_GRANT("LeaseGrant"),
  LEASE_REVOKE("LeaseRevoke"),
  LEASE_CHECKPOINT("LeaseCheckpoint"),
  ALARM("Alarm"),
  MEMBER_ATTRIBUTES("ClusterMemberAttrSet"),
  CLUSTER_VERSION("ClusterVersionSet"),
  DOWNGRADE_INFO("DowngradeInfoSet"),
  FEATURE_LEVEL("FeatureLevelSet"),
  ARCHIVE_TIMELINE("ArchiveTimelineSet"),
  AUTHENTICATE("Authenticate"),
  AUTH_ENABLE("AuthEnable"),
  AUTH_DISABLE("AuthDisable"),
  USER_ADD("AuthUserAdd"),
  USER_DELETE("AuthUserDelete"),
  USER_CHANGE_PASSWORD("AuthUserChangePassword"),
  USER_GRANT_ROLE("AuthUserGrantRole"),
  USER_REVOKE_ROLE("AuthUserRevokeRole"),
  ROLE_ADD("AuthRoleAdd"),
  ROLE_DELETE("AuthRoleDelete"),
  ROLE_GRANT_PERMISSION("AuthRoleGrantPermission"),
  ROLE_REVOKE_PERMISSION("AuthRoleRevokePermission");

  private final String label;

  OperationKind(String label) {
    this.label = label;
  }

  /** Returns the name of this operation kind in metric labels. */
  public String label() {
    return label;
  }

  /** The kind of a command. */
  public static OperationKind of(Command<?> command) {
    return switch (command) {
      case Command.Put _ -> PUT;
      case Command.DeleteRange _ -> DELETE_RANGE;
      case Command.Txn _ -> TXN;
      case Command.Compaction _, Command.RaiseRevision _ -> COMPACTION;
      case Command.LeaseGrant _ -> LEASE_GRANT;
      case Command.LeaseRevoke _ -> LEASE_REVOKE;
      case Command.LeaseCheckpoint _ -> LEASE_CHECKPOINT;
      case Command.ArchiveTimeline _ -> ARCHIVE_TIMELINE;
      case Command.PluginLogin _ -> AUTHENTICATE;
      case Command.InitialUsers _ -> of(new AuthRequest.Enable());
      case Command.ReplacePermissions replace -> of(replace.grant());
      case Command.AlarmCommand _ -> ALARM;
      case Command.MemberAttributes _ -> MEMBER_ATTRIBUTES;
      case Command.ClusterVersion _ -> CLUSTER_VERSION;
      case Command.DowngradeInfo _ -> DOWNGRADE_INFO;
      case Command.RaiseLevel _ -> FEATURE_LEVEL;
      case Command.Auth(AuthRequest request) -> of(request);
    };
  }

  private static OperationKind of(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Authenticate _ -> AUTHENTICATE;
      case AuthRequest.Enable _ -> AUTH_ENABLE;
      case AuthRequest.Disable _ -> AUTH_DISABLE;
      case AuthRequest.UserAdd _ -> USER_ADD;
      case AuthRequest.UserDelete _ -> USER_DELETE;
      case AuthRequest.UserChangePassword _ -> USER_CHANGE_PASSWORD;
      case AuthRequest.UserGrantRole _ -> USER_GRANT_ROLE;
      case AuthRequest.UserRevokeRole _ -> USER_REVOKE_ROLE;
      case AuthRequest.RoleAdd _ -> ROLE_ADD;
      case AuthRequest.RoleDelete _ -> ROLE_DELETE;
      case AuthRequest.RoleGrantPermission _ -> ROLE_GRANT_PERMISSION;
      case AuthRequest.RoleRevokePermission _ -> ROLE_REVOKE_PERMISSION;
      case AuthRequest.Status _,
          AuthRequest.UserGet _,
          AuthRequest.UserList _,
          AuthRequest.RoleGet _,
          AuthRequest.RoleList _ ->
          throw new IllegalArgumentException(
              "'" + request + "' is read-only and cannot be proposed");
    };
  }
}
