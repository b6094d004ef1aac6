internal import LiveActivity

/// An HTTP response of the send or token endpoint. The body is JSON.
package struct FCMResponse: Hashable, Sendable {
    package let status: Int
    package let body: [UInt8]
    package let retryAfterSeconds: Int?
    /// How long the server should hold the response back.
    package internal(set) var delayMilliseconds: Int = 0

    init(status: Int, _ value: JSONValue, retryAfterSeconds: Int? = nil) {
        var writer = JSONWriter()
        writer.value(value)
        self.status = status
        body = writer.bytes
        self.retryAfterSeconds = retryAfterSeconds
    }
}
