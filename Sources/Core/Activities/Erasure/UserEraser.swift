import Delivery

/// Removes erased users from the shards that this node owns. The registry holds only hashes of their IDs, so each
/// *pass* scans every table that names users. A pass follows every erasure and every adopted shard.
final class UserEraser {
    private enum Table {
        case plans, tokens, quarantine, signOutEnds, startTimes, signOuts
        case requests(StartPlan)
        case ledger(StartPlan)
    }

    private static let entriesPerStep: Int = 2_000
    private static let stepMilliseconds: Int64 = 10
    private static let restMilliseconds: Int64 = 1_000

    /// A stack of the tables left in this pass. Each is scanned from its end, which concurrent changes do not disturb.
    private var pass: [(table: Table, end: Int)] = []
    /// `revision` when the last pass began; nil if that pass had to leave something.
    private var scanned: Int?
    private var stepAt: Int64 = 0

    private let scope: ErasureScope
    private let shards: OwnedShards
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let signOuts: SignOutEnforcer
    private let starts: PushToStart
    private let retention: Retention

    init(
        shards: OwnedShards, registry: DeviceRegistry, tokens: UpdateTokens, signOuts: SignOutEnforcer,
        starts: PushToStart, retention: Retention
    ) {
        (self.shards, self.registry, self.tokens) = (shards, registry, tokens)
        (self.signOuts, self.starts, self.retention) = (signOuts, starts, retention)
        scope = ErasureScope(registry: registry, tokens: tokens, records: starts.records)
    }

    private var revision: Int { registry.erasures.revision + shards.openCount }

    /// In milliseconds since boot.
    var deadline: Int64 { !pass.isEmpty || registry.erasures.count > 0 && scanned != revision ? stepAt : .max }

    func step(now: Int64) {
        guard deadline <= now else { return }
        if pass.isEmpty {
            scanned = revision
            let tables: [Table] = [.signOuts, .startTimes, .signOutEnds, .quarantine, .tokens, .plans]
            pass = tables.map { ($0, .max) }
        }
        for _ in 0..<Self.entriesPerStep {
            guard let (table, end) = pass.popLast() else { break }
            let position: Int = min(end, count(of: table)) - 1
            guard position >= 0 else { continue }
            pass.append((table, position))
            visit(table, at: position)
        }
        stepAt = now + (pass.isEmpty ? Self.restMilliseconds : Self.stepMilliseconds)
    }

    private func count(of table: Table) -> Int {
        switch table {
        case .plans: starts.records.plans.count
        case .requests(let plan): plan.requests.count
        case .ledger(let plan): plan.ledger.count
        case .tokens: tokens.active.positionCount
        case .quarantine: tokens.quarantine.count
        case .signOutEnds: signOuts.ends.count
        case .startTimes: starts.limits.history.times.count
        case .signOuts: registry.signOuts.all.count
        }
    }

    private func visit(_ table: Table, at position: Int) {
        switch table {
        case .plans:
            let plan = starts.records.plans.entry(at: position).value
            pass += [(.ledger(plan), .max), (.requests(plan), .max)]
        case .requests(let plan):
            let request = plan.requests.entry(at: position).value
            let kept = request.targets.recipients.filter { !scope.covers($0, of: request) }
            guard kept.count < request.targets.recipients.count else { return }
            erase(from: plan.name) { starts.narrow(request, to: kept) }
        case .ledger(let plan):
            guard scope.covers(plan.ledger[position]) else { return }
            erase(from: plan.name) { starts.records.erase(at: position, in: plan) }
        case .tokens:
            let token = tokens.active.token(at: position)
            if scope.covers(token.row, of: token.name) { erase(from: token.name) { signOuts.stop(token, ends: false) } }
        case .quarantine:
            let (destination, token) = tokens.quarantine.tokens.entry(at: position)
            guard scope.covers(token.row, of: token.name) else { return }
            erase(from: token.name) { tokens.removeQuarantined(destination) }
        case .signOutEnds:
            let token = signOuts.ends.token(at: position)
            guard scope.covers(token.row, of: token.name) else { return }
            erase(from: token.name) { signOuts.ends.cancel(for: token.destination) }
        case .startTimes:
            let device = starts.limits.history.times.entry(at: position).key
            guard let time = registry.erasureTime(of: device) else { return }
            starts.limits.erase(device) { $0.milliseconds <= time && mayChange($0.shard) }
        case .signOuts:
            let (name, signOut) = registry.signOuts.all.entry(at: position)
            if scope.covers(name, at: signOut.stopsUpTo) { registry.removeSignOut(of: name) }
        }
    }

    /// Forgets the whole activity if nobody else has a part in it, and otherwise runs `removal`.
    private func erase(from name: Name, removal: () -> Void) {
        guard name.isUsed, mayChange(name.shard) else { return }
        if scope.coversWhole(name) { retention.forget(name, unoffered: .superseded) } else { removal() }
    }

    /// A shard that is loading or moving is left to another pass.
    private func mayChange(_ shard: UInt16) -> Bool {
        if !shards.releases(shard) { scanned = nil }
        return shards.releases(shard)
    }
}
