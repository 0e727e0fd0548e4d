// The command line of the child process. Paths are absolute, so that neither PATH nor a later chdir affects them.

/** @import { Options } from "@evctl/validator" */
const { resolve } = require("node:path");
const { version } = require("../package.json");

/** @param {Options} options */
function commandOf({ binary, bundle, registry, topics = {}, unchecked = [], requireAll, args = [] }) {
  const chosen = binary || process.env.EVCTL_BINARY;
  const flags = [];
  if (bundle) flags.push(`--bundle=${resolve(bundle)}`);
  if (registry) flags.push(`--registry=${registry}`);
  if (requireAll) flags.push("--require-all");
  for (const [topic, subjects] of Object.entries(topics)) flags.push(`--topic=${topic}=${[subjects].flat().join(",")}`);
  for (const topic of unchecked) flags.push(`--unchecked=${topic}`);
  return { binary: chosen && resolve(chosen), args: ["serve", "--stdio", ...flags, ...args] };
}

function packagedBinary() {
  const { platform, arch } = process;
  const name = `@evctl/cli-${platform}-${arch}`;
  const windows = platform === "win32";
  try {
    return require.resolve(`${name}/bin/evctl${windows ? ".exe" : ""}`);
  } catch {
    const file = `evctl_${version}_${windows ? "windows" : platform}_${arch === "x64" ? "amd64" : arch}.npm.tgz`;
    throw new Error(`the package ${name} is missing; run "npm install --save-optional ./${file}", or set EVCTL_BINARY`);
  }
}

module.exports = { commandOf, packagedBinary };
