// The driver of the TypeScript client; see driver in clients_test.go.
import { createInterface } from "node:readline";
import * as client from "../../../examples/clients/client.js";

function decode(text: string): client.Bytes {
  return text === "-" ? null : Buffer.from(text, "base64");
}

function parse(text: string): client.KafkaRecord {
  const [topic, value, ...rest] = text.split(",");
  const headers: client.Header[] = [];
  for (let i = 0; i < rest.length; i += 2) headers.push([rest[i], decode(rest[i + 1])]);
  const key = headers.at(-1)?.[0] === "KEY" ? headers.pop()?.[1] : undefined;
  return { topic, value: decode(value), headers, key };
}

function rule(verdict: client.Verdict): string {
  return verdict.valid ? "valid" : String(verdict.faults?.[0].rule);
}

async function ask(records: client.KafkaRecord[]): Promise<string> {
  try {
    if (records.length > 1) return (await validator.validateBatch(records)).map(rule).join(" ");
    await validator.validate(records[0].topic, records[0].value, records[0].headers, records[0].key);
    return "valid";
  } catch (error) {
    if (error instanceof client.InvalidRecord) return rule(error.verdict);
    if (error instanceof client.ServerUnavailable) return "unavailable";
    if (error instanceof client.ValidationError) return "refused";
    throw error;
  }
}

const validator = new client.Validator(process.argv[2], Number(process.argv[3]));
async function main(): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const [turns, ...fields] = line.split(" ");
    const records = fields.map(parse);
    if (turns === "0") {
      const burst = await Promise.all(records.map((record) => ask([record])));
      console.log([...new Set(burst)].join(" "));
      continue;
    }
    for (let turn = 1; turn < Number(turns); turn++) await ask(records);
    console.log(await ask(records));
  }
}
main().finally(() => validator.close());
