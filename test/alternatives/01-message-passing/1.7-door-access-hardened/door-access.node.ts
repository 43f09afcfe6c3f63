/** The hardened version, which the page offers for use at work. */
export * from '#message-passing/door-access.hardened.node'
