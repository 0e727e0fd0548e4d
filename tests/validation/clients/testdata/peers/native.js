// native.js SCHEMA EVENT N: validates the parsed event N times with ajv.
const Ajv = require("ajv");

const [schema, event, turns] = process.argv.slice(2).map((text) => JSON.parse(text));
const validate = new Ajv().compile(schema);
for (let turn = 0; turn < turns; turn++) {
  if (!validate(event)) throw new Error(JSON.stringify(validate.errors));
}
