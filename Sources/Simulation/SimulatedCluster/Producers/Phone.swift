internal import CarillonActivityTypes
internal import Wire

/// A device that follows one instance of a name.
final class Phone {
    /// Its place among the world's phones, by which events and requests name it.
    let index: Int
    let producer: Int
    let instance: Int
    /// APNs' index of the device and of the activity on it.
    let device: Int
    let activity: Int
    /// The token, for an activity.
    let token: [UInt8]?
    /// What the app calls the device, where the activity was started by push.
    let name: DeviceName?
    var isRegistered = false
    var registeredAt: Int64 = .max
    /// Requests about the token since the last answer. If there were several, one may still be in flight.
    var requests = 0
    /// No request about its token is on its way.
    private(set) var isSettled = false
    /// The number of the producer's newest event when the token was unregistered; nil while the phone follows the name.
    private(set) var leftAfter: Int?
    /// The reason that the app gives when it unregisters the token. Only without one may it register again.
    var reason: Registration.Reason?
    /// Whether the token was registered after its instance had ended.
    private(set) var isLate = false
    /// Whether the cluster has forgotten the token together with its name.
    var isForgotten = false
    /// Whether APNs throttles its token at times.
    let isSlow: Bool
    /// The number of the newest event that APNs has accepted for it.
    private(set) var newestTaken = 0
    private(set) var isOnline = true
    /// It is owed no more events, for example because APNs was told that the token is dead.
    var isDead = false
    /// APNs may have stored an older message for this phone than the newest, or none. This known limitation exempts the
    /// phone from I17 until its next message arrives.
    private(set) var mayBeBehind = false
    /// When APNs got the newest message for it.
    private var lastArrival: Int64 = .min

    init(
        index: Int, producer: Int, instance: Int, device: Int, activity: Int, token: [UInt8]? = nil,
        name: DeviceName? = nil, isSlow: Bool = false
    ) {
        self.index = index
        self.producer = producer
        self.instance = instance
        self.device = device
        self.activity = activity
        self.token = token
        self.name = name
        self.isSlow = isSlow
    }

    // MARK: Its token

    func askToRegister() {
        requests += 1
        leftAfter = nil
    }

    /// Records that the cluster has confirmed the token.
    func register(newestInstance: Int) {
        isRegistered = true
        settle()
        // After the next instance has begun, a new token is sent the old instance's end only once, with no replay after
        // a crash.
        if newestInstance > instance { isLate = true }
    }

    /// Records that the token was unregistered while the event with this number was the newest.
    func leave(after number: Int) {
        isRegistered = false
        leftAfter = number
        settle()
    }

    /// Records that the cluster has forgotten the name, and with it any token.
    func forget() {
        isForgotten = isForgotten || isRegistered
        isRegistered = false
    }

    /// Records the answer to a request about the token. If the request was retried, a duplicate may arrive at any time
    /// and look like a new request, so the phone makes no further changes.
    private func settle() {
        isSettled = requests == 1
        requests = 0
    }

    // MARK: What reaches it

    func missBroadcast() { mayBeBehind = true }

    func setOnline(_ isOnline: Bool, at time: Int64) {
        self.isOnline = isOnline
        // Messages in flight to the device are lost, and the sender cannot know that.
        if !isOnline, lastArrival > time - 4_000 { mayBeBehind = true }
    }

    /// Notes a request for it at APNs. If requests arrive out of order, the older one may be all that APNs stores for
    /// an offline device.
    func noteArrival(isNewest: Bool, isBroadcast: Bool, at time: Int64) {
        if !isOnline {
            mayBeBehind = !isNewest || isBroadcast
        } else if isNewest {
            mayBeBehind = false
            lastArrival = time
        }
    }

    /// Notes that APNs has accepted the event with this number for it.
    func recordAccepted(_ number: Int) { newestTaken = max(newestTaken, number) }
}
