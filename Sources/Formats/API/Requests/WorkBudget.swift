internal import Codes
public import Wire

/// Limits the work that a caller causes in the HTTP listener and that its request rate does not cover.
///
/// That work is invalid requests and lines, linting, console pages and oversized bodies. One thread serves all callers,
/// so without this limit they would all wait behind one that sends invalid input. A request that is passed to the core
/// is free, so valid events within the caller's rate cost nothing.
///
/// Each caller has a leaky bucket: work adds to its debt, which drains at a fixed rate and never falls below zero. A
/// caller without an entry has no debt. Work is charged after it is done, so a debt can exceed `debtMax`; the caller is
/// then refused until it has drained. Work is counted in bytes of body, and times are in milliseconds since boot.
public struct WorkBudget: Sendable {
    /// The name by which error responses and metrics identify this budget.
    public static let limit = "http_work"
    /// The fixed cost, in bytes of work, of each charged request or batch line, on top of its size.
    static let itemCost = 512
    /// The cost of rendering a console page, in bytes of work.
    static let pageCost = 16 << 10
    /// The factor by which the bytes of a linted payload are multiplied.
    static let lintWeight = 4
    /// The bytes of body that are free for each valid request or batch line. The largest APNs payload fits.
    static let freeBytes = 8 << 10
    /// The debt, in bytes of work, at which a caller's requests are refused.
    static let debtMax: Int64 = 8 << 20
    /// The bytes of work by which each caller's debt falls every millisecond.
    static let forgivenPerMillisecond: Int64 = 2 << 10

    /// When each caller's debt reaches zero, multiplied by `forgivenPerMillisecond`. Only authenticated callers have an
    /// entry.
    private var clearAt: [String: Int64] = [:]

    /// Begins without debts.
    public init() {}

    /// Returns a 429 response if the caller `name` has used up its budget, and its request must not be read. Nil if the
    /// request may proceed.
    public func refusal(for name: String, now: Int64) -> HTTPResponse? {
        guard let clear = clearAt[name] else { return nil }
        let excess = clear - now * Self.forgivenPerMillisecond - Self.debtMax
        guard excess >= 0 else { return nil }
        return HTTPResponse(
            refusing: .producerLimit,
            "Invalid, expensive or rate-limited requests have used the fixed budget of 2 MiB per second",
            field: Self.limit, retryMilliseconds: 1000 + excess / Self.forgivenPerMillisecond)
    }

    /// Charges the caller `name` for a request with a body of `bytes`, given `order`, the result of parsing it.
    /// Requests for the core pay only for invalid items and for bytes beyond `freeBytes` per valid item.
    public mutating func charge(
        _ order: Result<APIRequest.Order, APIRequest.Refused>, of call: APIRequest, bytes: Int, to name: String,
        now: Int64
    ) {
        guard case .success(.ask(let items)) = order else {
            let weight = if case .lint = call.route.work { Self.lintWeight } else { 1 }
            return add(Self.itemCost + bytes * weight, to: name, now: now)
        }
        let invalid = items.count { if case .failure = $0 { true } else { false } }
        let free = (items.count - invalid) * Self.freeBytes
        add(invalid * Self.itemCost + max(0, bytes - free), to: name, now: now)
    }

    /// Charges the caller for a request or batch line of `bytes` if `nack` refuses it for exceeding
    /// `requests_per_second`. Such a request was valid, so it was not charged when it was parsed.
    public mutating func charge(_ nack: Nack, bytes: Int, to name: String, now: Int64) {
        guard nack.known == .producerLimit, nack.field == "requests_per_second" else { return }
        // Stop charging at `debtMax`. Rate refusals come in bursts, and must not lock a fast backend out for long.
        guard clearAt[name] ?? .min < now * Self.forgivenPerMillisecond + Self.debtMax else { return }
        add(Self.itemCost + min(bytes, Self.freeBytes), to: name, now: now)
    }

    /// Charges a compressed body that was refused after it may have been expanded to `bytes`.
    public mutating func chargeUndecodable(bytes: Int, to name: String, now: Int64) {
        add(Self.itemCost + bytes, to: name, now: now)
    }

    /// Charges a `BulkUpload` of devices or tokens that was refused. The charge is capped, so that one wrong file does
    /// not lock its producer out.
    package mutating func chargeFailedUpload(bytes: Int, to name: String, now: Int64) {
        add(Self.itemCost + min(bytes, 2 << 20), to: name, now: now)
    }

    /// Charges a page of the console.
    public mutating func chargePage(to name: String, now: Int64) { add(Self.pageCost, to: name, now: now) }

    /// Forgets the callers that have no debt left.
    public mutating func forgetSettled(now: Int64) {
        clearAt = clearAt.filter { $0.value > now * Self.forgivenPerMillisecond }
    }

    private mutating func add(_ cost: Int, to name: String, now: Int64) {
        guard cost > 0 else { return }
        clearAt[name] = max(clearAt[name] ?? .min, now * Self.forgivenPerMillisecond) + Int64(cost)
    }
}
