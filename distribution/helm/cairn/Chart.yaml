# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: cairn
description: A replicated key-value store that speaks etcd's v3 API
type: application
# The minor version is the number of Cairn's release.
version: 0.10.0
appVersion: 0.1.0
keywords: [etcd, key-value, raft, postgresql]
