import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
import CarillonPrimitives
import CarillonRows
import Wire

/// Lets a request about a device of a split activity through only at the *part* that serves the device: a partition, or
/// the activity itself.
///
/// A misdirected request is told to retry, by which time its gateway should know the right part.
final class PartRequests {
    /// How long a request waits for a partition that its activity has yet to create, in milliseconds.
    private static let waitMilliseconds: Int64 = 1_000
    private static let waitingMax: Int = 4_096

    private var waiting: [(request: OwnerInput, until: BootTime)] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let keys: KeyStore
    private let tokens: UpdateTokens
    private let activities: SplitActivities

    init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, activities: SplitActivities) {
        self.context = context
        self.registry = registry
        self.activities = activities
        keys = events.keys
        tokens = events.tokens
    }

    /// When the oldest waiting request times out; `.distantFuture` if none is waiting.
    var deadline: BootTime { waiting.first?.until ?? .distantFuture }

    /// Refuses a request about the devices of a split activity that its gateway did not direct to a part, so that it is
    /// retried. Returns whether the request was refused.
    func refusesUndirected(_ request: OwnerInput) -> Bool {
        guard !keys.splits.isEmpty, let (origin, key) = request.deviceSubject, keys.states[key]?.share != nil else {
            return false
        }
        context.outbox.refuseMoved(origin)
        return true
    }

    /// Whether a request that was directed to one part of a split activity can be served now. If not, it is queued
    /// until its partition exists, or refused.
    func admits(_ request: OwnerInput) -> Bool {
        guard let (origin, key) = request.deviceSubject else { return false }
        if let keyState = keys.states[key], let share = keyState.share {
            if !activities.isOver(keyState), isFor(keyState, share, request) {
                if !request.isQuestion { keys.splits.noteCounts(of: keyState) }
                return true
            }
        } else if key.partitionShard == nil {
            return true
        } else if waiting.count < Self.waitingMax {
            waiting.append((request, context.now.boot + Self.waitMilliseconds))
            return false
        }
        context.outbox.refuseMoved(origin)
        return false
    }

    /// Removes and returns the waiting requests whose partitions exist now, in order. Those that have timed out are
    /// refused.
    func takeReady() -> [OwnerInput] {
        guard !waiting.isEmpty else { return [] }
        var ready: [OwnerInput] = []
        waiting.removeAll { request, until in
            guard let (origin, key) = request.deviceSubject else { return true }
            if keys.states[key]?.share != nil, context.maySend {
                ready.append(request)
                return true
            }
            if until <= context.now.boot { context.outbox.refuseMoved(origin) }
            return until <= context.now.boot
        }
        return ready
    }

    /// Looks up an update token, active or quarantined, in this node's parts of the activity; nil if none has it.
    func token(_ token: Destination, of activity: Key) -> HeldToken? {
        guard let (keyState, row) = find(token), keyState.key.whole == activity.base else { return nil }
        var held = HeldToken()
        held.digits = token.address
        held.part = keyState.share?.part
        held.name = row.deviceName(app: token.app)
        held.instance = row.instance
        held.environment = TokenEnvironment(row.environment)
        return held
    }

    private func find(_ token: Destination) -> (keyState: KeyState, row: TokenRow)? {
        tokens.active[token].map { ($0.keyState, $0.row) } ?? tokens.quarantine[token].map { ($0.keyState, $0.row) }
    }

    /// Whether the part `keyState` of a split activity should serve the request.
    ///
    /// A part serves the devices that `AudienceSplit` assigns to it, and the tokens that it already has. Removals and
    /// requests about users go to several parts, so any part serves them.
    private func isFor(_ keyState: KeyState, _ share: AudienceShare, _ request: OwnerInput) -> Bool {
        func isHome(of name: DeviceName, token: [UInt8] = []) -> Bool {
            share.includes(registry.table.home(of: name, token: token))
                || share.includes(registry.table.legacyHome(of: name, token: token))
        }
        func takes(_ input: RegisterInput) -> Bool {
            isHome(of: input.deviceName, token: input.destination.address)
                || find(input.destination)?.keyState === keyState
        }
        switch request {
        case .register(let input): return takes(input)
        case .registerAll(_, _, let inputs): return inputs.allSatisfy(takes)
        case .cards(let input) where input.name.isNamed: return isHome(of: input.name)
        default: return true
        }
    }
}

extension OwnerInput {
    /// The caller and the activity of a request that concerns the activity's devices.
    fileprivate var deviceSubject: (origin: UInt64, key: Key)? {
        switch self {
        case .register(let input), .unregister(let input, _): (input.origin, input.key)
        case .registerAll(let origin, let key, _), .showActivity(let origin, let key): (origin, key)
        case .cards(let input): (input.origin, input.key)
        default: nil
        }
    }

    fileprivate var isQuestion: Bool {
        if case .cards(let input) = self, case .check = input.operation { return true }
        if case .showActivity = self { return true }
        return false
    }
}
