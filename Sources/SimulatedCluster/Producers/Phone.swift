internal import Cluster
internal import Wire

/// A device that follows one instance of a name.
struct Phone: Sendable {
    var producer: Int
    var instance: Int
    /// APNs' index of the device and of the activity on it.
    var device: Int
    var activity: Int
    /// The token, for an activity.
    var token: [UInt8]?
    /// What the app calls the device, where the activity was started by push.
    var name: DeviceName?
    var isRegistered = false
    /// Requests about the token since the last answer. If there were several, one may still be in flight.
    var requests = 0
    /// No request about its token is on its way.
    var isSettled = false
    /// The number of the producer's newest event when the token was unregistered; nil while the phone follows the name.
    var leftAfter: Int?
    /// The reason that the app gives when it unregisters the token. Only without one may it register again.
    var reason: Registration.Reason?
    /// Whether the token was registered after its instance had ended.
    var isLate = false
    /// Whether the cluster has forgotten the token together with its name.
    var isForgotten = false
    /// Whether APNs throttles its token at times.
    var isSlow = false
    /// The number of the newest event that APNs has accepted for it.
    var newestTaken = 0
    var isOnline = true
    /// APNs was told that the token is dead.
    var isDead = false
    /// APNs may have stored an older message for this phone than the newest, or none. This known limitation exempts the
    /// phone from I17 until its next message arrives.
    var mayBeBehind = false
    /// When APNs got the newest message for it.
    var lastArrival: Int64 = .min
}
