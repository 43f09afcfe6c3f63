/** `--port` with a node that was started by hand. The node is a fake. */
import { expect, test } from 'vitest'
import { KvProcess } from './kv-process.ts'

test.each(['backup -', 'user add ada', 'status'])(
  'kv %s advises --host if the node that responds has a name such as db1',
  async (command) => {
    const kv = new KvProcess()
    kv.respond = (request) =>
      request === 'GET 127.0.0.1:9000/cluster' ? [200, { id: 'db1', members: [{ id: 'db1' }] }] : 0
    await expect(kv.run(...command.split(' '), '--port', '7000')).rejects.toThrow(
      'db1 responds, but --port finds only members named a to g: use --host 127.0.0.1:9000',
    )
  },
)
