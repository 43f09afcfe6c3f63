/**
 * The route's commands that the walk leaves out, by the test that runs them. For a command that names a step, that test
 * may use another step. None of them depends on an earlier experiment.
 */
export const TESTED_ELSEWHERE: Readonly<Record<string, readonly string[]>> = {
  'test/site/dev-server.test.ts': ['npm start'],
  'test/site/box-office.test.ts': ['npm run box-office -- --naive'],
  'test/tooling/integration/box-office.test.ts': ['npm run box-office', 'npm run box-office mine'],
  'test/tooling/integration/exercise-purpose.test.ts': ['npm run kv mine'],
  'test/tooling/integration/minikv-command.test.ts': [
    ...['npm run minikv', 'npm run minikv run', 'npm run learn'],
    ...['npm install', 'npm test'], // in the exported project
  ],
  'test/smoke/cluster.test.ts': ['npm run kv'],
  'test/minikv/integration/core-walk.test.ts': ['npm run minikv next', 'npm run minikv solve'],
  'test/minikv/book/skipping.test.ts': ['npm run minikv next 1b.1', 'npm run minikv next 3a.2'],
  'test/minikv/integration/subcommands.test.ts': [
    ...['npm run minikv start 2a', 'npm run minikv start 5a.4', 'npm run minikv compare 1a.2'],
    ...['npm run minikv check 1a.2', 'npm run minikv check 7e', 'npm run minikv export ../my-minikv'],
  ],
  'test/minikv/integration/route.test.ts': ['npm run minikv check 7d -- --name=linearizable --seeds=50'],
  'test/minikv/integration/real-cluster.test.ts': ['npm run minikv bench'],
  'test/01-message-passing/book/demo.test.ts': ['npm run chapter 1', 'npm run chapter 1 -- --seed=7'],
  'test/02-serialization/book/demo.test.ts': ['npm run chapter 2'],
  'test/02-serialization/book/programs.test.ts': ['npx tsx -C mine-2.8 test/show.ts erased-seat'],
  'test/02-serialization/integration/etcd-proxy.test.ts': [
    'etcd --data-dir .data/etcd',
    'npx tsx -C mine-2.8 test/02-serialization/play/etcd-proxy.ts 2479 2379',
    'etcdctl --endpoints 127.0.0.1:2479 put G7 Ada',
    'etcdctl --endpoints 127.0.0.1:2479 put G7 --ignore-value',
    'etcdctl --endpoints 127.0.0.1:2379 get globe/G7',
  ],
  'test/03-networking/book/demo.test.ts': ['npm run chapter 3'],
  'test/04-actors/book/demo.test.ts': ['npm run chapter 4', 'npm run chapter 4 -- --failures=12'],
  'test/05-raft/book/demo.test.ts': ['npm run chapter 5'],
  'test/minikv/integration/demo-scenes.test.ts': ['npm run chapter 5 mine'],
  'test/06-resilience/book/demo.test.ts': ['npm run chapter 6'],
  'test/07-key-value-service/book/demo.test.ts': ['npm run chapter 7'],
}
