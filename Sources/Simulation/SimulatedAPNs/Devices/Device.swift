import LiveActivity

/// A simulated iPhone: reachable or not, with activities and what APNs keeps for it.
package struct Device: Sendable {
    /// Whether messages reach it.
    package internal(set) var isOnline: Bool
    /// The device's activities, as indices of the world, including dismissed ones.
    package internal(set) var activities: [Int] = []
    /// Alerts shown to an ordinary token.
    package internal(set) var banners = 0
    package internal(set) var lastBanner: Message?
    /// Starts that reached the phone and showed no card.
    package internal(set) var droppedStarts: Int = 0
    /// Those about the latest start that has arrived.
    var doubts: [PhoneDoubt] = []
    /// The latest low-priority message and its card, if the phone keeps only that.
    var lastLowPriority: (sequence: UInt64, activity: Int)?
    /// APNs keeps one device push per bundle ID (Docs/APNs.md section 6).
    var stored: [StoredPush] = []
    package internal(set) var profile = PhoneProfile()
    var updateBudget = Bucket()
    var startBudget = Bucket()

    init(isOnline: Bool) { self.isOnline = isOnline }
}

/// A device push that waits at APNs for its device.
struct StoredPush: Sendable {
    let bundleID: String
    let delivery: Delivery
    let untilMilliseconds: Int64
}

/// A message on its way to a place on a device.
struct Delivery: Sendable {
    /// Where on the device a message goes.
    enum Target: Sendable, Hashable {
        /// An activity of the world.
        case activity(Int)
        /// A new activity on the device of this push-to-start token.
        case start(token: String)
        /// The banner of the device.
        case banner(device: Int)
    }

    let target: Target
    let message: Message
    /// What a start brings besides its content state.
    var start: StartOrder?
    /// Whether the phone already has the message and only delays it, so that going offline does not lose it.
    var isOnPhone: Bool = false
    /// Whether a later low-priority message for another card takes its place.
    var isDisplaceable: Bool = false
}
