// Only type-checked: CommonJS and ES modules see the same classes, and the DOM's AbortSignal fits.
import { Carillon } from "carillon-client";

export async function use(signal: AbortSignal): Promise<Carillon[]> {
  const imported = await import("carillon-client");
  const carillon = new Carillon("http://127.0.0.1:7781", { app: "football" });
  await carillon.topicSize("team.a", { signal });
  return [carillon, new imported.Carillon("http://127.0.0.1:7781", { app: "football" })];
}
