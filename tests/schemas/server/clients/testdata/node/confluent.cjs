// Calls the registry at the URL in the argument with @confluentinc/schemaregistry.
const sr = require('@confluentinc/schemaregistry')
const { create, createFileRegistry } = require('@bufbuild/protobuf')
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt')
const { check, record, object } = require('./check.cjs')

// A new client has no cache that could answer for the server.
const client = () => new sr.SchemaRegistryClient({ baseURLs: [process.argv[2]] })
const code = (promise) => promise.catch((error) => error.errorCode)

async function calls() {
  const s = 'orders-value'
  const first = { schema: record('Order') }
  const second = { schema: record('Order', { name: 'n', type: 'int', default: 0 }), metadata: { properties: { owner: 'sales' } } }
  const breaking = { schema: record('Order', { name: 'm', type: 'int' }) }
  const { id, guid } = await client().registerFullResponse(s, first, false)
  const group = { compatibility: 'FULL', compatibilityGroup: 'major' }
  // Each row has the method, its arguments, the expected value and, optionally, the member that holds it.
  for (const [method, args, want, member] of [
    ['register', [s, first, false], id],
    ['registerFullResponse', [s, second, true], 2, 'version'],
    ['getBySubjectAndId', [s, id], first.schema, 'schema'],
    ['getByGuid', [guid], first.schema, 'schema'],
    ['getId', [s, first, false], id],
    ['getIdFullResponse', [s, first, false], guid, 'guid'],
    ['getLatestSchemaMetadata', [s], 2, 'version'],
    ['getSchemaMetadata', [s, 1, false], id, 'id'],
    ['getLatestWithMetadata', [s, { owner: 'sales' }, false], 2, 'version'],
    ['getAllVersions', [s], [1, 2]],
    ['getVersion', [s, first, false, false], 1],
    ['getAllSubjects', [], [s]],
    ['testCompatibility', [s, 1, second], true],
    ['testSubjectCompatibility', [s, breaking], false],
    ['updateCompatibility', [s, 'FULL'], 'FULL'],
    ['getCompatibility', [s], 'FULL'],
    ['updateDefaultCompatibility', ['BACKWARD'], 'BACKWARD'],
    ['getDefaultCompatibility', [], 'BACKWARD'],
    ['updateConfig', [s, group], 'major', 'compatibilityGroup'],
    ['getConfig', [s], 'major', 'compatibilityGroup'],
    ['updateDefaultConfig', [group], 'major', 'compatibilityGroup'],
    ['getDefaultConfig', [], 'FULL', 'compatibilityLevel'],
    ['deleteSubjectVersion', [s, 1, false], 1],
    ['deleteSubject', [s, false], [2]],
    ['deleteSubject', [s, true], [1, 2]],
  ]) {
    await check(method, want, async () => {
      const got = await client()[method](...args)
      return member ? got[member] : got
    })
  }
  await check('getAllVersions unknown', 40401, () => code(client().getAllVersions(s)))
  await check('register invalid', 42201, () => code(client().register(s, { schema: '{' }, false)))
  await client().register(s, first, false)
  await check('register incompatible', 409, () => code(client().register(s, breaking, false)))
}

async function roundTrips() {
  const id = { name: 'id', jsonName: 'id', number: 1, label: 1, type: 9 }
  const total = { name: 'total', jsonName: 'total', number: 2, label: 1, type: 11, typeName: '.shop.Money' }
  const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: [
    { name: 'money.proto', package: 'shop', syntax: 'proto3', messageType: [{ name: 'Money', field: [id] }] },
    { name: 'order.proto', package: 'shop', syntax: 'proto3', dependency: ['money.proto'], messageType: [{ name: 'First' }, { name: 'Order', field: [id, total] }] },
  ] }))
  for (const [schemaType, name, money, order] of [
    ['AVRO', 'shop.Money', record('Money'), record('Order', { name: 'total', type: 'shop.Money' })],
    ['JSON', 'money.json', object(), object({ total: { $ref: 'money.json' } })],
  ]) {
    await client().register(name, { schemaType, schema: money }, false)
    await client().register(`${schemaType}-value`, { schemaType, schema: order, references: [{ name, subject: name, version: 1 }] }, false)
  }
  const event = { id: 'o', total: { id: 'm' } }
  const message = create(registry.getMessage('shop.Order'), event)
  const latest = { useLatestVersion: true }
  for (const [topic, how, Serializer, Deserializer, conf, value] of [
    ['AVRO', 'latest', sr.AvroSerializer, sr.AvroDeserializer, latest, event],
    ['JSON', 'latest', sr.JsonSerializer, sr.JsonDeserializer, { ...latest, validate: true }, event],
    ['PROTOBUF', 'registered', sr.ProtobufSerializer, sr.ProtobufDeserializer, { autoRegisterSchemas: true, registry }, message],
    ['PROTOBUF', 'looked up', sr.ProtobufSerializer, sr.ProtobufDeserializer, { registry }, message],
    ['PROTOBUF', 'latest', sr.ProtobufSerializer, sr.ProtobufDeserializer, { ...latest, registry }, message],
  ]) {
    for (const [place, schemaIdSerializer] of [['prefix', sr.PrefixSchemaIdSerializer], ['header', sr.HeaderSchemaIdSerializer]]) {
      await check(`${topic} round trip with a reference, ${how}, ${place}`, ['o', 'm', place === 'header'], async () => {
        const headers = {}
        const payload = await new Serializer(client(), sr.SerdeType.VALUE, { ...conf, schemaIdSerializer }).serialize(topic, value, headers)
        const got = await new Deserializer(client(), sr.SerdeType.VALUE, {}).deserialize(topic, payload, headers)
        return [got.id, got.total.id, '__value_schema_id' in headers]
      })
    }
  }
}

calls().then(roundTrips)
