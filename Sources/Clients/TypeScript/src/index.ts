export type { Activity, ActivityFilter, ActivityPage, CardVerdict, Funnel, Moved } from "./activities.js";
export type { CallOptions } from "./calls.js";
export { Carillon, type ClientOptions } from "./client.js";
export type { CardHolder, Device, DeviceFilter, DevicePage, TokenRegistration, TokenRemoval } from "./devices.js";
export { BatchError, CarillonError, RefusedError, UnavailableError, WebhookError } from "./errors.js";
export {
  type Alert,
  type CarillonEvent,
  type EndOptions,
  type EntryOptions,
  events,
  type PutOptions,
  type StartOptions,
  type Target,
  type TimelineEntry,
  type UpdateOptions,
} from "./events.js";
export { type PhoneJwtOptions, signPhoneJwt } from "./phones.js";
export type { Ack, Finding, Outcome, State } from "./results.js";
export { verifyWebhook, type WebhookMessage } from "./webhooks.js";
