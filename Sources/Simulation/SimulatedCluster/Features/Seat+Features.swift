internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
internal import Wire

/// The settings that a seed has drawn. Times and allowances are so small that a run reaches them.
extension Seat {
    func apply(_ features: FeatureSet, to settings: inout NodeCoreSettings) {
        if features.contains(.identifyCards) {
            let age: Int64 = features.contains(.renewal) ? Backends.renewalMilliseconds : 0
            settings.core.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: age)
        }
        var lifecycle = LifecycleOptions()
        if features.contains(.defaultDates) {
            lifecycle.staleAfterSeconds = 3_600
            lifecycle.startExpirationSeconds = 1_800
        }
        if features.contains(.idleEnds) { lifecycle.endAfterIdleSeconds = Int32(Backends.idleMilliseconds / 1_000) }
        if !lifecycle.isEmpty { settings.core.lifecycles[0] = lifecycle }
        if features.contains(.android) { settings.core.androidApps = [0] }
        if features.contains(.reserveChannels) { settings.core.appsReservingChannels = [0] }
        if features.contains(.priorityLimit) { settings.admission.priority10PerHour = 6 }
        settings.core.repeatsPriority5 = features.contains(.repeatPriority5)
        // A minute of a story has more runs and renewals than a real day.
        settings.core.startsPerDeviceHourMax = 1_000
    }
}
