import Codes

/// A rate limit for each device, whichever JWT it uses. A user has the allowance of as many devices as a user may
/// register, so inventing device IDs does not lift the limit. A whole period's allowance may be spent at once, and
/// takes memory only until it has refilled. Times are in milliseconds since boot.
///
/// Each allowance is a token bucket that is stored as one number, the time at which it is full again. An allowance
/// without an entry in `fullAt` is full. A request is charged to the device and its user together, or to neither.
struct PhoneQuota: Sendable {
    private struct Account {
        let subject: String
        /// The key in `fullAt`: a randomly seeded hash of the app, the user and, for a device's account, the device ID.
        let key: Int
        let count: Int64
    }

    private static let accountsMax: Int = 6_000_000
    private static let devicesPerUser: Int64 = 64
    /// Times are kept in finer units, because a user's allowance can refill in less than a millisecond.
    private static let unitsPerMillisecond: Int64 = 1_000

    private let setting: String
    private let count: Int64
    private let period: Int64
    /// The time at which each allowance will have refilled completely, by `Account.key`.
    private var fullAt: [Int: Int64] = [:]

    init(_ count: Int, perMilliseconds period: Int64, setting: String) {
        self.setting = setting
        self.count = Int64(count)
        self.period = period * Self.unitsPerMillisecond
    }

    /// Charges one use to the phone's device and user, and returns nil. If either allowance is spent or the table is
    /// full, charges nothing and returns the error response.
    mutating func charge(_ phone: PhoneClaims, now: Int64) -> HTTPResponse? {
        let accounts: [Account] = accounts(of: phone)
        let now: Int64 = now * Self.unitsPerMillisecond
        for account in accounts {
            guard fullAt.count < Self.accountsMax || fullAt[account.key] != nil else {
                return HTTPResponse(refusing: .overloaded)
            }
            let wait: Int64 = next(account, now: now) - now - account.count * cost(account)
            guard wait > 0 else { continue }
            let limit: String = account.count == count ? "" : "\(Self.devicesPerUser) times "
            let detail: String = "The \(account.subject) has reached \(limit)`limits.\(setting)` = \(count)"
            return HTTPResponse(
                refusing: .phoneLimit, detail, field: setting, retryMilliseconds: wait / Self.unitsPerMillisecond + 1)
        }
        for account in accounts { fullAt[account.key] = next(account, now: now) }
        return nil
    }

    mutating func refund(_ phone: PhoneClaims) {
        for account in accounts(of: phone) {
            let cost: Int64 = cost(account)
            fullAt[account.key]? -= cost
        }
    }

    mutating func forgetRefilled(now: Int64) {
        fullAt = fullAt.filter { $0.value > now * Self.unitsPerMillisecond }
    }

    /// The time that the account's allowance needs to regain one use, in microseconds.
    private func cost(_ account: Account) -> Int64 { max(1, period / account.count) }

    private func next(_ account: Account, now: Int64) -> Int64 { max(fullAt[account.key] ?? now, now) + cost(account) }

    private func accounts(of phone: PhoneClaims) -> [Account] {
        var hasher = Hasher()
        hasher.combine(phone.app)
        hasher.combine(phone.user)
        let user = Account(subject: "user", key: hasher.finalize(), count: count * Self.devicesPerUser)
        hasher = Hasher()
        hasher.combine(user.key)
        hasher.combine(phone.device)
        let device = Account(subject: "device", key: hasher.finalize(), count: count)
        return phone.user.isEmpty ? [device] : [device, user]
    }
}
