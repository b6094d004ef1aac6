package import CarillonDelivery
package import CarillonPrimitives
package import Codes

/// A snapshot of a node's sending to APNs and FCM: counters, connections and problems. It may be 100 ms old.
package struct ProviderStatistics: Sendable {
    /// One connection at the moment of the snapshot.
    package struct Connection: Sendable, Hashable {
        /// The requests in flight on the connection.
        package var streamsInUse: Int
        /// The most requests that the connection may currently have in flight.
        package var streamsAllowed: Int
    }

    /// How many responses had one combination of status and reason.
    package struct ResponseCount: Sendable, Hashable {
        /// The HTTP status.
        package var status: UInt16
        /// Apple's reason; empty when there was none.
        package var reason: String
        /// The number of such responses.
        package var count: UInt64
    }

    /// A connection that was replaced because its requests were not served.
    package struct Replacement: Sendable, Hashable {
        /// The number by which log messages refer to the connection.
        package var connection: UInt64
        /// Why the connection was replaced, as text for operators.
        package var reason: String
        /// When the connection was replaced.
        package var atMilliseconds: WallTime
    }

    /// A period in which every attempt has failed.
    package struct Problem: Sendable, Hashable {
        /// How long the failures have lasted.
        package var milliseconds: Int64
        /// What went wrong last, in words.
        package var reason: String
    }

    /// A period in which APNs has refused all of an app's pushes or all of its broadcasts.
    package struct Refusals: Sendable, Hashable {
        /// The time since the first of these refusals.
        package var milliseconds: Int64
        /// The reason of the last refusal.
        package var reason: String
        /// Whether the refusals hit more than one token or channel, or more than one event of a channel.
        package var isWide: Bool
    }

    /// The statistics of one app, summed over all sending loops.
    package struct App: Sendable {
        /// The app's rate limits on this node, and how much of them it uses.
        package var budget = BudgetUsage()
        /// How large audiences yield to small pushes.
        package var yielding = Yielding()
        /// Open connections.
        package var connections: [Connection] = []
        /// Attempts to open a connection since the node started.
        package var connects = 0
        /// Connections that ended before their first response.
        package var failedConnects = 0
        /// GOAWAY frames received on connections that were still taking requests.
        package var goAways = 0
        /// How many connections were replaced as degraded, for each `Degradation.word`.
        package var replaced: [(reason: String, count: Int)] = []
        /// The sending connection that was most recently replaced as degraded; nil if none was.
        package var lastReplaced: Replacement?
        /// How many management connections were replaced because they were degraded, and the last of them.
        package var managementReplaced: (count: Int, last: Replacement?) = (count: 0, last: nil)
        /// Whether sending fails, why and for how long; nil while requests are served.
        package var problem: Problem?
        /// Why a loop has no connection to APNs: its last failed attempt, or else the reconnect rate limit.
        package var connectFault: Fault?
        /// Why the latest push to the app's second APNs environment failed; nil if it succeeded or is over five minutes
        /// old.
        package var otherEnvironmentFailure: String?
        /// The current period in which APNs refuses all the app's pushes or all its broadcasts; nil if there is none.
        package var refusals: Refusals?
        /// Why and for how long channel operations have failed; nil after a success, or if none failed recently.
        package var management: Problem?
        /// Requests handed to connections.
        package var requests: UInt64 = 0
        /// Responses with 200.
        package var accepted: UInt64 = 0
        /// The counts of responses other than a success, by status and reason.
        package var refused: [ResponseCount] = []
        /// Requests that APNs certainly did not process; they were sent again.
        package var unprocessed: UInt64 = 0
        /// Requests whose response was lost, time-outs among them.
        package var responsesLost: UInt64 = 0
        /// Requests that were cancelled because no response came in time.
        package var timeouts: UInt64 = 0
        /// Connections closed because the node's lease had ended before their bytes left.
        package var heldBack: UInt64 = 0
        /// The median time from request to response, in nanoseconds.
        package var latencyNanosecondsP50: Int64 = 0
        /// The 99th percentile of the time from request to response.
        package var latencyNanosecondsP99: Int64 = 0
        /// The histogram of the time from request to response: each bucket's upper bound and count, not cumulative.
        package var latencyNanosecondCounts: [(upTo: Int64, times: UInt64)] = []
        /// Age of the provider token; nil before the first.
        package var tokenAgeMilliseconds: Int64?
        /// Provider tokens signed; apps with the same signing key share them.
        package var tokensSigned: UInt64 = 0
    }

    /// The statistics of one sending thread.
    package struct Loop: Sendable, Hashable {
        /// Offers that wait in the loop's mailbox.
        package var offersWaiting = 0
        /// Lanes in memory.
        package var lanes = 0
        /// The counters of the loop's `LaneTable`.
        package var counters = LaneCounters()
    }

    /// The APNs statistics of each app, by app index.
    package var apps: [App] = []
    /// The FCM statistics of each app that sends to Android, by app index.
    package var android: [UInt16: FCMStatistics] = [:]
    /// The statistics of each sending thread: those for APNs, then those for FCM.
    package var loops: [Loop] = []
    /// Seconds that our clock is behind APNs, as last reported; 0 when it agrees.
    package var clockSkewSeconds: Int64 = 0
}
