/**
 * The route's commands that the walk leaves out, by the test that runs them. Each has a piece of that test's code, which
 * runs the command or calls its function. For a command that names a step, the test may use another step. None of them
 * depends on an earlier experiment.
 */
export const TESTED_ELSEWHERE: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'test/site/dev-server.test.ts': { 'npm start': 'inBrowser(serveSite' },
  'test/site/box-office.test.ts': { 'npm run box-office -- --naive': "[...BOX_OFFICE, '--naive']" },
  'test/tooling/integration/box-office.test.ts': {
    'npm run box-office': 'startBoxOffice()',
    'npm run box-office mine': "[...BOX_OFFICE, 'mine']",
  },
  'test/tooling/integration/exercise-purpose.test.ts': { 'npm run kv mine': "recordFirstCall('7.4')" },
  'test/tooling/integration/minikv-command.test.ts': {
    'npm run minikv': 'start(COMMAND)',
    'npm run minikv run': "[...COMMAND, 'run'",
    'npm run minikv hint': "['hint', /^You have no task yet",
    'npm run learn': "'chapters/commands/learn.ts'",
    'npm install': "npm('install'", // in the exported project, like the next
    'npm test': "npm('test'",
  },
  'test/smoke/cluster.test.ts': { 'npm run kv': 'new ClusterCommand(' },
  'test/minikv/integration/core-walk.test.ts': {
    'npm run minikv next': 'await next(root',
    'npm run minikv solve': 'solve(root)',
  },
  'test/minikv/book/skipping.test.ts': {
    'npm run minikv next 1b.1': 'next(root, { target',
    'npm run minikv next 3a.2': 'next(root, { target',
  },
  'test/minikv/integration/subcommands.test.ts': {
    'npm run minikv start 2a': "'start 2a'",
    'npm run minikv start 5a.4': "'start 2a'",
    'npm run minikv compare 1a.2': "'compare 1b'",
    'npm run minikv check 1a.2': "'check 1b'",
    'npm run minikv check 7e': "'check 1b'",
    'npm run minikv export ../my-minikv': "'export my-minikv'",
  },
  'test/minikv/integration/route.test.ts': {
    'npm run minikv check 7d -- --name=linearizable --seeds=50': "reader.run('npm run minikv check'",
  },
  'test/minikv/integration/real-cluster.test.ts': { 'npm run minikv bench': 'await bench(' },
  'test/01-message-passing/book/demo.test.ts': {
    'npm run chapter 1': 'golden/demo.txt',
    'npm run chapter 1 -- --seed=7': 'seed: 7',
  },
  'test/02-serialization/book/demo.test.ts': { 'npm run chapter 2': 'golden/demo.txt' },
  'test/02-serialization/book/programs.test.ts': {
    'npx tsx -C mine-2.8 test/show.ts erased-seat': "['erased-seat', erasedSeat]",
  },
  'test/02-serialization/integration/etcd-proxy.test.ts': {
    'etcd --data-dir .data/etcd': 'EtcdServers.start()',
    'npx tsx -C mine-2.8 test/02-serialization/play/etcd-proxy.ts 2479 2379': "PROXY, '0', String(etcd)",
    'etcdctl --endpoints 127.0.0.1:2479 put G7 Ada': 'etcdctl(proxy, `put ',
    'etcdctl --endpoints 127.0.0.1:2479 put G7 --ignore-value': ' --ignore-value`',
    'etcdctl --endpoints 127.0.0.1:2379 get globe/G7': 'etcdctl(etcd, `get globe/',
  },
  'test/03-networking/book/demo.test.ts': { 'npm run chapter 3': 'golden/demo.txt' },
  'test/04-actors/book/demo.test.ts': {
    'npm run chapter 4': 'golden/demo.txt',
    'npm run chapter 4 -- --failures=12': "failures: '12'",
  },
  'test/05-raft/book/demo.test.ts': { 'npm run chapter 5': 'golden/demo.txt' },
  'test/minikv/integration/demo-scenes.test.ts': { 'npm run chapter 5 mine': 'await raftDemo(' },
  'test/06-resilience/book/demo.test.ts': { 'npm run chapter 6': 'golden/demo.txt' },
  'test/07-key-value-service/book/demo.test.ts': { 'npm run chapter 7': 'golden/demo.txt' },
}
