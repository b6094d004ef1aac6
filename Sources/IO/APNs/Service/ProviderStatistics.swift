public import CarillonDelivery
public import Codes

/// What the APNs side of a node did so far and has under way; at most a tenth of a second old.
public struct ProviderStatistics: Sendable {
    /// One connection at the moment of the snapshot.
    public struct Connection: Sendable, Hashable {
        /// Requests under way.
        public var streamsInUse: Int
        /// Requests that may be under way at once now.
        public var streamsAllowed: Int
    }

    /// How often a response was given.
    public struct ResponseCount: Sendable, Hashable {
        /// The HTTP status.
        public var status: UInt16
        /// Apple's reason; empty when there was none.
        public var reason: String
        /// How often.
        public var count: UInt64
    }

    /// A connection that was replaced because its requests were not served.
    public struct Replacement: Sendable, Hashable {
        /// The connection's number in the notices.
        public var connection: UInt64
        /// Why, in words.
        public var reason: String
        /// When, in milliseconds since 1970.
        public var atMilliseconds: Int64
    }

    /// A period in which every attempt has failed.
    public struct Problem: Sendable, Hashable {
        /// For how long.
        public var milliseconds: Int64
        /// What went wrong last, in words.
        public var reason: String
    }

    /// A period in which APNs has refused all of an app's pushes or all of its broadcasts.
    public struct Refusals: Sendable, Hashable {
        /// For how long none was accepted.
        public var milliseconds: Int64
        /// The reason of the last refusal.
        public var reason: String
        /// Whether more than one device, or one event of a channel, is concerned.
        public var isWide: Bool
    }

    /// One app, over all loops.
    public struct App: Sendable {
        /// Its rate limits and their use.
        package var budget: BudgetUsage = BudgetUsage()
        /// Open connections.
        public var connections: [Connection] = []
        /// Connections begun since the start.
        public var connects = 0
        /// Connections that ended before their first response.
        public var failedConnects = 0
        /// GOAWAY frames.
        public var goAways = 0
        /// Connections replaced because their requests were not served, by the word for the reason.
        public var replaced: [(reason: String, count: Int)] = []
        /// The last of them.
        public var lastReplaced: Replacement?
        /// How many management connections were replaced because they were degraded, and the last of them.
        public var managementReplaced: (count: Int, last: Replacement?) = (count: 0, last: nil)
        /// Whether sending fails, why and for how long; nil while requests are served.
        public var problem: Problem?
        /// Why a loop has no connection to APNs: its last failed attempt, or else the reconnect rate limit.
        public var connectFault: Fault?
        /// Why the latest push to the app's other environment failed; nil if it did not, or long ago.
        package var otherEnvironmentFailure: String?
        /// Set while APNs refuses everything; nil after a success or when nothing is sent.
        public var refusals: Refusals?
        /// Set while channel operations fail; nil after a success or when none was tried recently.
        public var management: Problem?
        /// Requests handed to connections.
        public var requests: UInt64 = 0
        /// Responses with 200.
        public var accepted: UInt64 = 0
        /// Other responses, by status and reason.
        public var refused: [ResponseCount] = []
        /// Requests that APNs certainly did not process; they were sent again.
        public var unprocessed: UInt64 = 0
        /// Requests whose response was lost, time-outs among them.
        public var responsesLost: UInt64 = 0
        /// Requests that were cancelled because no response came in time.
        public var timeouts: UInt64 = 0
        /// Connections closed because the node's lease had ended before their bytes left.
        public var heldBack: UInt64 = 0
        /// The median time from request to response, in nanoseconds.
        public var latencyNanosecondsP50: Int64 = 0
        /// The 99th percentile of that time.
        public var latencyNanosecondsP99: Int64 = 0
        /// The histogram of that time: each bucket's upper bound and count, not cumulative.
        public var latencyNanosecondCounts: [(upTo: Int64, times: UInt64)] = []
        /// Age of the provider token; nil before the first.
        public var tokenAgeMilliseconds: Int64?
        /// Provider tokens signed; apps with the same key share them.
        public var tokensSigned: UInt64 = 0
    }

    /// One sending loop.
    public struct Loop: Sendable, Hashable {
        /// Offers that wait to be taken in.
        public var offersWaiting = 0
        /// Lanes in memory.
        public var lanes = 0
        /// What its lanes did.
        public var counters = LaneCounters()
    }

    /// The apps in the order of the settings.
    public var apps: [App] = []
    /// The apps that send to FCM, by index.
    package var android: [UInt16: FCMStatistics] = [:]
    /// The loops.
    public var loops: [Loop] = []
    /// Seconds that our clock is behind APNs, as last reported; 0 when it agrees.
    public var clockSkewSeconds: Int64 = 0
}
