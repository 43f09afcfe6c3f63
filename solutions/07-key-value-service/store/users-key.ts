/** The names of the keys that hold the cluster's users: `quorum:users:{0}`, `quorum:users:{1}` and so on. */

export const USERS_KEY_PREFIX = 'quorum:users:'

/**
 * Matches a users key. These keys are exempt from the quota, so that an operator can revoke a user's access even when
 * the cluster is full. The pattern is therefore part of the log format (see `quota`).
 */
export const USERS_KEY = new RegExp(`^${USERS_KEY_PREFIX}\\{\\d{1,4}\\}$`)
