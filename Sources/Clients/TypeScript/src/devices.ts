type Environment = "sandbox" | "production" | "development";

/** A change to a device. Absent fields stay as they are. */
export interface Device {
  user?: string;
  device: string;
  os_version?: string;
  language?: string;
  activities_enabled?: boolean;
  frequent_updates?: boolean;
  topics?: readonly string[];
  add_topics?: readonly string[];
  remove_topics?: readonly string[];
  topic_prefixes?: readonly string[];
  cards?: readonly { activity: string; instance?: number; generation?: number }[];
  start_token?: string;
  attributes_type?: string;
  ordinary_token?: string;
  environment?: Environment;
}

interface ListedToken {
  kind: string;
  /** Abbreviated. */
  token: string;
  attributes_type: string;
  registered_at_ms: number;
  quarantine: string;
  environment: string;
}

interface ListedDevice {
  user: string;
  device: string;
  os_version: string;
  language: string;
  activities_enabled: boolean | null;
  frequent_updates: boolean | null;
  topics: string[];
  tokens: ListedToken[];
}

export interface DevicePage {
  devices: ListedDevice[];
  total: number;
  /** The `cursor` of the next page, or null after the last. */
  next: string | null;
}

interface Card {
  user?: string;
  device?: string;
  /** Default: 1, as for events. null means the latest. */
  instance?: number | null;
  generation?: number;
}

export interface TokenRegistration extends Card {
  environment?: Environment;
}

export interface TokenRemoval extends Card {
  token?: string;
  reason?: "dismissed" | "ended";
}
