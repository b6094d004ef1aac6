import Codes

/// A rate limit for each device, whichever JWT it uses. A device may spend a whole period's allowance at once, and
/// takes memory only until that has refilled. Times are in milliseconds since boot.
package struct PhoneQuota: Sendable {
    private static let devicesMax: Int = 3_000_000

    private let setting: String
    private let count: Int64
    /// The time in which one use refills.
    private let cost: Int64
    /// When each device's allowance is full again, by the randomly seeded hash of its name.
    private var fullAt: [Int: Int64] = [:]

    package init(_ count: Int, perMilliseconds period: Int64, setting: String) {
        (self.setting, self.count, cost) = (setting, Int64(count), max(1, period / Int64(count)))
    }

    /// Counts one use, or returns the refusal.
    package mutating func charge(_ phone: PhoneClaims, now: Int64) -> HTTPAnswer? {
        let key: Int = Self.key(phone)
        guard fullAt.count < Self.devicesMax || fullAt[key] != nil else { return HTTPAnswer(refusing: .overloaded) }
        let next: Int64 = max(fullAt[key] ?? now, now) + cost
        let wait: Int64 = next - now - count * cost
        guard wait <= 0 else {
            let detail: String = "The device has reached `limits.\(setting)` = \(count)"
            return HTTPAnswer(refusing: .phoneLimit, detail, field: setting, retryMilliseconds: wait)
        }
        fullAt[key] = next
        return nil
    }

    package mutating func refund(_ phone: PhoneClaims) { fullAt[Self.key(phone)]? -= cost }

    package mutating func forgetRefilled(now: Int64) { fullAt = fullAt.filter { $0.value > now } }

    private static func key(_ phone: PhoneClaims) -> Int { [phone.app, phone.user, phone.device].hashValue }
}
