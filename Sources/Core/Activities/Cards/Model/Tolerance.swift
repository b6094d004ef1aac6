/// Every time and count by which the card rules allow for delays, clocks and iOS. Times are in milliseconds.
enum Tolerance {
    // MARK: The time limit

    /// iOS ends a card this long after its start has arrived.
    static let lifetime: Int64 = 8 * hour
    /// A card that stops this close to its time limit is taken to have reached it, since the phone cannot tell that
    /// from a swipe.
    static let lifetimeMargin: Int64 = 10 * minute
    /// How late a start may have arrived. Its card's time limit is later by as much.
    static let lateArrival: Int64 = minute
    /// A card that is listed as running although it must go is taken to have gone this long after the list. The phone
    /// may not report it.
    static let unreportedStop: Int64 = 5 * minute
    /// For how long after that the rules still stand for what the app was told. Full phones are scanned more often.
    static let checkReview: Int64 = minute

    // MARK: Lists

    /// How long a list may be in transit. A token that was registered in that time may be newer than the list.
    static let listTransit: Int64 = 10 * second
    /// For how long a phone counts as online after its list.
    static let listFreshness: Int64 = 10 * minute
    /// For how long after its start an app lists a card that has stopped.
    static let listMemory: Int64 = 24 * hour
    /// The wait after a list before starting a card that it lacks. A phone that has just come online may still get the
    /// start that APNs has stored.
    static let listGrace: Int64 = 5 * second

    // MARK: Repeats and renewals

    /// How long a start may take to show up in a list, and so the least time until it is repeated.
    static let startArrival: Int64 = 15 * second
    /// Repeats are due at multiples of this, so that many devices share a timer.
    static let timerStep: Int64 = second
    /// How many times a lost start is repeated without `repeatPause`. iOS allows only about ten starts in an hour.
    static let quickRepeats: UInt8 = 3
    static let repeatPause: Int64 = 15 * minute
    /// The longest wait until the rules look again at a start that could not leave. Nothing announces that it can.
    static let obstacleRetry: Int64 = 5 * minute
    /// The same for a start that a lane has, and usually settles at once.
    static let laneRetry: Int64 = second
    /// For how long the hourly limit may hold a start back. Other cards can use up the first hour after it.
    static let limitWait: Int64 = 2 * hour
    /// How many starts one renewal sends, if each is known to have created no card.
    static let renewalAttempts: UInt8 = 6
    /// The least time for one of them, in which an online phone can register the new token.
    static let renewalAttemptMin: Int64 = 5 * second

    // MARK: Full phones

    /// A phone with cards of this many activities can fill up when they are renewed, since each then needs two places.
    static let crowdedActivities: Int = 3
    /// How long after ending a card its successor's start is sent, because APNs does not preserve order.
    static let endLead: Int64 = 3 * second
    /// For this long before its time limit, a card leaves a free place to those that have run out. Otherwise all five
    /// would be started for each place, and use up the phone's budget.
    static let lastStretch: Int64 = 30 * minute

    // MARK: Stale dates

    /// How long after its expiry a start may turn stale at the earliest. APNs may deliver it at the last moment.
    static let staleMargin: Int64 = 15 * second
    /// How long after a start the update with its true stale date follows at the earliest, which gives it a higher
    /// timestamp.
    static let staleDateLag: Int64 = 3 * second

    // MARK: Alerts

    /// A device that appears in a topic this soon after its start has probably followed before it, since the registry
    /// reaches a node with some delay.
    static let followerLag: Int64 = 2 * second
    /// A device that changed this shortly before a split may not have been seen by the activity yet.
    static let splitLag: Int64 = 5 * second
    /// A split this long after a start was caused by later followers, and not by the start itself.
    static let lateSplit: Int64 = 10 * second
    /// For how long the alert of a dropped start is still news, and worth a notification.
    static let alertFreshness: Int64 = 2 * minute

    // MARK: The registry

    /// Allowed when a sign-out, unfollow or list is compared with a start. The start may have left before this node
    /// heard of the change, and nodes' clocks differ.
    static let registryLag: Int64 = minute
    /// For how long a change that a failover has taken back is expected to be requested again.
    static let requestRetry: Int64 = 2 * minute
    /// An update token from this shortly before a start shows that the device has the card already. An older one does
    /// not, because few apps report that a user has closed a card.
    static let ownCardAge: Int64 = 10 * minute

    private static var second: Int64 { 1_000 }
    private static var minute: Int64 { 60 * second }
    private static var hour: Int64 { 60 * minute }
}
