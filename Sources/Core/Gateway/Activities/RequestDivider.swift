import CarillonActivityTypes
import CarillonDevices
import CarillonOwner
import LiveActivity
import Wire

/// Decides which parts of a split activity (its partitions and the activity itself) get a request. For a batch of
/// tokens, it decides which part gets each line.
struct RequestDivider {
    struct Share {
        /// The shard of the partition that gets the request; nil for the activity itself.
        let part: UInt16?
        let request: ProducerMessage
        /// For a batch: the 1-based number that each line of `request` had in the caller's batch. Nil for other
        /// requests.
        var lineNumbers: [Int]?
    }

    struct Division {
        /// The requests to send, at least one. The response to the first is the basis of the combined response.
        var shares: [Share] = []
        /// The new registration of each token that may have to leave another part of the split activity, by its digits.
        var moves: [[UInt8]: HeldToken] = [:]
    }

    private let request: SplitRequest
    private let owner: OwnerCore
    /// The registrations that a `TokenSearch` found for each of the request's tokens, with the part that has each.
    private let held: [[UInt8]: [HeldToken]]

    init(_ request: SplitRequest, _ owner: OwnerCore, held: [[UInt8]: [HeldToken]]) {
        self.request = request
        self.owner = owner
        self.held = held
    }

    private var split: AudienceSplit { request.split }
    private var isOfPhone: Bool { request.call.user.isOfPhones }

    func divide() -> Division {
        var parts: [UInt16?] = split.parts
        switch request.message {
        case .register(let registration):
            return divide(registration)
        case .unregister(let registration):
            parts = holders(of: name(registration.user, registration.device), token: registration.token.digits)
        case .devices(let devices):
            let device: DeviceName = name(devices.user, devices.device)
            switch devices.action {
            case .tokens(let target, let lines): return divide(lines, for: target, in: devices)
            case .removeUpdateTokens: parts = holders(of: device, token: [])
            case .operate(_, .endCards) where device.isNamed:
                let legacy: UInt16? = split.part(of: owner.legacyHome(of: device))
                parts = parts.filter { $0 == part(of: device) || $0 == legacy && !isOfPhone }
            default: if device.isNamed { parts = [part(of: device)] }
            }
        default: break
        }
        return Division(shares: parts.map { Share(part: $0, request: request.message) })
    }

    /// The requests that remove each moved token from its other parts, if it has reached its new part.
    func removals(after moves: [HeldToken]) -> [Share] {
        moves.flatMap { (move: HeldToken) -> [Share] in
            let parts: [UInt16?] = (held[move.digits] ?? []).map(\.part)
            guard parts.contains(move.part), let token = PushToken(move.digits) else { return [] }
            let removal = Registration(
                sequence: request.message.sequence, target: request.activity, token: token,
                user: Self.text(move.name.user), device: Self.text(move.name.device))
            return parts.filter { $0 != move.part }.map { Share(part: $0, request: .unregister(removal)) }
        }
    }

    // MARK: Registrations

    private func divide(_ registration: Registration) -> Division {
        let device: DeviceName = name(registration.user, registration.device)
        let (token, isMove): (HeldToken, Bool) = place(
            registration.token.digits, of: device, run: registration.run)
        var complete: Registration = registration
        if isMove {
            complete.user = Self.text(token.name.user)
            complete.device = Self.text(token.name.device)
            complete.environment = registration.environment ?? token.environment
        }
        if isMove, registration.run.isEmpty {
            let instance: UInt32 = request.activity.instance ?? token.instance
            complete.target = Target(key: request.activity.name.with(instance: instance))
        }
        return Division(
            shares: [Share(part: token.part, request: .register(complete))], moves: isMove ? [token.digits: token] : [:]
        )
    }

