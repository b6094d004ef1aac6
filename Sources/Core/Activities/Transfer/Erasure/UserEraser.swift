import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonOperations
package import CarillonPrimitives
package import CarillonRows

/// Removes erased users from the shards that this node owns. The registry holds only hashes of their IDs, so each
/// *pass* scans every table that names users. A pass follows every erasure, and every load of a shard while there are
/// recent erasures.
///
/// These invariants hold:
/// - An activity is changed only while its shard is neither loading nor moving. A pass that has to skip one is followed
///   by another pass.
/// - An erasure or adoption during a pass is also followed by another pass, because it changes `revision`.
/// - An activity is forgotten as a whole only if it involves nobody but erased users.
/// - Each update token in use gets an end before its row or its activity goes (see `ErasureEnds`).
package final class UserEraser {
    private enum Table {
        case tokens, quarantine, cardRemovals, signOuts
        case cards(CardErasure.Table)
    }

    private static let entriesPerStep: Int = 2_000
    private static let stepMilliseconds: Int64 = 10
    private static let revisitMilliseconds: Int64 = 50

    /// The rest after a pass grows with its length, so that a stream of erasures takes a small share of the CPU.
    static func restMilliseconds(afterSteps steps: Int64) -> Int64 { min(max(1_000, 200 * steps), 30_000) }

    /// The tables left to scan for erased users, as a stack. Each is scanned backwards from `end`, so that insertions
    /// and removals in between make it skip nothing.
    private var pass: [(table: Table, end: Int)] = []
    /// `revision` when the last pass began; nil if that pass had to skip a shard.
    private var scanned: Int?
    private var stepAt: BootTime = .zero
    private var stepsOfPass: Int64 = 0
    /// The entries that wait for their erasure to be committed.
    private var postponed: [(table: Table, position: Int)] = []
    private var revisitAt: BootTime = .zero

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let signOuts: SignOutEnforcer
    private let scope: ErasureScope
    private let ends: ErasureEnds

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        signOuts: SignOutEnforcer
    ) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.retention = retention
        self.signOuts = signOuts
        scope = ErasureScope(registry: registry, tokens: events.tokens, cards: cards)
        ends = ErasureEnds(context: context, ends: events.cardRemovals)
    }

    private var revision: Int { registry.erasures.revision + context.shards.openCount }

    /// When `step` next has work; `.distantFuture` if no scan is needed.
    package var deadline: BootTime { min(scanAt, ends.deadline, postponed.isEmpty ? .distantFuture : revisitAt) }

    private var scanAt: BootTime {
        let hasWork: Bool = !pass.isEmpty || registry.erasures.count > 0 && scanned != revision
        return hasWork ? stepAt : .distantFuture
    }

    package func step(now: BootTime) {
        if ends.deadline <= now {
            for (keyState, instance) in ends.takeClosed(now: now) { forgetIfUnchanged(keyState, since: instance) }
        }
        if !postponed.isEmpty, revisitAt <= now { revisit(now: now) }
        if scanAt <= now { scan(now: now) }
    }

    private func revisit(now: BootTime) {
        let entries: [(table: Table, position: Int)] = Array(postponed.prefix(Self.entriesPerStep))
        postponed.removeFirst(entries.count)
        for (table, position) in entries where position < count(of: table) { visit(table, at: position) }
        revisitAt = now + Self.revisitMilliseconds
    }

    private func scan(now: BootTime) {
        if pass.isEmpty {
            scanned = revision
            stepsOfPass = 0
            postponed = []
            let tables: [Table] = [
                .signOuts, .cards(cards.erasure.startTimes), .cardRemovals, .quarantine, .tokens,
                .cards(cards.erasure.activities),
            ]
            pass = tables.map { ($0, .max) }
        }
        for _ in 0..<Self.entriesPerStep {
            guard let (table, end) = pass.popLast() else { break }
            let position: Int = min(end, count(of: table)) - 1
            guard position >= 0 else { continue }
            pass.append((table, position))
            visit(table, at: position)
        }
        stepsOfPass += 1
        stepAt = now + (pass.isEmpty ? Self.restMilliseconds(afterSteps: stepsOfPass) : Self.stepMilliseconds)
    }

    private func count(of table: Table) -> Int {
        switch table {
        case .cards(let table): cards.erasure.count(of: table)
        case .tokens: events.tokens.active.positionCount
        case .quarantine: events.tokens.quarantine.count
        case .cardRemovals: events.cardRemovals.count
        case .signOuts: registry.signOuts.all.count
        }
    }

    private func visit(_ table: Table, at position: Int) {
        switch table {
        case .cards(let table):
            switch cards.erasure.visit(table, at: position, mayChange: mayChange) {
            case .tables(let further): pass += further.map { (.cards($0), .max) }
            case .erased(let keyState, let removal): erase(from: keyState, removal: removal)
            case .uncommitted: postponed.append((.cards(table), position))
            case nil: break
            }
        case .tokens:
            let token = events.tokens.active.token(at: position)
            if scope.covers(token.destination, token.row) {
                erase(from: token.keyState) { removeCard(of: token) }
            }
        case .quarantine:
            let (destination, token) = events.tokens.quarantine.tokens.entry(at: position)
            guard scope.covers(destination, token.row) else { return }
            erase(from: token.keyState) { events.tokens.removeQuarantined(destination) }
        case .cardRemovals:
            let token = events.cardRemovals.token(at: position)
            guard scope.covers(token.destination, token.row), !events.cardRemovals.isHeld(token),
                token.keyState.isUsed, mayChange(token.keyState.shard)
            else { return }
            ends.hold(token)
            erase(from: token.keyState) {}
        case .signOuts:
            let (name, signOut) = registry.signOuts.all.entry(at: position)
            if registry.wasErased(name, since: signOut.stopsUpTo) { registry.removeSignOut(of: name) }
        }
    }

    /// Forgets the whole activity if it involves only erased users, and otherwise runs `removal`.
    private func erase(from keyState: KeyState, removal: () -> Void) {
        guard keyState.isUsed, mayChange(keyState.shard), !ends.isClosing(keyState) else { return }
        assert(context.shards.releases(keyState.shard), "the shard is loading or moving")
        // Other users' former starts must be known before the activity may go. Another pass follows.
        guard !cards.isReadingFormerStarts(ofRowKey: keyState.rowKey) else { return scanned = nil }
        guard scope.coversWhole(keyState) else { return removal() }
        tokens(of: keyState).forEach(removeCard)
        if events.cardRemovals.isSending(in: keyState) { ends.close(keyState) } else { forget(keyState) }
    }

    private func tokens(of keyState: KeyState) -> [TokenEntry] {
        keyState.subscribers.tokensByInstance.joined().compactMap { $0 as? TokenEntry }
    }

    private func removeCard(of token: TokenEntry) {
        signOuts.stop(erased: token)
        ends.hold(token)
    }

    /// A card, user or run that has come while the ends were sent needs a new decision, which another pass makes.
    private func forgetIfUnchanged(_ keyState: KeyState, since instance: UInt32) {
        let isUnchanged: Bool = keyState.instance == instance && tokens(of: keyState).isEmpty
        guard isUnchanged, scope.coversWhole(keyState, hadTokens: true) else { return scanned = nil }
        forget(keyState)
    }

    private func forget(_ keyState: KeyState) {
        events.settler.logFeed.recordErasure(of: keyState.key)
        let heir: KeyState? = cards.keepOthersFormerStarts(of: keyState) {
            retention.forget(keyState, unoffered: .superseded)
        }
        if let heir { retention.noteUse(heir) }
    }

    /// Whether the shard may be changed now. If it is loading or moving, this returns false and arranges another scan.
    private func mayChange(_ shard: UInt16) -> Bool {
        if !context.shards.releases(shard) { scanned = nil }
        return context.shards.releases(shard)
    }
}
