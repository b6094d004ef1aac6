import CoreTypes
import Primitives

/// The inputs that every part of an owner reads: the settings, the time and the node's condition.
final class OwnerContext {
    /// The settings at startup, with the apps as last reloaded.
    private(set) var settings: OwnerSettings
    /// Whether names may be released to lanes: false while the node has no lease. The lanes themselves hold back
    /// records that were released earlier.
    var maySend = true
    /// Whether this node has received the device registry. Starts wait until it has.
    var knowsDevices = true
    /// The time before which all registrations of devices have reached this node, in milliseconds since 1970. A later
    /// start that finds no token waits for it to advance.
    var devicesKnownUntil = Int64.max
    /// Whether released records still wait for room in the lanes' mailboxes. Further events then wait here and
    /// conflate.
    var lanesAreFull = false
    /// What every member understands. Rows and messages of a higher level are not written.
    var featureLevel: FeatureLevel = .newest
    var memoryRoom: MemoryRoom = .unlimited
    /// The time of the input that is being handled.
    var now = Moment(wallMilliseconds: 0, bootMilliseconds: 0)
    /// `settings.mutant`, which is read on the way of every event.
    let mutant: Mutant?
    var appIndex: [String: UInt16]

    init(settings: OwnerSettings) {
        self.settings = settings
        mutant = settings.mutant
        appIndex = Dictionary(
            zip(settings.apps, (0..<settings.apps.count).map { UInt16(truncatingIfNeeded: $0) }),
            uniquingKeysWith: { first, _ in first })
    }

    /// Takes the settings of apps from `new`, and numbers the added apps.
    func setApps(of new: OwnerSettings) {
        for number in settings.apps.count..<new.apps.count {
            appIndex[new.apps[number]] = UInt16(truncatingIfNeeded: number)
        }
        settings.apps = new.apps
        settings.cardPolicies = new.cardPolicies
        settings.startsPerProducerMax = new.startsPerProducerMax
        settings.lifecycles = new.lifecycles
        settings.appChecksums = new.appChecksums
        settings.appEnvironments = new.appEnvironments
        settings.channelScopes = new.channelScopes
        settings.exclusiveApps = new.exclusiveApps
        settings.endedChannelMilliseconds = new.endedChannelMilliseconds
    }
}
