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

interface ListedActivity {
  activity: string;
  instance: number;
  /** scheduled, live, ended or none. */
  status: string;
  updated_at_ms: number;
  token_count: number;
  scheduled_count: number;
  /** The earliest 20. */
  scheduled: ScheduledStart[];
}

export type ActivityFilter = {
  prefix?: string;
  status?: "scheduled" | "live" | "ended";
  cursor?: string | null;
  limit?: number;
};

export interface ActivityPage {
  activities: ListedActivity[];
  /** The `cursor` of the next page, or null after the last. */
  next: string | null;
}

export type CardVerdict = { keep: false; reason: string } | { keep: true; payload?: object; timestamp?: number };
