// Prints the CPU seconds of a put among concurrent calls, and in a list. bench_puts.py runs it.
import { Carillon, events } from "carillon-client";

const [url, count] = [process.argv[2], Number(process.argv[3])];
const client = new Carillon(url, { app: "cricket", token: process.env.TOKEN });
const names = Array.from({ length: count }, (_, number) => `typescript/${number}`);

async function seconds(work) {
  await work(1); // warms up
  const began = process.cpuUsage();
  await work(2);
  const { user, system } = process.cpuUsage(began);
  return (user + system) / 1e6 / count;
}

const concurrent = await seconds((step) => Promise.all(names.map((name) => client.put(name, { step }))));
const listed = await seconds((step) => client.publish(names.map((name) => events.put(name, { step }))));
console.log(concurrent, listed);
