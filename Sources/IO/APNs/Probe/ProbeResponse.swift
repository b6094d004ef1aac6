public import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Loops

/// What APNs responded to a request of `APNsProbe`.
public struct ProbeResponse: Sendable {
    /// The HTTP status and APNs' reason.
    public var response: ProviderResponse
    /// The `apns-id` header.
    public var id: String?
    /// The `apns-unique-id` header, which only the sandbox sends.
    public var uniqueID: String?
    /// The number of channels, if the body is a list of them; 0 for an empty body, and otherwise nil.
    public var channelCount: Int?
    /// How far the local clock is ahead of the `Date` header; nil without that header.
    public var clockAheadSeconds: Int64?

    /// The clock difference from which a node reports `clock-skew`.
    public static var skewSecondsMin: Int64 { ClockSkew.skewSecondsMin }

    /// Creates a response without headers.
    public init(response: ProviderResponse) { self.response = response }

    init(_ response: ClientResponse) {
        self.response = ResponseReader.read(response)
        id = response.headers.text("apns-id")
        uniqueID = response.headers.text("apns-unique-id")
        channelCount = ResponseBody.channels(in: response.body)?.count
        let date = response.headers["date"].flatMap { HTTPDate.seconds($0) }
        clockAheadSeconds = date.map { Clock.wallMilliseconds() / 1000 - $0 }
    }
}
