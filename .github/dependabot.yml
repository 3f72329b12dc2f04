# SPDX-License-Identifier: Apache-2.0
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      patches: {update-types: [patch]}
  - package-ecosystem: gomod
    directory: /benchmarks/clusters
    schedule: {interval: monthly}
  - package-ecosystem: npm
    directory: /benchmarks/clusters/agent
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
