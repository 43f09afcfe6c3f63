/** The hardened version, which the page offers for use at work. */
export * from '#actors/voicemail.hardened.node'
