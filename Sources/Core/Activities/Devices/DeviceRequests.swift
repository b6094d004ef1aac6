package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonPrimitives
package import CarillonRows
import Codes
import Wire

/// Serves requests to the device registry in order, a bounded amount in each turn. A turn's rows travel to the replicas
/// in one message, so their size is bounded too.
package final class DeviceRequests {
    package enum Request {
        case register(DeviceTokenInput)
        case unregister(DeviceTokenInput)
        case devices(DeviceInput)

        var origin: UInt64 {
            switch self {
            case .register(let input), .unregister(let input): input.origin
            case .devices(let input): input.origin
            }
        }

        var size: Int {
            guard case .devices(let input) = self, case .update(let updates) = input.operation else { return 1 }
            return max(1, updates.count)
        }
    }

    private static let devicesPerTurn: Int = 2_000
    private static let bytesPerTurn: Int = 786_432
    private static let waitingDevicesMax: Int = 262_144
    /// A device update that changes nothing writes no row if the device's rows are younger than this, since apps
    /// register at every launch.
    private static let renewalMilliseconds: Int64 = 86_400_000

    private var waiting = FIFO<Request>()
    private var waitingDevices: Int = 0
    /// How far the first waiting request has come with its batch: the index of the next update, and the results so far.
    private var progress: (next: Int, created: Int, refused: [DeviceRefusal]) = (0, 0, [])
    /// The registry's `adoptedEpoch` when `progress` was made. If that has changed, this node has lost and regained the
    /// registry, so the rows written for the batch so far may have been lost.
    private var progressEpoch: UInt64 = 0
    private var servedInTurn: Int = 0

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let editor: DeviceEditor

    package init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
        editor = DeviceEditor(context: context, registry: registry)
    }

    package var hasWork: Bool { !waiting.isEmpty }
    private var hasRoomInTurn: Bool {
        servedInTurn + registry.effortInTurn < Self.devicesPerTurn && registry.bytesInTurn < Self.bytesPerTurn
    }

    /// Queues a request and serves what fits into this turn. Returns the tokens that their users have lost, to which
    /// nothing more may be sent.
    package func submit(_ request: Request) -> [Destination] {
        guard waitingDevices < Self.waitingDevicesMax else {
            let detail = "\(waitingDevices) device updates are waiting; send fewer batches at a time"
            context.outbox.refuse(request.origin, .overloaded, detail)
            return []
        }
        waiting.append(request)
        waitingDevices += request.size
        serveWaiting()
        return editor.takeLostTokens()
    }

    /// Serves as many waiting requests as still fit into this turn. Returns the tokens that their users have lost, to
    /// which nothing more may be sent.
    package func endTurn() -> [Destination] {
        serveWaiting()
        servedInTurn = 0
        return editor.takeLostTokens()
    }

    private func serveWaiting() {
        while hasRoomInTurn, let request = waiting.first {
            if context.buffer.storeIsFailing {
                context.outbox.refuseNotStored(request.origin)
            } else if !context.shards.owns(Shard.registry)
                || progress.next > 0 && progressEpoch != registry.adoptedEpoch
            {
                context.outbox.refuseMoved(request.origin)
            } else {
                do throws(Fault) {
                    guard let reply = try serve(request) else { return }
                    context.buffer.respondAfterWrites(Shard.registry, request.origin, reply)
                } catch {
                    context.outbox.refuseWithoutRetry(request.origin, error)
                }
            }
            waiting.removeFirst()
            waitingDevices -= request.size
            servedInTurn += progress.next == 0 ? 1 : 0
            progress = (0, 0, [])
        }
    }

    /// Serves a request and returns its reply; nil if the request is unfinished and needs another turn.
    private func serve(_ request: Request) throws(Fault) -> Reply? {
        switch request {
        case .register(let input): try register(input)
        case .unregister(let input): unregister(input)
        case .devices(let input): try respond(input).map(Reply.devices)
        }
    }

    private func respond(_ input: DeviceInput) throws(Fault) -> DeviceResponse? {
        switch input.operation {
        case .update(let updates): return try apply(updates, of: input)
        case .signOut(let pattern, let ends): return try editor.signOut(pattern, ends: ends)
        case .removeTokens(let pattern, let kind, let type):
            return try editor.removeTokens(of: pattern, kind: kind, type: type)
        case .erase(let user): return try editor.erase(user)
        case .list(let query):
            let page = try registry.table.page(query, epoch: registry.adoptedEpoch) { name in
                servedInTurn += 1
                return context.mayManage(name, producer: input.producer)
            }
            return .page(page)
        }
    }

    private func apply(_ updates: [DeviceUpdate], of input: DeviceInput) throws(Fault) -> DeviceResponse? {
        guard updates.count <= DeviceInput.updatesMax else {
            throw Fault(.badField, "the batch has \(updates.count) devices; send at most \(DeviceInput.updatesMax)")
        }
        let caller = DeviceEditor.Caller(
            producer: input.producer, tokensMax: input.tokensMax, topicScope: input.topicScope,
            renewsAfterMilliseconds: min(Self.renewalMilliseconds, context.settings.deviceTokenKeepMilliseconds / 6),
            isImport: input.keepsOwners)
        progressEpoch = registry.adoptedEpoch
        for index in progress.next..<updates.count {
            guard hasRoomInTurn else { return nil }
            do throws(Fault) {
                var ignored: Fault? = input.keepsOwners ? editor.reasonToSkip(updates[index]) : nil
                if ignored == nil { ignored = try apply(updates[index], by: caller) }
                if let ignored { progress.refused.append(DeviceRefusal(index: index, fault: ignored, isSkip: true)) }
            } catch {
                progress.refused.append(DeviceRefusal(index: index, fault: error))
            }
            progress.next += 1
            servedInTurn += 1 + updates[index].listedTopicCount / WorkMeter.topicsPerDevice
        }
        let accepted: Int = updates.count - progress.refused.count { !$0.isSkip }
        return .updated(accepted: accepted, created: progress.created, refused: progress.refused)
    }

    /// Applies one update, and returns a fault that describes the part of it that was ignored, if any.
    private func apply(_ update: DeviceUpdate, by caller: DeviceEditor.Caller) throws(Fault) -> Fault? {
        var update: DeviceUpdate = update
        let ignored: Fault? = update.keepPlatform(in: registry.table)
        let outdated: Fault? = caller.isImport ? update.keepRegisteredTokens(in: registry.table) : nil
        if try editor.apply(update, by: caller).isNew { progress.created += 1 }
        return ignored ?? outdated
    }

    private func register(_ input: DeviceTokenInput) throws(Fault) -> Reply {
        guard input.name.isNamed, input.destination.kind != .startToken || !input.attributesType.isEmpty else {
            let detail = "a device token needs a user or device, and a start token an attributes type"
            throw Fault(.badField, detail, at: "device")
        }
        var update = DeviceUpdate(name: input.name)
        update.tokens = [DeviceUpdate.Token(input.destination, attributesType: input.attributesType)]
        update.environment = input.destination.environment
        let caller = DeviceEditor.Caller(
            producer: input.producer, tokensMax: input.tokensMax, renewsAfterMilliseconds: 0)
        let isNew = try editor.apply(update, by: caller).changesTokens
        return .registered(isNew: isNew, instance: 0, tokens: registry.table.tokens(of: input.name).count)
    }

    private func unregister(_ input: DeviceTokenInput) -> Reply {
        // Leave the token alone if it now belongs to another user's device.
        guard let name = registry.table.owner(of: input.destination),
            input.name.user.isEmpty || name.user == input.name.user
        else { return .unregistered(wasKnown: false, instance: 0, tokens: 0) }
        editor.removeTokens(of: name) { $0.destination == input.destination }
        return .unregistered(wasKnown: true, instance: 0, tokens: registry.table.tokens(of: name).count)
    }
}
