/** Looks inside the reader's objects, for the clauses about memory. */
import { Session } from 'node:inspector'
import { outsideHosts } from '#sim/host-process.node'

/** Returns the values of an object's own fields. Only the inspector can read the private ones. */
export function fieldsOf(object: object): unknown[] {
  return outsideHosts(() => {
    const session = new Session()
    // On the same thread, the inspector answers before `post` returns.
    const ask = (method: string, parameters: object) => {
      let answer: object | undefined
      session.post(method, parameters, (_, result) => {
        answer = result
      })
      return Object(answer)
    }
    const fields = Object.values(object)
    session.connect()
    Reflect.set(globalThis, 'minikvInspected', { object, fields })
    try {
      const { objectId } = ask('Runtime.evaluate', { expression: 'minikvInspected.object' }).result
      const { privateProperties = [] } = ask('Runtime.getProperties', { objectId, ownProperties: true })
      const functionDeclaration = '(field) => minikvInspected.fields.push(field)'
      for (const { value = {} } of privateProperties)
        ask('Runtime.callFunctionOn', { objectId, functionDeclaration, arguments: [value] })
      return fields
    } finally {
      Reflect.deleteProperty(globalThis, 'minikvInspected')
      session.disconnect()
    }
  })
}
