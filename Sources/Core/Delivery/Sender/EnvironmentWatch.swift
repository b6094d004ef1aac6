package import CarillonPrimitives

/// Limits how long pushes wait for an app's other APNs environment (sandbox or production), and remembers why it
/// failed. Such pushes share their events with the app's default environment, which must not wait out an outage of the
/// other.
package struct EnvironmentWatch: Sendable {
    /// How long pushes wait for the environment before they are given up. It allows for DNS, TLS and the first
    /// response.
    private static let timeoutMilliseconds: Int64 = 4_000
    /// How long pushes wait while the environment is known to fail. A connection that takes longer to open serves the
    /// next attempt.
    private static let failingTimeoutMilliseconds: Int64 = 1_000

    /// When to give up the waiting pushes; nil if none waits.
    private(set) var deadline: BootTime?
    /// The latest failure, unless APNs has served a request since.
    package private(set) var failure: (reason: String, at: BootTime)?

    mutating func record(isWaiting: Bool, now: BootTime) {
        let timeout: Int64 = failure == nil ? Self.timeoutMilliseconds : Self.failingTimeoutMilliseconds
        deadline = isWaiting ? deadline ?? now + timeout : nil
    }

    mutating func record(_ verdict: Verdict, now: BootTime) {
        if verdict.blamesEnvironment {
            noteFailure(verdict.response.text, now: now)
        } else if verdict.isServed {
            failure = nil
            deadline = nil
        }
    }

    mutating func noteFailure(_ reason: String, now: BootTime) {
        failure = (reason, now)
        deadline = deadline.map { min($0, now + Self.failingTimeoutMilliseconds) }
    }
}

extension Verdict {
    /// Whether the response points to a failure of the APNs environment: neither the token nor the payload is at fault,
    /// and an immediate retry would not help.
    var blamesEnvironment: Bool {
        switch reaction {
        case .accepted, .dropToken, .channelGone, .fix, .channelLimit: false
        case .unclear, .configuration, .later: true
        case .signAgain, .reconnect: pace != .immediately
        }
    }
}
