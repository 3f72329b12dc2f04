// SPDX-License-Identifier: Apache-2.0
/** An archive plugin that stores a continuous backup in a database, through JDBC. */
@NullMarked
package com.example.sqlfile;

import org.jspecify.annotations.NullMarked;
