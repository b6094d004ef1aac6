import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Translates one `devices` request into an input for the core, and the core's reply into its response.
final class DeviceCall {
    private let request: DeviceRequest
    private let app: UInt16
    private let limits: CallerLimits
    private let rights: DeviceRights
    private var result = BulkResult()
    /// For each token or device update passed to the core, its 1-based line number in the request.
    private var lineNumbers: [Int] = []

    init(_ request: DeviceRequest, app: UInt16, _ rights: DeviceRights, _ limits: CallerLimits) {
        self.request = request
        self.app = app
        self.rights = rights
        self.limits = limits
    }

    var isReadOnly: Bool { request.isReadOnly }

    /// Builds the core's input, and notes the lines that are invalid or not allowed. Call it once, on the owner.
    func input(origin: UInt64) -> OwnerInput {
        let name = DeviceName(app: app, user: Array(request.user.utf8), device: Array(request.device.utf8))
        var query = DeviceQuery(app: app)
        let operation: DeviceInput.Operation
        switch request.action {
        case .transfer, .operate, .listActivities: preconditionFailure("the request is not about devices")
        case .tokens(let target, let lines):
            return .registerAll(
                origin: origin, key: target.name, tokens(in: lines, like: tokenless(origin, target, name)))
        case .removeUpdateTokens(let target, let reason):
            return .unregister(tokenless(origin, target, name), end: reason.map(ActivityEnd.init))
        case .update(let lines): operation = .update(updates(in: lines))
        case .remove(let ends): operation = .signOut(name, ends: ends ?? true)
        case .erase: operation = .erase(name)
        case .removeDeviceTokens(let kind, let type):
            operation = .removeTokens(
                name, kind: kind == .start ? .startToken : .ordinaryToken, attributesType: Array(type.utf8))
        case .list(let topic, let cursor, let limit):
            query.user = name.user
            query.device = name.device
            query.topic = Array(topic.utf8)
            query.cursor = cursor
            query.limit = limit
            operation = .list(query)
        case .topic(let topic):
            query.topic = Array(topic.utf8)
            query.limit = 0
            operation = .list(query)
        }
        var input = DeviceInput(origin: origin, operation)
        input.keepsOwners = request.keepsOwners
        input.producer = Array(rights.caller.utf8)
        input.tokensMax = limits.deviceTokens
        input.topicScope = rights.topics
        return .devices(input)
    }

    private func tokenless(_ origin: UInt64, _ target: Target, _ name: DeviceName) -> RegisterInput {
        var input = RegisterInput(
            origin: origin, key: target.name, instance: target.instance,
            destination: Destination(kind: .token, app: app, address: []), user: name.user, device: name.device)
        input.producer = Array(rights.caller.utf8)
        input.keysMax = limits.names
        input.tokensMax = limits.updateTokens
        input.generation = request.generation
        input.isOutsideClaim = request.isOutsideClaim && input.producer.isOfPhones
        return input
    }

    private func tokens(in lines: JSONLines, like template: RegisterInput) -> [RegisterInput] {
        var inputs: [RegisterInput] = []
        inputs.reserveCapacity(lines.count)
        parse(lines) { number, bytes throws(WireFault) in
            let line = try TokenLine(bytes)
            var input = template
            input.generation = line.generation
            input.setRun(named: line.run)
            input.user = line.user
            input.device = line.device
            input.instance = line.instance ?? template.instance
            input.destination = Destination(kind: .token, app: app, address: line.digits)
            input.destination.environment = Destination.Environment(line.environment)
            inputs.append(input)
            lineNumbers.append(number)
        }
        return inputs
    }

    private func updates(in lines: JSONLines) -> [DeviceUpdate] {
        var updates: [DeviceUpdate] = []
        updates.reserveCapacity(lines.count)
        parse(lines) { number, bytes throws(WireFault) in
            let line = try DeviceLine(bytes)
            if let fault = rights.refusal(of: line) { return result.refuse(line: number, fault) }
            for field in line.ignored { result.ignore(line: number, field.fault) }
            var update = DeviceUpdate(name: DeviceName(app: app, user: line.user, device: line.device))
            update.traits = line.traits
            update.topics = line.topics
            update.cards = line.cards
            update.topicPrefixes = line.topicPrefixes
            update.addedTopics = line.addedTopics
            update.removedTopics = line.removedTopics
            update.mutedTopics = line.mutedTopics
            update.unmutedTopics = line.unmutedTopics
            update.endedTopics = line.endedTopics
            update.namesAndroid = line.namesAndroid
            update.environment = Destination.Environment(line.environment)
            update.tokens = line.tokens.map {
                let destination = Destination(
                    kind: $0.isStart ? .startToken : .ordinaryToken, app: app, address: $0.digits)
                return DeviceUpdate.Token(destination, attributesType: $0.attributesType)
            }
            updates.append(update)
            lineNumbers.append(number)
        }
        return updates
    }

    private func parse(_ lines: JSONLines, _ body: (Int, [UInt8]) throws(WireFault) -> Void) {
        for index in 0..<lines.count {
            guard let line = lines[index] else { continue }
            do { try body(index + 1, line) } catch { result.refuse(line: index + 1, error.fault) }
        }
    }

    func response(to response: DeviceResponse) -> GatewayMessage {
        GatewayMessage(devices: document(of: response), sequence: request.sequence)
    }

    private func document(of response: DeviceResponse) -> JSONValue {
        switch response {
        case .updated(let accepted, let created, let refusals, let hasEnded):
            result.accepted = accepted
            result.created = created
            result.ended = hasEnded
            for refusal in refusals {
                let line = lineNumbers[refusal.index]
                let fault = refusal.fault
                if refusal.isSkip { result.ignore(line: line, fault) } else { result.refuse(line: line, fault) }
            }
            return result.json
        case .removed(let devices, let tokens): return RemovedDevices(devices: devices, tokens: tokens).json
        case .page(let page):
            if case .topic(let topic) = request.action { return ["topic": .string(topic), "size": .count(page.total)] }
            let next: JSONValue = page.next.map { JSONValue.string(String($0)) } ?? JSONValue.null
            return ["devices": .array(page.devices.map(entry)), "total": .count(page.total), "next": next]
        }
    }

    private func entry(_ device: DeviceSummary) -> JSONValue {
        func text(_ bytes: [UInt8]) -> JSONValue { .string(String(decoding: bytes, as: UTF8.self)) }
        let tokens: [JSONValue] = device.tokens.map { token in
            [
                "kind": .string(token.destination.kindName),
                "token": .string(PushToken.abbreviation(ofAddress: token.destination.address)),
                "attributes_type": text(token.attributesType),
                "registered_at_ms": .integer(token.registeredAtMilliseconds.milliseconds),
                "quarantine": .string(token.fault?.name ?? ""),
                "environment": .string(TokenEnvironment(token.destination.environment)?.rawValue ?? ""),
            ]
        }
        let name: [JSONValue.Member] = [
            .init("user", text(device.name.user)), .init("device", text(device.name.device)),
        ]
        let topics: [JSONValue] = device.topics.filter(rights.covers).map(text)
        let lists: [JSONValue.Member] = [.init("topics", .array(topics)), .init("tokens", .array(tokens))]
        let muted: [JSONValue] = device.mutedTopics.filter(rights.covers).map(text)
        return .object(
            name + device.traits.listed(around: lists) + [
                .init("muted_topics", .array(muted)),
                .init("platform", .string(device.tokens.first?.destination.provider.platform ?? "")),
            ])
    }
}
