/** The tasks on connections: serving a client, reaching a peer, and shutting down. */
import type { Task } from '#minikv-checks/tasks/task'

/** A reader who knows Node's sockets may skip these. */
export const SOCKET_TASKS = [
  {
    checkpoint: '3a.1',
    file: 'connection.ts',
    names: ['serveConnection'],
    goal: 'Answer a client, one chunk at a time.',
    clauses: [
      {
        name: 'answers',
        fault: 'The client did not get exactly the replies to what it sent.',
        text: 'Each chunk goes to `respond` once, and the client gets every piece that `respond` yields, unchanged and in order. A chunk may yield any number of pieces, or none.',
        reason: 'A client waits forever for a reply that is missing, or takes the next reply in its place.',
      },
      {
        name: 'oneAtATime',
        fault: 'A chunk was handled out of turn.',
        text: "A connection's next chunk goes to `respond` only after the previous call has ended. Connections don't wait for each other.",
        reason:
          'A client matches replies to commands by their order alone, so a quick GET must not overtake its own slow SET, while other clients have no reason to wait.',
      },
      {
        name: 'writesFirst',
        fault: 'A reply was not written before the socket ended.',
        text: 'Each piece goes to `socket.write` before you ask for the next one, because `respond` may then call `socket.end()`.',
        reason: 'The server ends the socket right after its reply to QUIT, and a reply that is written later is lost.',
      },
      {
        name: 'staysOpen',
        fault: 'The server did not finish with the connection when the client did.',
        text: 'You keep reading until the client closes the connection, even after `respond` has ended your side. The promise then resolves.',
        reason:
          'A client uses one connection for many commands, and closing it while the client still sends can destroy the last replies.',
      },
    ],
    context:
      "The server calls this for each new connection. The socket's chunks are strings. `respond(chunk)` executes the chunk's commands, and `for await (const piece of respond(chunk))` gives you their replies, as strings to pass to `socket.write`. Until 3b.3, given code handles a connection that fails.",
    since: '0.9.0',
    isSkippable: true,
  },
  {
    checkpoint: '3b.3',
    file: 'connection.ts',
    names: ['serveConnection'],
    goal: 'Let a client leave at any moment, without losing a reply or hiding a bug.',
    clauses: [
      {
        name: 'answersHalfClosed',
        fault: 'A client that had finished sending did not get all of its replies.',
        text: 'A client that closes only its sending side still gets every reply, however slowly it reads.',
        reason: 'Its commands have taken effect, and without the replies it cannot know that.',
      },
      {
        name: 'ends',
        fault: 'The connection was not finished after its last reply.',
        text: 'After the last reply to such a client, you end your side too, and the promise resolves.',
        reason: 'Otherwise the client waits forever for the end of the replies, and the server never frees the socket.',
      },
      {
        name: 'survivesReset',
        fault: 'A failure of the connection is not handled.',
        text: "If the connection fails at any moment, the promise resolves. The socket always has a listener for `'error'`, even after that.",
        reason: 'An error that nothing handles ends the process, so any client could stop the server by crashing.',
        lesson: '#reset',
      },
      {
        name: 'hidesNoBug',
        fault: 'An error from respond did not reach the caller.',
        text: 'If `respond` throws while the connection works, the promise rejects with that error.',
        reason: 'A bug that is swallowed looks like a connection that hangs or closes for no reason.',
      },
    ],
    context:
      "The server now sets `allowHalfOpen`, so Node no longer ends your side for you, and given code no longer handles the socket's errors. A rejection ends the process. A connection that fails sets `socket.destroyed`, but so can leaving a plain `for await` over the socket. `socket.iterator({ destroyOnReturn: false })` leaves the socket open.",
    since: '0.9.0',
    isSkippable: true,
  },
  {
    checkpoint: '3b.4',
    file: 'pipeline.ts',
    names: ['executePipeline'],
    goal: 'Execute a pipeline as one request, with each reply in its place.',
    clauses: [
      {
        name: 'oneRequest',
        fault: 'The commands did not reach execute together and in order.',
        text: 'One call of `execute` gets all of the commands, in their order, and nothing else.',
        reason:
          'Separate requests either wait for a sync each, or run concurrently, and then a retry in a cluster can reorder them.',
      },
      {
        name: 'inPlace',
        fault: "The replies don't match the items.",
        text: "The result has one reply for each item, in the order of the items. A command's reply comes from `execute`, and any other item is its own reply.",
        reason: 'A client matches replies to commands by their order alone.',
      },
      {
        name: 'noEmptyRequest',
        fault: 'A request without any command was executed.',
        text: 'If no item is a command, `execute` is not called.',
        reason: 'PING and INFO must get an answer even while the disk is slow, or a cluster has no leader.',
      },
      {
        name: 'hidesNoBug',
        fault: 'An error from execute did not reach the caller.',
        text: 'If `execute` rejects, the promise rejects with that error.',
        reason: 'The server cannot know whether the commands took effect, so a reply that you make up may be false.',
      },
    ],
    context:
      "The server calls this with the parsed commands of each chunk. An item is a command for the store if `'name' in item`. Otherwise it is a reply already, such as `PONG`, or the error for an unknown command. `execute(commands)` sends one request to the store's owner, and resolves to one reply for each command.",
    since: '0.9.0',
    isSkippable: true,
  },
  {
    checkpoint: '4b',
    file: 'connection.ts',
    names: ['serveConnection'],
    goal: "Keep a client that doesn't read from filling the server's memory.",
    clauses: [
      {
        name: 'waits',
        fault: "Replies piled up for a client that wasn't reading.",
        text: 'While the socket is full, you ask `respond` for no further piece, even within one chunk.',
        reason:
          'Node keeps in memory whatever the client has not taken, and one chunk of GETs can ask for gigabytes of replies.',
      },
      {
        name: 'stopsReading',
        fault: 'The server kept reading while it was waiting.',
        text: 'While you wait, for the socket or for `respond`, you read no further chunks.',
        reason:
          'TCP slows a client down only if the server stops reading, and otherwise its commands pile up in memory.',
      },
      {
        name: 'resumes',
        fault: 'A wait for a slow client did not end cleanly.',
        text: 'When the client reads again, it gets every reply. A wait that has ended leaves no listener on the socket.',
        reason:
          'A slow client may fill its socket thousands of times, so a wait that never ends stalls it, and leftover listeners leak memory.',
      },
      {
        name: 'endsOnClose',
        fault: 'The promise did not resolve when the socket closed.',
        text: 'If the socket closes before or during a wait, with or without an error, the promise resolves.',
        reason:
          "A closed socket never emits 'drain', so code that waits only for that event hangs, and whatever should follow the connection's end never runs.",
      },
    ],
    context:
      "The socket is full from when `socket.write` returns `false` until it emits `'drain'`. You can also wait for each piece: `socket.write(piece, callback)` calls back once the operating system has taken the bytes, or the socket has closed, and passes an error if the write failed.",
    since: '0.9.0',
    isSkippable: true,
  },
  {
    checkpoint: '5a.3',
    file: 'reconnector.ts',
    names: ['Reconnector.constructor', 'Reconnector.socket'],
    goal: 'Replace a connection that has closed or gone silent.',
    clauses: [
      {
        name: 'onDemand',
        fault: 'The reconnector connected unasked, or returned the wrong socket.',
        text: '`socket()` returns the latest socket that `connect` has opened. Only `socket()` calls `connect`, so nothing connects while there is nothing to send.',
        reason: 'A link that connects by itself would keep calling a node that has left the cluster.',
      },
      {
        name: 'keeps',
        fault: 'A working connection was given up.',
        text: 'A connection stays in use while it is being opened, and for as long as the peer keeps sending.',
        reason: 'Each replacement of a healthy connection loses messages, which can cost the cluster its leader.',
      },
      {
        name: 'pauses',
        fault: 'The reconnector did not pause after a connection closed.',
        text: 'For about 100 ms (`RECONNECT_DELAY_MS`) after a socket has closed, `socket()` still returns that closed socket.',
        reason: 'Without a pause, a busy node opens a connection to a dead peer for nearly every message.',
      },
      {
        name: 'replaces',
        fault: 'A closed connection was not replaced.',
        text: 'The first call after that pause connects again, however the socket closed, and however often that has happened.',
        reason: 'A peer that restarts must receive this node’s messages soon, or it stays cut off from this node.',
      },
      {
        name: 'detectsSilence',
        fault: 'A silent connection was not destroyed at the right time.',
        text: 'You destroy a socket that has received nothing for about 1,500 ms (`SILENCE_MS_MAX`), counted from the call of `connect` or from its last data. It makes no difference whether this node is sending.',
        reason: 'A cut cable causes no error for minutes, and the socket accepts writes all that time.',
        lesson: '#silent-connections',
      },
    ],
    context:
      "Each link has one `Reconnector`. It calls `socket()` for each message, and drops the message if that socket has closed. `connect()` returns a new socket at once, which already has a listener for `'error'`. A healthy peer sends a byte every 400 ms, which arrives as a `'data'` event. `socket.destroy(error)` closes a socket, and the link prints that error. If you need the time, take it from `performance.now()`, because the system clock can jump.",
    since: '0.9.0',
    isSkippable: true,
  },
  {
    checkpoint: '6c',
    file: 'shutdown.ts',
    names: ['Shutdown.onIdle', 'Shutdown.onBusy', 'Shutdown.onClose', 'Shutdown.stop'],
    goal: 'Refuse new work, and finish the work in progress, within a deadline.',
    clauses: [
      {
        name: 'refuses',
        fault: 'The listener or an idle connection was not closed at the right time.',
        text: '`stop` closes the listener at once, and calls `hangUp` for each idle connection. Before `stop`, every connection stays open.',
        reason:
          'An idle client may stay for days, or begin a command just before the exit, and only hangUp lets its last replies arrive.',
      },
      {
        name: 'finishes',
        fault: 'A busy connection was not closed at the moment when it became idle.',
        text: 'A busy connection stays open until its next `onIdle`, which calls `hangUp` for it at once.',
        reason:
          'Closing sooner leaves an applied write unanswered, and closing later lets the client begin another command.',
      },
      {
        name: 'waits',
        fault: 'The shutdown did not end when the last connection closed.',
        text: '`stop` resolves as soon as every connection has closed, with or without an error.',
        reason: 'The process exits then, so resolving sooner loses replies, and resolving later delays every deploy.',
      },
      {
        name: 'givesUp',
        fault: 'The shutdown did not end at its deadline.',
        text: 'If a connection is still open 5 s (`DRAIN_TIMEOUT_MS`) after the call, `stop` resolves anyway. A jump of the system clock does not move that deadline.',
        reason: 'One client that never reads its reply must not keep the node from stopping.',
      },
      {
        name: 'forgets',
        fault: 'A closed socket stays in memory.',
        text: 'After `onClose`, you keep no reference to that socket.',
        reason: 'A server that remembers every connection that it ever had runs out of memory.',
      },
    ],
    context:
      "The server calls `onIdle` for a new connection, `onBusy` and `onIdle` around each chunk, and `onClose` when a connection closes, whether idle or busy. On a signal, it calls `stop` once, and exits when that resolves. Keep your state in the instance's fields, because the check creates a new `Shutdown` for each case. `listener.close()` refuses new connections, and the listener emits `'close'` once its last connection has closed. `hangUp(socket)` closes a connection after the replies that were written, and no later command of it is executed.",
    since: '0.9.0',
    isSkippable: true,
  },
] as const satisfies readonly Task[]
