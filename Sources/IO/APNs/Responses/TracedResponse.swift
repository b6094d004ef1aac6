package import CarillonDelivery
internal import CarillonHTTP2

/// An APNs response that is kept for traces. Its headers are parsed only when a trace is requested.
package struct TracedResponse: Sendable {
    /// The key, version and destination of the request.
    package let subject: PushSubject
    /// The HTTP status.
    package let status: UInt16
    /// Apple's reason for a rejection; empty if there is none.
    package let reason: String
    /// When the response arrived, in milliseconds since 1970.
    package let atMilliseconds: Int64
    let headers: HeaderBlock

    /// The identifying headers that the response has. Broadcasts have `apns-request-id` in place of `apns-id`.
    package var identifiers: [(header: String, value: String)] {
        let names: [StaticString] = ["apns-id", "apns-request-id", "apns-unique-id"]
        return names.compactMap { name in
            headers[name].map { (name.description, String(decoding: $0.prefix(64), as: UTF8.self)) }
        }
    }
}

/// Chooses which responses to keep for traces: the first `limit` acceptances and the first `limit` rejections of each
/// version of a key. The rest of a large audience is skipped cheaply, and cannot evict the responses of other events.
struct ResponseSampler {
    static let limit: Int = 16

    /// How many responses were seen, by a hash of key, version and result. A collision restarts a count, which only
    /// keeps more responses.
    private var counts: [(hash: UInt64, count: Int)] = Array(repeating: (0, 0), count: 1_024)

    mutating func keeps(_ subject: PushSubject, isAccepted: Bool) -> Bool {
        let version: UInt64 = subject.sequence << 1 | (isAccepted ? 1 : 0)
        let hash: UInt64 = subject.keyHandle &* 0xD6E8_FEB8_6659_FD93 &+ version &* 0x9E37_79B9_7F4A_7C15
        let slot = Int(hash >> 54)
        if counts[slot].hash != hash { counts[slot] = (hash, 0) }
        counts[slot].count += 1
        return counts[slot].count <= Self.limit
    }
}
