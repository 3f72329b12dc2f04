// SPDX-License-Identifier: Apache-2.0
/** A login plugin that checks passwords against an htpasswd file. */
@NullMarked
package com.example.htpasswd;

import org.jspecify.annotations.NullMarked;
