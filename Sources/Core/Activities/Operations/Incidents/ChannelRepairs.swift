package import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
import Wire

/// Serves `carillon channel end` and `carillon channel reset`. Nobody knows how many cards a channel has, so both
/// respond with 0.
package struct ChannelRepairs {
    private let context: OwnerContext
    private let keys: KeyStore
    private let publisher: Publisher

    package init(context: OwnerContext, keys: KeyStore, publisher: Publisher) {
        self.context = context
        self.keys = keys
        self.publisher = publisher
    }

    /// Refuses as `ended` if the channel's end has been sent already.
    package func end(_ input: AdminEndInput) {
        respond(to: input) { app throws(Fault) in
            // Cards can subscribe to a channel before its first event.
            guard let keyState = keys.states[input.key] ?? keys.makeKeyState(input.key, app: app) else {
                throw context.outbox.keyLimit
            }
            let seconds: Int32 = context.settings.lifecycles[app]?.dismissAfterSeconds ?? -1
            let end: PublishInput = keyState.makeAdminEnd(
                input, dismissAfterSeconds: seconds, isAppPaused: context.isAppPaused(keyState), now: context.now)
            let instance: UInt32 = try publisher.checks.check(end, end.key, keyState).get()
            _ = publisher.acceptor.accept(end, in: keyState, instance: instance)
        }
    }

    /// Forgets the revision and the IDs, and lets the next event follow an end. Unlike `forget`, it keeps the state,
    /// the timeline and an unsent end. With `skipsEnded`, it refuses as `ended` if the backend has ended the channel.
    package func reset(_ input: AdminEndInput, skipsEnded: Bool) {
        respond(to: input) { _ throws(Fault) in
            guard let keyState = keys.states[input.key], keyState.newest != nil else { throw Fault(.unknownKey) }
            let hasEnded: Bool = keyState.isOver(keyState.instance, now: context.now)
            if skipsEnded, hasEnded && !keyState.isCutShort || keyState.hasUnappliedEnd { throw Fault(.ended) }
            keyState.forgetCalls()
            keys.writer.write(KnownAlerts(), of: keyState)
            keys.writer.touchRecord(keyState)
            guard hasEnded else { return }
            var memory: RunMemory = keyState.runMemory
            memory.closure = .waived
            keys.writer.write(runs: memory, of: keyState)
        }
    }

    private func respond(to input: AdminEndInput, after change: (_ app: UInt16) throws(Fault) -> Void) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        do throws(Fault) {
            guard let entry = keys.channels[input.key], entry.takesEvents else { throw Fault(.unknownChannel) }
            try change(entry.app)
            context.buffer.respondAfterWrites(shard, input.origin, .cards(.changed(devices: 0)))
        } catch {
            guard !error.mayMeanDone else { return context.buffer.refuseAsDone(input.origin, error, in: shard) }
            context.outbox.refuse(input.origin, error.code, error.detail, at: error.place)
        }
    }
}
