// Only type-checked, against the installed package and without the DOM's types.
import { type Ack, BatchError, Carillon, events, verifyWebhook } from "carillon-client";

interface Score {
  home: number;
}

export async function use(score: Score, headers: Record<string, string | string[] | undefined>): Promise<unknown> {
  const carillon = new Carillon(["http://127.0.0.1:7781"], { app: "football", token: "token" });
  const start = { attributes_type: "Match", attributes: { teams: "A v B" }, topics: ["team.a"] };
  const ack: Ack = await carillon.start("match/7", score, { ...start, alert: { title: "Kick-off", body: "A v B" } });
  await carillon.update({ channel: "match/7" }, score, { revision: new Date() });
  await carillon.publish([events.end("match/7")]).catch((error) => error instanceof BatchError && error.errors.size);
  await carillon.registerDevices([{ device: "pixel", fcm_token: "token" }]);
  (await carillon.listActivities({ status: "lost" })).activities[0]?.lost?.map((plan) => plan.due_at_ms);
  await carillon.update("match/7", score, { timeout_s: 2, instance: (await carillon.state("match/7"))?.instance });
  await verifyWebhook("secret", new ArrayBuffer(0), headers);
  const platforms: ("ios" | "android" | "" | undefined)[] = [
    (await carillon.listDevices({ user: "anna" })).devices[0].platform,
    (await verifyWebhook("secret", "{}", headers)).data.platform,
  ];
  const timeline = [events.at(new Date(), undefined, { alert: { title: "Soon" } }), events.at(new Date(), score)];
  await carillon.update({ channel: "match/7" }, score, { timeline });
  new Carillon("http://127.0.0.1:7781", { app: "a", headers: { "X-Key": "key" }, default_instance: 1 });
  const starts: number = await carillon.moveSchedule("match/7", new Date(), { id: "start" });
  const moved = await carillon.moveSchedule("match/7", new Date(), { with_timeline: true });
  await carillon.update("match/7", { starts }, { stale_after_s: 60, stale_from_event: moved.timeline === "moved" });
  const plan = [events.at(new Date(), undefined, { alert: { title: "Soon" }, alert_id: "soon" })];
  const { cards } = await carillon.put("match/7", score, { run: 7, timeline: plan, ignore_changes: ["at"] });
  await carillon.publish([events.put("a", { more: cards + 1 }, start), events.end("a", score, { missing_ok: true })]);
  // @ts-expect-error A put is for an activity.
  await carillon.put({ channel: "match/7" }, score);
  // @ts-expect-error A put names its run instead.
  await carillon.put("match/7", score, { instance: 1 });
  // @ts-expect-error An end has no future.
  await carillon.end("match/7", score, { timeline });
  // @ts-expect-error Only a start replaces a run.
  await carillon.update("match/7", score, { replace: true });
  // @ts-expect-error A start needs an alert.
  await carillon.start("match/7", score, start);
  // @ts-expect-error The priority is 5 or 10.
  await carillon.update("match/7", score, { priority: 7 });
  // @ts-expect-error A state is an object.
  await carillon.update("match/7", "1:0");
  // @ts-expect-error An end has no audience.
  await carillon.end("match/7", score, { topics: ["team.a"] });
  // @ts-expect-error A device needs its ID.
  await carillon.registerDevices([{ user: "anna" }]);
  return [platforms, (await carillon.outcome(ack)).final, (await verifyWebhook("secret", "{}", headers)).data.app];
}
