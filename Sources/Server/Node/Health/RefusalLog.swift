internal import CarillonActivityTypes
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Wire

/// Logs the requests that were refused at a limit or after their sender had gone, and the events that an earlier run's
/// ID has silenced. Each kind gets at most one line a minute, which counts the cases since its last.
struct RefusalLog {
    private static let pauseMilliseconds: Int64 = 60_000
    private static let slowRelief: String = "Waiting helps only as activities are forgotten, which takes hours."

    private let log: Logger
    private var kinds: [String: (loggedAt: BootTime, unlogged: Int)] = [:]
    private var failedStarts: UInt64 = 0

    init(log: Logger) { self.log = log }

    mutating func report(_ reply: Reply, now: Moment, caller: () -> String) {
        switch reply {
        case .refused(let fault, _): report(fault, caller, now: now)
        case .devices(.updated(_, _, let refusals, _)):
            for refusal in refusals { report(refusal.fault, caller, now: now) }
        case .acknowledged(let ack): report(ack, caller, now: now)
        case .acknowledgedBoth(let channel, let activity):
            report(channel.matchesEarlierRun ? channel : activity, caller, now: now)
        default: break
        }
    }

    mutating func report(_ limit: CallerLimit, of user: String, now: Moment) {
        guard [.requestsPerSecond, .commands, .connections].contains(limit) else { return }
        write(
            "\(user) has reached its limit of \(limit.rawValue)", "A later retry can succeed.", kind: limit.rawValue,
            now)
    }

    /// Logs a refusal that no caller will read.
    mutating func report(_ nack: Nack, of user: String, now: Moment) {
        guard nack.slug == Code.senderGone.slug, let count = takeCount(of: nack.slug, now) else { return }
        log.warning(
            "request refused after its connection closed",
            ["count": .count(count), "who": .string(user), "code": .string(nack.code), "text": .string(nack.text)])
    }

    /// A start fails long after its request was acknowledged, so only a counter tells of it.
    mutating func report(_ counters: OwnerCounters, now: Moment) {
        let added = Int(counters.startsAtTokenLimit - failedStarts)
        failedStarts = counters.startsAtTokenLimit
        guard added > 0 else { return }
        write(
            "Android starts have met a limit on update tokens; run carillon status", Self.slowRelief, kind: "starts",
            now, cases: added)
    }

    private mutating func report(_ fault: Fault, _ caller: () -> String, now: Moment) {
        guard let kind = Self.limit(behind: fault) else { return }
        let isPermanent: Bool = ["device_tokens", "channels", "per_activity"].contains(where: kind.hasSuffix)
        let cause: String = fault.detail.isEmpty ? "a node's memory is full" : fault.detail
        write("\(caller()): \(cause)", isPermanent ? "Waiting does not help." : Self.slowRelief, kind: kind, now)
    }

    /// One of a few names, which hold no text of the caller's; nil if no limit has caused the fault.
    private static func limit(behind fault: Fault) -> String? {
        switch fault.code {
        case .producerLimit, .memoryLimit: return fault.code.slug + fault.place
        case .channelFailed: return fault.detail.hasPrefix("the app has reached") ? "channels" : nil
        case .overloaded where fault.detail.hasSuffix(Capacity.memoryRemedy): return fault.detail
        case .overloaded: return Capacity.allCases.first { fault.detail.hasSuffix($0.rawValue) }?.rawValue
        default: return nil
        }
    }

    private mutating func report(_ ack: Acknowledgment, _ caller: () -> String, now: Moment) {
        guard ack.matchesEarlierRun, let count = takeCount(of: Code.idOfEarlierRun.slug, now) else { return }
        log.warning(
            "event not sent: an earlier run used its ID",
            [
                "event.id": .string(String(decoding: ack.eventID, as: UTF8.self)), "count": .count(count),
                "who": .string(caller()), "text": .string(Code.idOfEarlierRun.action),
            ])
    }

    private mutating func write(_ cause: String, _ outlook: String, kind: String, _ now: Moment, cases: Int = 1) {
        guard let count = takeCount(of: kind, now, cases: cases) else { return }
        log.warning("request refused at a limit", ["count": .count(count), "text": .string("\(cause). \(outlook)")])
    }

    /// Counts cases, and returns the number to log if a line is due.
    private mutating func takeCount(of kind: String, _ now: Moment, cases: Int = 1) -> Int? {
        let (loggedAt, unlogged): (BootTime, Int) = kinds[kind] ?? (.distantPast, 0)
        let isDue: Bool = now.boot >= loggedAt + Self.pauseMilliseconds
        kinds[kind] = isDue ? (now.boot, 0) : (loggedAt, unlogged + cases)
        return isDue ? unlogged + cases : nil
    }
}
