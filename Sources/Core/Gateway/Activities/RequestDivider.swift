import CarillonActivityTypes
import CarillonOwner
import Wire

/// Decides which parts of a split activity get a request, or which lines of it.
struct RequestDivider {
    struct Share {
        /// Nil for the activity itself.
        let part: UInt16?
        let request: ProducerMessage
        /// For a batch: the number that each of its lines has in the whole.
        var lineNumbers: [Int]?
    }

    let split: AudienceSplit
    let owner: OwnerCore
    let app: UInt16
    let isOfPhone: Bool

    /// At least one. The share whose response stands for all comes first.
    func shares(of request: ProducerMessage) -> [Share] {
        var parts: [UInt16?] = split.parts
        switch request {
        case .register(let registration):
            return shares(of: registration)
        case .unregister(let registration):
            parts = holders(of: name(registration.user, registration.device), token: registration.token.digits)
        case .devices(let devices):
            let device: DeviceName = name(devices.user, devices.device)
            switch devices.action {
            case .tokens(let target, let lines): return shares(of: lines, for: target, in: devices)
            case .removeUpdateTokens: parts = holders(of: device, token: [])
            default: if device.isNamed { parts = [part(of: device)] }
            }
        default: break
        }
        return parts.map { Share(part: $0, request: request) }
    }

    /// A backend may have registered the token with less of its name before, and so in another part.
    private func shares(of registration: Registration) -> [Share] {
        let (device, token): (DeviceName, [UInt8]) = (
            name(registration.user, registration.device), registration.token.digits
        )
        let own: UInt16? = part(of: device, token: token)
        let shorter: [UInt16?] =
            isOfPhone ? [] : [name("", registration.device), name("", "")].map { part(of: $0, token: token) }
        return [Share(part: own, request: .register(registration))]
            + split.parts.filter { $0 != own && shorter.contains($0) }.map {
                Share(part: $0, request: .unregister(registration))
            }
    }

    private func name(_ user: String, _ device: String) -> DeviceName {
        DeviceName(app: app, user: Array(user.utf8), device: Array(device.utf8))
    }

    private func part(of device: DeviceName, token: [UInt8] = []) -> UInt16? {
        split.part(of: owner.home(of: device, token: token, isOfPhone: isOfPhone))
    }

    /// The parts that may have a token, which may have been registered with less or more of its device's name.
    private func holders(of device: DeviceName, token: [UInt8]) -> [UInt16?] {
        guard device.isNamed, !device.user.isEmpty || owner.knows(device) else { return split.parts }
        var homes: [UInt32] = [device.user, []].map { AudienceSplit.home(user: $0[...], device: device.device[...]) }
        if !token.isEmpty { homes.append(AudienceSplit.home(token: token)) }
        let found: [UInt16?] = [part(of: device)] + homes.map(split.part)
        return split.parts.filter(found.contains)
    }

    /// An invalid line goes to the activity itself, which words its refusal.
    private func shares(of lines: JSONLines, for target: Target, in request: DeviceRequest) -> [Share] {
        var batches: [UInt16?: (lines: JSONLines, numbers: [Int])] = [:]
        for index in 0..<lines.count {
            guard let bytes = lines[index] else { continue }
            let part: UInt16? = (try? TokenLine(bytes)).flatMap {
                self.part(of: DeviceName(app: app, user: $0.user, device: $0.device), token: $0.digits)
            }
            batches[part, default: (JSONLines(), [])].lines.append(bytes)
            batches[part]?.numbers.append(index + 1)
        }
        guard !batches.isEmpty else { return [Share(part: nil, request: .devices(request))] }
        return split.parts.compactMap { part in
            guard let batch = batches[part] else { return nil }
            var own: DeviceRequest = request
            own.action = .tokens(target, batch.lines)
            return Share(part: part, request: .devices(own), lineNumbers: batch.numbers)
        }
    }
}
