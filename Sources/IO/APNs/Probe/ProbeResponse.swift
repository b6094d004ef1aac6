package import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Loops

/// What APNs responded to a request of `APNsProbe`.
package struct ProbeResponse: Sendable {
    /// The HTTP status and APNs' reason.
    package var response: ProviderResponse
    /// The `apns-id` header.
    package var id: String?
    /// The `apns-unique-id` header, which only the sandbox sends.
    package var uniqueID: String?
    /// The number of channels, if the body is a list of them; 0 for an empty body, and otherwise nil.
    package var channelCount: Int?
    /// How far the local clock is ahead of the `Date` header; nil without that header.
    package var clockAheadSeconds: Int64?

    /// The clock difference from which a node reports `clock-skew`.
    package static var skewSecondsMin: Int64 { ClockSkew.skewSecondsMin }

    /// Creates a response without headers.
    package init(response: ProviderResponse) { self.response = response }

    init(_ response: ClientResponse) {
        self.response = ResponseReader.read(response)
        id = response.headers.text("apns-id")
        uniqueID = response.headers.text("apns-unique-id")
        channelCount = ResponseBody.channels(in: response.body)?.count
        let date = response.headers["date"].flatMap { HTTPDate.seconds($0) }
        clockAheadSeconds = date.map { Clock.wallMilliseconds() / 1000 - $0 }
    }
}
