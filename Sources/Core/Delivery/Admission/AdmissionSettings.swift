/// Identifies the budgets that a key is charged to.
public struct Account: Hashable, Sendable {
    /// The kind of key, which decides whether it has a broadcast budget of its own, and which one.
    public enum Scope: UInt8, Hashable, Sendable {
        /// A channel with APNs' storage policy 0, No Message Stored, which has the higher rate limit (Docs/APNs.md
        /// 5.4).
        case channelUnstored
        /// A channel with APNs' storage policy 1, Most Recent Message Stored, which has the lower rate limit.
        case channelStored
        /// An activity, which is sent to tokens. Only the key interval and the app's budget pace it here.
        case activity
    }

    /// Index of the app in the node's configuration.
    public var app: UInt16
    /// The kind of key.
    public var scope: Scope

    /// Makes an account.
    public init(app: UInt16, scope: Scope) {
        self.app = app
        self.scope = scope
    }
}

/// The settings of `Admission`. All numbers are our choice: Apple publishes none.
public struct AdmissionSettings: Hashable, Sendable {
    /// The shortest time between two releases of one key, in milliseconds. It is a whole number of seconds, because
    /// timestamps are (Docs/APNs.md 4.3).
    public var keyIntervalMilliseconds: Int64
    /// Thousandths of every budget set aside for `end` and important events, 0 to 900.
    public var reservePermille: Int
    /// Budget of each app, by index, in requests; an index beyond the array uses `appDefault`.
    public var apps: [Budget]
    /// Budget of an app without one of its own.
    public var appDefault: Budget
    /// The broadcast budget of each channel for which APNs stores no message (storage policy 0).
    public var channelUnstored: Budget
    /// The broadcast budget of each channel for which APNs stores the latest message (storage policy 1).
    public var channelStored: Budget
    /// The most keys in memory, including idle ones whose limits have not reset yet.
    public var keyHandlesMax: Int
    /// How many events of priority 10 a key may send in an hour before its plain updates go at 5; nil for no limit.
    package var priority10PerHour: Int?

    /// The largest audience for which `Admission` charges one request for each destination. A larger one costs 1.
    private static let prepaidMax: Int = 100

    /// The defaults.
    public init() {
        keyIntervalMilliseconds = 1000
        reservePermille = 200
        apps = []
        appDefault = Budget(capacity: 20_000, refillPerSecond: 20_000)
        channelUnstored = Budget(capacity: 10, refillPerSecond: 1)
        channelStored = Budget(capacity: 5, refillMillitokensPerSecond: 500)
        keyHandlesMax = 1_000_000
    }

    /// What `Admission` charges the app for a release to `count` destinations: `count`, or 1 for a large audience.
    /// `SendBudget` paces a large audience anyway. At its full cost it would hold up other keys, and pay again for each
    /// fresh timestamp.
    package func cost(ofAudience count: Int, app index: UInt16) -> Int {
        count > 1 && count > min(Self.prepaidMax, app(index).capacity) ? 1 : count
    }

    package func app(_ index: UInt16) -> Budget {
        Int(index) < apps.count ? apps[Int(index)] : appDefault
    }

    func key(_ scope: Account.Scope) -> Budget? {
        switch scope {
        case .channelUnstored: channelUnstored
        case .channelStored: channelStored
        case .activity: nil
        }
    }
}

/// What is left of a budget.
public struct BudgetLeft: Hashable, Sendable {
    /// Requests that may be sent immediately.
    public let left: Int64
    /// The full capacity and the refill rate.
    public let budget: Budget
}

/// What a key waits for.
public enum Deferral: UInt8, Hashable, Sendable {
    /// Its last release is less than the key interval ago.
    case key
    /// The channel's budget is used up.
    case channel
    /// The app's budget is used up.
    case app
    /// The producer asked not to send it before a time.
    case notBefore
}

/// The counters of `Admission`. A deferral counts once for each cause while a key waits, however often the key asks.
public struct AdmissionCounters: Hashable, Sendable {
    /// How many times a key was released.
    public var released = 0
    /// Releases of urgent events.
    public var releasedUrgent = 0
    /// Releases out of turn, from an app's reserve.
    public var releasedFromReserve = 0
    /// Releases that were delayed by the key interval.
    public var deferredByKey = 0
    /// Releases that were delayed by a channel's budget.
    public var deferredByChannel = 0
    /// Releases that were delayed by an app's budget. Only the first queued key and the first urgent key are counted.
    public var deferredByApp = 0
    /// Releases that were delayed by the producer's `not_before`.
    public var deferredByNotBefore = 0
    /// Calls to `Admission.request` that were refused because `keyHandlesMax` keys were already in memory.
    public var overloaded = 0

    /// All zero.
    public init() {}

    mutating func count(_ cause: Deferral) {
        switch cause {
        case .key: deferredByKey += 1
        case .channel: deferredByChannel += 1
        case .app: deferredByApp += 1
        case .notBefore: deferredByNotBefore += 1
        }
    }
}