    /// Divides a batch by line. An invalid line goes to the activity itself, which reports the error.
    private func divide(_ lines: JSONLines, for target: Target, in devices: DeviceRequest) -> Division {
        var batches: [UInt16?: (lines: JSONLines, numbers: [Int])] = [:]
        var division = Division()
        var earlier: [[UInt8]: HeldToken] = [:]
        for index in 0..<lines.count {
            guard var bytes = lines[index] else { continue }
            var part: UInt16?
            if let line = try? TokenLine(bytes) {
                let (token, isMove): (HeldToken, Bool) = place(
                    line.digits, of: DeviceName(app: request.app, user: line.user, device: line.device), run: line.run)
                if isMove { bytes = Self.complete(line, from: token, instance: target.instance) }
                let isRepeated: Bool = earlier.updateValue(token, forKey: token.digits) != nil
                if isMove || isRepeated { division.moves[token.digits] = token }
                part = token.part
            }
            batches[part, default: (JSONLines(), [])].lines.append(bytes)
            batches[part]?.numbers.append(index + 1)
        }
        guard !batches.isEmpty else { return Division(shares: [Share(part: nil, request: request.message)]) }
        division.shares = split.parts.compactMap { part in
            guard let batch = batches[part] else { return nil }
            var own: DeviceRequest = devices
            own.action = .tokens(target, batch.lines)
            return Share(part: part, request: .devices(own), lineNumbers: batch.numbers)
        }
        return division
    }

    /// Returns the token's partition (`part`), user and device as they will be after it is registered for the device
    /// `given`. `isMove` says whether another part has the token now.
    private func place(_ digits: [UInt8], of given: DeviceName, run: String) -> (token: HeldToken, isMove: Bool) {
        let known: [HeldToken] = held[digits] ?? []
        // Only the part that has a waiting token knows which run it waits for.
        let staying: HeldToken? = known.first { stays($0, as: given) || $0.awaitsRun && run.isEmpty }
        var token: HeldToken = staying ?? known.first ?? HeldToken()
        token.digits = digits
        token.name = known.isEmpty || isOfPhone ? given : token.name.updated(by: given)
        if staying == nil { token.part = part(of: token.name, token: digits) }
        return (token, known.contains { $0.part != token.part })
    }

    /// Whether a token stays in its current part when it is registered for `given`.
    ///
    /// If a phone registers another device's token, the token stays, so that the part that has it can decide whether to
    /// allow that. The token of a guest (a device without a user) stays with the guest's start record while the phone
    /// signs in.
    private func stays(_ token: HeldToken, as given: DeviceName) -> Bool {
        let name: DeviceName = token.name
        let isSamePhone: Bool = name.isNamed ? name.mayMean(given) : !name.user.isEmpty && name.user == given.user
        return isSamePhone ? name.isNamed && owner.mayTakeOverGuest(given) : isOfPhone
    }

    /// Returns a batch line for a token that moves to another part, with omitted fields filled in from its existing
    /// registration, which the new part does not have.
    private static func complete(_ line: TokenLine, from token: HeldToken, instance: UInt32?) -> [UInt8] {
        let texts: [(String, String)] = [
            ("token", text(line.digits)), ("user", text(token.name.user)), ("device", text(token.name.device)),
            ("environment", (line.environment ?? token.environment)?.rawValue ?? ""), ("run", line.run),
        ]
        var members: [JSONValue.Member] = texts.filter { !$1.isEmpty }.map { JSONValue.Member($0, .string($1)) }
        if let instance = line.instance ?? instance ?? (line.run.isEmpty ? token.instance : nil) {
            members.append(JSONValue.Member("instance", .integer(Int64(instance))))
        }
        if let generation = line.generation {
            members.append(JSONValue.Member("generation", .integer(Int64(generation))))
        }
        var writer = JSONWriter()
        writer.value(.object(members))
        return writer.bytes
    }

    // MARK: Names

    private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

    private func name(_ user: String, _ device: String) -> DeviceName {
        DeviceName(app: request.app, user: Array(user.utf8), device: Array(device.utf8))
    }

    private func part(of device: DeviceName, token: [UInt8] = []) -> UInt16? {
        split.part(of: owner.home(of: device, token: token))
    }

    /// The shards of the partitions (nil for the activity itself) that may have a device's token, which may have been
    /// registered with or without its user and device.
    private func holders(of device: DeviceName, token: [UInt8]) -> [UInt16?] {
        guard device.isNamed, !device.user.isEmpty || owner.knows(device) else { return split.parts }
        var homes: [UInt32] = [device.user, []].map { AudienceSplit.home(user: $0[...], device: device.device[...]) }
        if !token.isEmpty { homes.append(AudienceSplit.home(token: token)) }
        let found: [UInt16?] = [part(of: device)] + homes.map(split.part) + (held[token] ?? []).map(\.part)
        return split.parts.filter(found.contains)
    }
}
