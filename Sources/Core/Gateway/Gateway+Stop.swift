package import CarillonCluster
import CarillonCoordination
import Wire

/// How the gateway treats callers while the node shuts down.
extension Gateway {
    /// The stages of an orderly stop.
    package enum Stage: Comparable, Sendable {
        /// The node has not been told to stop.
        case serving
        /// The node hands its shards to others. It still takes events, and routes them to their new owners.
        case handingOff
        /// The node finishes what it has accepted. It refuses new events, and making or deleting channels.
        case finishing
    }

    var takesEvents: Bool { stage != .finishing }

    /// Whether a load balancer should send callers to this node. Requests that come before `StartGate` opens are
    /// queued.
    package func isReady(_ core: NodeCore) -> Bool { stage == .serving && core.isReadyForCallers }

    /// Tells every session which other nodes to connect to, and has the core hand off its shards. With `isFinal` the
    /// node leaves the cluster permanently. Only the first call has an effect.
    package mutating func beginStop(isFinal: Bool, _ core: NodeCore) {
        guard stage == .serving else { return }
        stage = .handingOff
        let others = core.state.present.map(\.member).filter { $0.id != core.id && !$0.producers.isEmpty }
        let goAway = GoAway(
            reason: "the node is shutting down", endpoints: others.prefix(16).map(\.producers), afterMilliseconds: 1000)
        for serial in sessions.serials {
            guard let session = sessions[serial], !session.connection.isLockstep else { continue }
            respond(.goAway(goAway), to: session.connection)
        }
        effects.append(.input(.drain(isFinal: isFinal)))
    }

    /// Refuses new events from now on.
    package mutating func refuseEvents() { stage = .finishing }
}
