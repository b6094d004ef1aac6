internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives

/// Converts an HTTP/2 response into the `ProviderResponse` that Delivery classifies.
enum ResponseReader {
    /// Extracts the status, reason and `retry-after`. The body of a success is not read.
    static func read(_ response: ClientResponse) -> ProviderResponse {
        let status = UInt16(clamping: response.status)
        if (200..<300).contains(response.status) { return ProviderResponse(status: status) }
        let (reason, timestamp) = ResponseBody.reason(in: response.body)
        return ProviderResponse(
            status: status, reason: reason.map { Reason($0) },
            retryAfterMilliseconds: response.headers["retry-after"].flatMap { seconds($0) }.map { $0 * 1000 },
            sinceMilliseconds: timestamp.map(WallTime.init(milliseconds:)))
    }

    /// Parses `retry-after` as a number of seconds, capped at a day; nil for anything else, such as a date.
    static func seconds(_ text: ArraySlice<UInt8>) -> Int64? {
        guard (1...9).contains(text.count) else { return nil }
        var value: Int64 = 0
        for byte in text {
            guard (0x30...0x39).contains(byte) else { return nil }
            value = value * 10 + Int64(byte - 0x30)
        }
        return min(value, 86_400)
    }
}
