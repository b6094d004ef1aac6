import { fromBase64, toBase64, utf8 } from "./encoding.js";

export interface PhoneJwtOptions {
  app: string;
  user: string;
  device: string;
  /**
   * The topics that the device may follow. An entry covers that name and those below it after a `/`. It is a prefix if
   * it is empty or ends in `/`, `.`, `:` or `*`, where `match*` is the prefix `match`.
   */
  topics?: readonly string[];
  /** The activities and channels that it may use, written like `topics`. */
  activities?: readonly string[];
  /** Default: 3600. */
  ttl_s?: number;
  /** Default: HS256. */
  algorithm?: "HS256" | "ES256" | "EdDSA" | "RS256";
}

const TTL_S_MAX = 86_400;
const SECRET_BYTES_MIN = 32;
const ALGORITHMS = new Map([
  ["HS256", { name: "HMAC", hash: "SHA-256" }],
  ["ES256", { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" }],
  ["EdDSA", { name: "Ed25519" }],
  ["RS256", { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" }],
]);

/** Lets one device register itself. `key` is the text of the HS256 secret, or a PKCS #8 private key in PEM. */
export async function signPhoneJwt(key: string, options: PhoneJwtOptions): Promise<string> {
  const { app, user, device, topics = [], activities = [], ttl_s = 3600, algorithm = "HS256" } = options;
  if (!Array.isArray(topics) || !Array.isArray(activities)) {
    throw new TypeError("topics and activities must be lists of names or prefixes");
  }
  if (typeof user !== "string" || typeof device !== "string" || !device) {
    throw new TypeError("user and device must be strings, and device must not be empty");
  }
  if (!(ttl_s > 0 && ttl_s <= TTL_S_MAX)) throw new RangeError(`ttl_s must be 1 to ${TTL_S_MAX}, not ${ttl_s}`);
  const parameters = ALGORITHMS.get(algorithm);
  if (!parameters) throw new TypeError("algorithm must be HS256, ES256, EdDSA or RS256");
  const signer = algorithm === "HS256" ? await importSecret(key, parameters) : await importPrivateKey(key, parameters);
  const exp = Math.floor(Date.now() / 1000 + ttl_s);
  const claims = { aud: "carillon", app, sub: user, device, exp, topics, activities };
  const signed = [{ alg: algorithm, typ: "JWT" }, claims]
    .map((part) => base64url(utf8(JSON.stringify(part))))
    .join(".");
  return `${signed}.${base64url(new Uint8Array(await crypto.subtle.sign(parameters, signer, utf8(signed))))}`;
}

async function importSecret(key: string, parameters: Algorithm): Promise<CryptoKey> {
  const secret = utf8(key.trim());
  if (secret.length < SECRET_BYTES_MIN || key.trim().startsWith("-----")) {
    throw new TypeError(`HS256 needs a secret of at least ${SECRET_BYTES_MIN} bytes. For a PEM key, set algorithm.`);
  }
  return crypto.subtle.importKey("raw", secret, parameters, false, ["sign"]);
}

async function importPrivateKey(key: string, parameters: Algorithm): Promise<CryptoKey> {
  const body = /-----BEGIN PRIVATE KEY-----([^-]+)-----END PRIVATE KEY-----/.exec(key)?.[1];
  if (!body) throw new TypeError("key must be an unencrypted PKCS #8 private key in PEM, as `openssl pkey` writes it");
  try {
    return await crypto.subtle.importKey("pkcs8", fromBase64(body), parameters, false, ["sign"]);
  } catch (cause) {
    throw new TypeError(`key is not a private key for ${parameters.name}`, { cause });
  }
}

function base64url(bytes: Uint8Array): string {
  return toBase64(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}
