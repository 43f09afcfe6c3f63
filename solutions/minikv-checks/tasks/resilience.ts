/** The tasks of stage 6: deadlines, load shedding and retries. */
import type { Task } from '#minikv-checks/tasks/task'

/** A checkpoint's tasks are in the order in which a reader does them. */
export const RESILIENCE_TASKS = [
  {
    checkpoint: '6a.1',
    file: 'deadline.ts',
    names: ['withTimeout'],
    goal: 'Stop waiting for work that takes too long.',
    clauses: [
      {
        name: 'settles',
        fault: 'The promise did not settle with the right result at the right time.',
        text: 'If `work` resolves or rejects within `ms` milliseconds, the returned promise does the same at once. Otherwise it resolves to `undefined` at that time.',
        reason:
          'Every request waits here, so its client would wait beyond the deadline, or miss a result or an error that came in time.',
      },
      {
        name: 'clearsTimer',
        fault: 'A timer was left running.',
        text: 'No timer remains once the returned promise has settled.',
        reason:
          'Every request would leave a timer behind, which holds memory under load, and keeps the process alive until it fires.',
      },
      {
        name: 'ignoresLate',
        fault: 'A rejection was left unhandled.',
        text: 'Work that ends late has no effect here. Work that rejects, early or late, causes no unhandled rejection.',
        reason:
          'Node ends the process at an unhandled rejection, so one failed request would take down the whole node.',
      },
    ],
    context:
      "`ClusterNode` calls this with the promise of a request's replies, and may wait for the same promise several times. `ms` is at least 1.",
  },
  {
    checkpoint: '6a.2',
    file: 'load-shedder.ts',
    names: ['LoadShedder.constructor', 'LoadShedder.admit'],
    goal: 'Refuse the requests for which the node has no room.',
    clauses: [
      {
        name: 'admits',
        fault: 'A request within the limit did not get its result.',
        text: 'While fewer than `limit` requests are in progress, `admit` starts the new one at once, and resolves or rejects as `run` does. A request counts as one, however many commands it has.',
        reason: 'A node that has room would refuse work, or execute a request without giving its client the outcome.',
      },
      {
        name: 'refuses',
        fault: 'A request over the limit was not refused correctly.',
        text: 'A request that arrives while `limit` others are in progress gets `NOTDONE` for each of its commands, without waiting, and never takes effect.',
        reason:
          'Requests would pile up in an overloaded node until all of them time out, and a client can retry safely only if each command gets a NOTDONE that is true.',
      },
      {
        name: 'frees',
        fault: 'A request that had ended still took up a place.',
        text: "A request's place becomes free however the request ends.",
        reason:
          'Each place that leaks is gone until a restart, so the node would end up refusing every request while it is idle.',
      },
    ],
    context:
      '`ClusterNode` passes every request through one `LoadShedder`, whose limit is 500. `run()` hands the request to the leader, and resolves to its replies. `errorReply(code, message)` creates an error reply.',
  },
  {
    checkpoint: '6b',
    file: 'retry.ts',
    names: ['submit'],
    goal: 'Get a request through a failover, without causing a retry storm.',
    clauses: [
      {
        name: 'promptly',
        fault: 'The request or its result was not passed on at once and unchanged.',
        text: 'The first attempt is made at once, every attempt sends the same request, and `submit` returns the replies as soon as they arrive.',
        reason:
          "Any extra wait slows down every request, and the cluster can't recognize a changed request as a copy, so it would apply the write twice.",
        lesson: '#deduplication',
      },
      {
        name: 'retries',
        fault: 'The retries are not timed correctly.',
        text: 'If an attempt never left the node, or the route has changed since it left, another follows within `BACKOFF_MS_MAX`, which is 800 ms. The waits are partly random, and grow from about `BACKOFF_MS_MIN`, which is 200 ms.',
        reason:
          'Without timely retries, requests fail at every change of leader, and without growing, random waits, they all hit the new leader at once.',
        lesson: '#retry-storm',
      },
      {
        name: 'noCopies',
        fault: 'A write was sent twice on the same route.',
        text: 'A write that has left is not sent again while its route stays the same.',
        reason:
          'On an unchanged route, the write is slow and not lost, so each copy adds load to a leader that is already behind.',
        lesson: '#retry-storm',
      },
      {
        name: 'oneDeadline',
        fault: 'The request did not end at its deadline with the right errors.',
        text: 'All attempts share one deadline, `DEADLINE_MS` after the call, even if the system clock jumps. Each command then gets `NOTDONE` if the request can never take effect, and otherwise `UNCERTAIN`.',
        reason:
          "A client relies on a true answer at the deadline: after a false NOTDONE it retries and the write applies twice, and after a needless UNCERTAIN it can't retry at all.",
        lesson: '#notdone-after-retries',
      },
    ],
    context:
      '`ClusterNode` calls this for each request that it admits. `connection.sendToLeader(request)` makes an attempt, and returns whether it left the node. `connection.route()` returns a string that changes whenever an attempt may have been lost. `waitForResult(ms)` resolves to the replies of any attempt so far, or to `undefined` after `ms`. You also need `request.commands`, `errorReply(code, message)`, and `performance.now()` for the time in milliseconds.',
  },
] as const satisfies readonly Task[]
