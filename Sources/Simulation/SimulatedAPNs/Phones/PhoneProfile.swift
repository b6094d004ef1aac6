/// A phone's iOS version and the user's two Live Activity switches.
package struct PhoneProfile: Hashable, Sendable {
    /// The major versions that can be simulated.
    package static let versions: ClosedRange<Int> = 16...99

    /// The major version. 17 stands for 17.2 or later.
    package var ios: Int = 18
    package var activitiesEnabled: Bool = true
    package var frequentUpdates: Bool = true
    /// How many cards can run at once. An ended card leaves the screen when a new one needs its place.
    package var runningCardsMax: Int = Limits.activitiesPerDevice
    /// Whether, while several cards run, a low-priority push waits briefly and is lost to one for another card.
    /// Nil follows `SimulatedPhoneRules.isRealistic`.
    package var keepsLastLowPriority: Bool?
    /// Whether the start budget applies even without `SimulatedPhoneRules.isRealistic`.
    package var hasStartBudget: Bool = false
    /// Nil follows `SimulatedPhoneRules.isStrict`.
    package var isStrict: Bool?

    /// How long a push waits with `keepsLastLowPriority`.
    static let lowPriorityWaitMilliseconds: Int64 = 2_000

    package init() {}

    var supportsChannels: Bool { ios >= 18 }
    package var supportsPushToStart: Bool { ios >= 17 }

    /// Throws if the phone cannot start such an activity.
    func checkStart(onChannel: Bool) throws(PopulationFault) {
        guard activitiesEnabled else { throw .refused("Live Activities are off on this phone; set activities_enabled") }
        guard supportsChannels || !onChannel else {
            throw .refused("channels need iOS 18, and this phone has iOS \(ios); use a token")
        }
    }
}
