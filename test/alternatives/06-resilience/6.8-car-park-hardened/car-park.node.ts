/** The hardened version, which the page offers for use at work. */
export * from '#resilience/car-park.hardened.node'
