/** Lists the first five topics and recipients. */
interface ScheduledStart {
  id: string;
  not_before_ms: number;
  topics: string[];
  topic_count: number;
  /** `device` is empty for all devices of the user. */
  recipients: { user: string; device: string }[];
  recipient_count: number;
}

interface LostPlan {
  kind: "start" | "update" | "end" | "timeline";
  id: string;
  due_at_ms: number;
}

interface ListedActivity {
  activity: string;
  instance: number;
  /** scheduled, live, ended, lost or none. */
  status: string;
  updated_at_ms: number;
  token_count: number;
  scheduled_count: number;
  /** The earliest 20. */
  scheduled: ScheduledStart[];
  /** The time of a scheduled end. */
  ends_at_ms?: number;
  lost_count?: number;
  /** The earliest 20 plans that a recovery or restore has dropped. */
  lost?: LostPlan[];
  /** Only the status `lost` lists channels. */
  is_channel?: boolean;
}

export type ActivityFilter = {
  prefix?: string;
  status?: "scheduled" | "live" | "ended" | "lost";
  cursor?: string | null;
  limit?: number;
};

export interface ActivityPage {
  activities: ListedActivity[];
  /** The `cursor` of the next page, or null after the last. */
  next: string | null;
}

/** `timeline` is absent if the node reports none. */
export type Moved = { starts: number; timeline?: "moved" | "stayed" };

export type CardVerdict =
  | { keep: false; reason: string }
  | { keep: true; payload?: object; timestamp?: number; began?: number };

/** Counts the devices of all starts of the latest instance. The steps are cumulative. */
export interface Funnel {
  targeted: number;
  sent: number;
  accepted: number;
  on_channel: number;
  on_android: number;
  token_reported: number;
  dismissed: number;
  unknown: number;
  /** By reason, such as no-start-token. */
  failed: Record<string, number>;
  in_progress: boolean;
  topics: string[];
  channel_id: string;
  /** Why iPhones got update tokens: limit, reserved or unavailable. */
  no_channel?: string;
}

interface Token {
  kind: string;
  /** Abbreviated. */
  token: string;
  user: string;
  device: string;
  registered_at_ms: number;
  /** It lacks the latest state. */
  behind: boolean;
  android: boolean;
  quarantine: string;
  environment: string;
}

interface Start {
  user: string;
  device: string;
  instance: number;
  state: string;
  since_ms: number;
  reason: string;
  /** Why the device has or lacks a card now. */
  card: string;
}

interface ReportedEntry {
  /** The ID of the event that it becomes. */
  id: string;
  at_ms: number;
  event: "update" | "end";
  alert: boolean;
  /** pending, published, or why the entry or its alert was left out. */
  result: string;
  handled_at_ms?: number;
}

/** Lists up to 100 tokens, 100 starts and 20 scheduled starts. */
export interface Activity {
  activity: string;
  instance: number;
  /** live, ended, or none before the first event. */
  state: string;
  token_count: number;
  tokens: Token[];
  starts: Start[];
  funnel: Funnel | null;
  scheduled_count: number;
  scheduled: ScheduledStart[];
  /** The time of a scheduled end, or 0. */
  ends_at_ms: number;
  /** `id` is that of the event that carried it. */
  timeline: { id: string; entries: ReportedEntry[] } | null;
}

/** Fills in what a node omits: false flags, zero counts, and empty strings and lists. */
export function readActivity(fields: Activity): Activity {
  const { activity, instance = 1, state, token_count = 0, funnel = null, scheduled_count = 0, scheduled = [] } = fields;
  const { ends_at_ms = 0, timeline = null } = fields;
  const tokens = (fields.tokens ?? []).map(readToken);
  const starts = (fields.starts ?? []).map(readStart);
  const future = { scheduled_count, scheduled, ends_at_ms, timeline };
  return { activity, instance, state, token_count, tokens, starts, funnel, ...future };
}

function readToken(fields: Token): Token {
  const { kind, token, user = "", device = "", registered_at_ms = 0 } = fields;
  const { behind = false, android = false, quarantine = "", environment = "" } = fields;
  return { kind, token, user, device, registered_at_ms, behind, android, quarantine, environment };
}

function readStart({
  user = "",
  device = "",
  instance = 0,
  state,
  since_ms = 0,
  reason = "",
  card = "",
}: Start): Start {
  return { user, device, instance, state, since_ms, reason, card };
}
