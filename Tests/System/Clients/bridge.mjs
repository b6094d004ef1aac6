// Lets the Python tests call the TypeScript client: each line of input is a call, and gets a line of output.
import { createInterface } from "node:readline";
import { Carillon, events, signPhoneJwt, verifyWebhook } from "carillon-client";

Math.random = () => 0; // begin with the first node

function revive(_, value) {
  if (value?.$date !== undefined) return new Date(value.$date);
  if (value?.$bytes !== undefined) return Buffer.from(value.$bytes, "hex");
  return value;
}

function flatten(_, value) {
  if (value instanceof Error) return { ...value, name: value.name, message: value.message };
  return value instanceof Map ? [...value] : value;
}

function gather(client, method, calls) {
  return Promise.allSettled(calls.map((values) => client[method](...values)));
}

const clients = [];
let warnings;
console.warn = (text) => warnings.push(text);
const functions = {
  signPhoneJwt,
  verifyWebhook,
  cpuSeconds: () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6,
  connect: (...values) => clients.push(new Carillon(...values)) - 1,
  call: (index, method, ...values) =>
    method === "gather" ? gather(clients[index], ...values) : clients[index][method](...values),
  event: (kind, ...values) => events[kind](...values),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...values] = JSON.parse(line, revive);
  let response;
  warnings = [];
  try {
    response = { result: await functions[name](...values) };
  } catch (error) {
    response = { error };
  }
  console.log(JSON.stringify({ ...response, warnings }, flatten));
}
