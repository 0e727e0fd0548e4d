// Calls the registry at the URL in the argument with @kafkajs/confluent-schema-registry.
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
const { check, record, object } = require('./check.cjs')

// A new client has no cache that could answer for the server.
const client = () => new SchemaRegistry({ host: process.argv[2] })

const formats = [
  ['AVRO', 'shop.Money', record('Money'), record('Order', { name: 'total', type: 'shop.Money' })],
  ['JSON', 'urn:shop:money', JSON.stringify({ $id: 'urn:shop:money', ...JSON.parse(object()) }), object({ total: { $ref: 'urn:shop:money' } })],
  ['PROTOBUF', 'money.proto', 'syntax = "proto3"; package shop; message Money { string id = 1; }',
    'syntax = "proto3"; package shop; import "money.proto"; message Order { string id = 1; Money total = 2; }'],
]

async function main() {
  for (const [type, name, money, order] of formats) {
    const subject = `${type}-money`
    const plain = { type, schema: money }
    const { id } = await client().register(plain, { subject })
    await check(`${type} register again`, id, async () => (await client().register(plain, { subject })).id)
    await check(`${type} getLatestSchemaId`, id, () => client().getLatestSchemaId(subject))
    await check(`${type} getRegistryId`, id, () => client().getRegistryId(subject, 1))
    await check(`${type} getRegistryIdBySchema`, id, () => client().getRegistryIdBySchema(subject, plain))
    await check(`${type} round trip`, { id: 'm' }, async () => client().decode(await client().encode(id, { id: 'm' })))
    const event = { id: 'o', total: { id: 'm' } }
    await check(`${type} round trip with a reference`, event, async () => {
      const referring = await client().register({ type, schema: order, references: [{ name, subject, version: 1 }] }, { subject: `${type}-order` })
      return client().decode(await client().encode(referring.id, event))
    })
  }
  const register = (schema, compatibility) => client().register({ type: 'AVRO', schema }, { subject: 'carts', compatibility })
  await register(record('Cart'), 'FULL')
  await check('register under another compatibility', true, () => register(record('Cart'), 'NONE').catch((e) => /does not match/.test(e.message)))
  await check('register incompatible', 409, () => register(record('Cart', { name: 'n', type: 'int' }), 'FULL').catch((e) => e.status))
  await check('getSchema unknown', 404, () => client().getSchema(9999).catch((e) => e.status))
}

main()
