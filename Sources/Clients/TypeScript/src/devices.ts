type Environment = "sandbox" | "production" | "development";
type CardStatus = "running" | "dismissed" | "closed" | "ended" | "vanished" | "removed";

/** A change to a device. Absent fields stay as they are. */
export interface Device {
  user?: string;
  device: string;
  os_version?: string;
  language?: string;
  activities_enabled?: boolean;
  frequent_updates?: boolean;
  muted?: boolean;
  topics?: readonly string[];
  add_topics?: readonly string[];
  remove_topics?: readonly string[];
  end_topics?: readonly string[];
  mute_topics?: readonly string[];
  unmute_topics?: readonly string[];
  topic_prefixes?: readonly string[];
  cards?: readonly { activity: string; instance?: number; generation?: number; status?: CardStatus }[];
  start_token?: string;
  attributes_type?: string;
  ordinary_token?: string;
  environment?: Environment;
  /**
   * An Android device's FCM token or Firebase installation ID.
   * A device that has APNs tokens keeps them and ignores this, unless `os_version` is like "Android 15".
   */
  fcm_token?: string;
}

interface ListedToken {
  /** start, ordinary or fcm. */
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
  /** Empty while the device has no token. */
  platform: "ios" | "android" | "";
  os_version: string;
  language: string;
  activities_enabled: boolean | null;
  frequent_updates: boolean | null;
  topics: string[];
  muted: boolean | null;
  muted_topics: string[];
  tokens: ListedToken[];
}

export type DeviceFilter = { user?: string; device?: string; topic?: string; cursor?: string | null; limit?: number };

export interface DevicePage {
  devices: ListedDevice[];
  total: number;
  /** The `cursor` of the next page, or null after the last. */
  next: string | null;
}

export interface CardHolder {
  user?: string;
  device?: string;
  /** null is the latest. Default: the client's `default_instance`. */
  instance?: number | null;
}

interface Card extends CardHolder {
  generation?: number;
}

export interface TokenRegistration extends Card {
  /** The `run` of `put` that the card belongs to. The client's `default_instance` then does not apply. */
  run?: string | number;
  environment?: Environment;
}

export interface TokenRemoval extends Card {
  token?: string;
  reason?: "dismissed" | "ended";
}
