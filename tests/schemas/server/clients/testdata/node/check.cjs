const { deepStrictEqual } = require('node:assert')

// Prints "ok NAME" or "FAIL NAME: REASON". Values are compared as JSON.
exports.check = async (name, want, call) => {
  try {
    deepStrictEqual(JSON.parse(JSON.stringify(await call())), want)
    console.log('ok', name)
  } catch (error) {
    console.log(`FAIL ${name}: ${String(error).replace(/\s+/g, ' ')}`)
  }
}

exports.record = (name, ...fields) =>
  JSON.stringify({ type: 'record', name, namespace: 'shop', fields: [{ name: 'id', type: 'string' }, ...fields] })

exports.object = (properties) =>
  JSON.stringify({ type: 'object', properties: { id: { type: 'string' }, ...properties } })
