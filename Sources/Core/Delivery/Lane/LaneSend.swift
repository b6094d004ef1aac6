/// Identifies one request of a lane until it gets a response or fails. A table never reuses an ID.
public struct SendID: RawRepresentable, Hashable, Sendable {
    /// The lane's slot and a serial number. Only `LaneTable` interprets it.
    public let rawValue: UInt64

    /// Wraps the `rawValue` of an ID that a `LaneTable` issued.
    public init(rawValue: UInt64) {
        self.rawValue = rawValue
    }
}

/// A group of an app's lanes that share one connection pool on a sending loop.
public struct LaneGroup: Hashable, Sendable {
    /// Separates lanes by risk, so that bad tokens or stuck requests do not break the connections of other lanes.
    public enum Trust: UInt8, Sendable, CaseIterable {
        /// APNs has accepted a request for the token before.
        case proven
        /// APNs has not accepted a request for the token yet.
        case new
        /// APNs has not accepted a request for the token yet, and the token's producer has supplied many bad tokens.
        case doubtful
        /// Connections repeatedly fell silent while the lane's request was open, so the request may be the cause.
        case stuck
        /// The token belongs to the app's other APNs environment, which has a host of its own.
        case otherEnvironment
    }

    /// Index of the app in the node's configuration.
    public var app: UInt16
    /// Whether its lanes send to channels rather than tokens. An app may use a separate host for channels.
    public var broadcast: Bool
    /// Which class of lanes the group holds. Channels count as proven from the start.
    public var trust: Trust

    /// Makes a lane group.
    public init(app: UInt16, broadcast: Bool, trust: Trust = .proven) {
        self.app = app
        self.broadcast = broadcast
        self.trust = trust
    }

    /// Makes the `proven` group of the destination's app: that for channels or that for tokens, by its kind.
    public init(_ destination: Destination) {
        self.init(app: destination.app, broadcast: destination.kind == .channel)
    }

    var index: Int {
        if trust == .otherEnvironment { return Int(app) * 7 + 6 }
        let position = trust == .stuck ? (broadcast ? 5 : 4) : broadcast ? 3 : Int(trust.rawValue)
        return Int(app) * 7 + position
    }
}

/// A request to send now. Exactly one of `LaneTable.answered` and `LaneTable.failed` must follow.
package struct LaneSend {
    package let id: SendID
    package let destination: Destination
    package let shared: SharedItem
}

/// How a request ended without a response.
public enum SendFailure: UInt8, Hashable, Sendable {
    /// APNs has certainly not processed it: REFUSED_STREAM, above the last stream of a GOAWAY, or never written.
    case unprocessed
    /// The request may or may not have been processed: connection lost, time-out, or reset with another code.
    case unknown
    /// The request may or may not have been processed, and its connection was closed because it stopped responding.
    case silenced
}
