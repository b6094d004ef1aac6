internal import Codes
public import Wire

/// Bounds over time the work that each caller causes at the HTTP door and that its request rate does not cover: lines
/// and requests that are refused there, linting, pages and oversized bodies. One thread serves all callers, so without
/// this bound the others would wait behind one who sends nonsense.
///
/// Work is counted in bytes of body, and times are in milliseconds since boot. A request that is passed to the core
/// is free, so a caller who sends valid events within its rate never gets here.
public struct WorkBudget: Sendable {
    /// The name of the limit in refusals and metrics.
    public static let limit = "http_work"
    /// What a line or request costs besides its bytes, because it gets an answer of its own.
    static let itemCost = 512
    /// What a page of the console costs.
    static let pageCost = 16 << 10
    /// How many times a byte counts that is linted.
    static let lintWeight = 4
    /// The bytes that are free with each request to the core. The largest payload fits with all its members.
    static let freeBytes = 8 << 10
    /// A name that owes this much is refused.
    static let debtMax: Int64 = 8 << 20
    /// How much of a debt is forgiven in a millisecond.
    static let forgivenPerMillisecond: Int64 = 2 << 10

    /// When each name will owe nothing, multiplied by `forgivenPerMillisecond`. Only names of tokens get here.
    private var clearAt: [String: Int64] = [:]

    /// Begins without debts.
    public init() {}

    /// Why a name's request is not to be read; nil if it may be.
    public func refusal(for name: String, now: Int64) -> HTTPResponse? {
        guard let clear = clearAt[name] else { return nil }
        let excess = clear - now * Self.forgivenPerMillisecond - Self.debtMax
        guard excess >= 0 else { return nil }
        return HTTPResponse(
            refusing: .producerLimit,
            "Invalid, expensive or rate-limited requests have used the fixed budget of 2 MiB per second",
            field: Self.limit, retryMilliseconds: 1000 + excess / Self.forgivenPerMillisecond)
    }

    /// Charges a request with a body of `bytes` that has been read as `order`.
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

    /// Charges a line or request of `bytes` after all if the core has found it to be beyond the caller's rate.
    public mutating func charge(_ nack: Nack, bytes: Int, to name: String, now: Int64) {
        guard nack.known == .producerLimit, nack.field == "requests_per_second" else { return }
        // These answers come after many batches were let in, and must not lock a hasty backend out for long.
        guard clearAt[name] ?? .min < now * Self.forgivenPerMillisecond + Self.debtMax else { return }
        add(Self.itemCost + min(bytes, Self.freeBytes), to: name, now: now)
    }

    /// Charges a compressed body that was refused after it may have been expanded to `bytes`.
    public mutating func chargeUndecodable(bytes: Int, to name: String, now: Int64) {
        add(Self.itemCost + bytes, to: name, now: now)
    }

    /// Charges an upload that failed. The charge is capped, so that one wrong file does not lock its producer out.
    package mutating func chargeFailedUpload(bytes: Int, to name: String, now: Int64) {
        add(Self.itemCost + min(bytes, 2 << 20), to: name, now: now)
    }

    /// Charges a page of the console.
    public mutating func chargePage(to name: String, now: Int64) { add(Self.pageCost, to: name, now: now) }

    /// Forgets the names that owe nothing any more.
    public mutating func forgetSettled(now: Int64) {
        clearAt = clearAt.filter { $0.value > now * Self.forgivenPerMillisecond }
    }

    private mutating func add(_ cost: Int, to name: String, now: Int64) {
        guard cost > 0 else { return }
        clearAt[name] = max(clearAt[name] ?? .min, now * Self.forgivenPerMillisecond) + Int64(cost)
    }
}
