/** minikv: a small key-value service. The program starts here. */

async function main(): Promise<void> {
  // Step 1a: read commands from standard input, and print their replies.
}

function fail(error: Error): void {
  console.error(`minikv: ${error.message}`)
  if (error.cause !== undefined) console.error(`caused by ${error.cause}`)
  process.exit(1)
}

main().catch(fail)
