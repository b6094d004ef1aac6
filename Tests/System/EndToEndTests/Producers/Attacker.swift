import CLinux
import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Loops
import Messaging
import Wire

/// Carries an attack out, step by step.
final class Attacker: @unchecked Sendable {  // made by one thread and then used by another
    private let trial: Trial
    private let attack: Attack
    private var producers: [RawProducer] = []
    private var peers: [Socket] = []
    private var count = 0
    private let large = [UInt8](repeating: 7, count: 60_000)

    /// `node` is the certificate of a node that the attacker has.
    init(_ trial: Trial, _ attack: Attack, node: Certificate) throws {
        (self.trial, self.attack) = (trial, attack)
        guard !attack.isNode else {
            let home = trial.cluster.node("n1")
            let place = attack == .endlessFromNode ? home.data : home.control
            peers = try (0..<4).map { _ in try connect(to: place, as: node) }
            return
        }
        let identity: [UInt8]? = attack == .twins || attack == .smallTwins ? [1, 2] : nil
        for index in 0..<4 {
            producers.append(try RawProducer(trial, identity: identity))
            if identity == nil || index == 0 { _ = producers[index].open() }
        }
    }

    private func connect(to endpoint: String, as own: Certificate) throws -> Socket {
        var options = SocketOptions()
        options.lingerMilliseconds = 0
        let key = try trial.cluster.clientSettings().nodes[0].serverKey
        if let key { options.security = .client(certificate: own, serverKey: key) }
        let socket = try Socket(.dealer, context: MessagingContext(), options: options)
        try socket.connect(endpoint)
        return socket
    }

    func step() {
        count += 1
        switch attack {
        case .none: poll(nil, 0, 10)
        case .pings, .names, .tokens, .starts, .channels: ask(producers[count % producers.count])
        case .hellos:
            if let new = try? RawProducer(trial) { new.send(.hello(Hello(sequence: 1, client: "x"))) }
        case .idleConnections:
            if let new = try? RawProducer(trial) { producers.append(new) }
            poll(nil, 0, 5)
        case .endlessMessages:
            producers[count % producers.count].send(frames: [[UInt8]](repeating: large, count: 2000))
        case .twins: producers[count % producers.count].send(frames: [large])
        case .smallTwins:
            guard let new = try? RawProducer(trial, identity: [1, 2]) else { break }
            new.send(frames: [[UInt8]](repeating: large, count: 15))
            _ = new.receive(within: 30)
        case .claims:
            let number = (0..<4).map { _ in UInt8.random(in: 0...255) }
            if let new = try? RawProducer(trial, identity: [0] + number) { producers.append(new) }
            if producers.count > 500 { producers.removeFirst(100) }
            poll(nil, 0, 5)
        case .endlessFromNode:
            _ = peers[count % peers.count].send([[UInt8]](repeating: large, count: 2000))
            poll(nil, 0, 5)
        case .floodFromNode: if peers[count % peers.count].send([[1, 2, 3]]) != .sent { poll(nil, 0, 1) }
        }
    }

    /// Sends a request that costs something, and takes answers now and then.
    private func ask(_ producer: RawProducer) {
        let sequence = Int64(count)
        switch attack {
        case .names:
            var event = Event.update(Event.target(activity: "match/\(count)"), count)
            event.sequence = sequence
            producer.send(.publish(event))
        case .tokens:
            let digits = String(UInt64(count) | 1 << 63, radix: 16)
            if let token = PushToken(digits) {
                let target = Event.target(activity: "match/\(count / 900)")
                producer.send(.register(Registration(sequence: sequence, target: target, token: token)))
                // So that APNs hears of them.
                if count % 100 == 0 { producer.send(.publish(Event.update(target, count))) }
            }
        case .starts where count <= 64:
            guard let token = PushToken(String(UInt64(count) | 1 << 63, radix: 16)) else { break }
            let device = Registration(
                sequence: sequence, app: Trial.app, ordinaryToken: token, user: "u", device: "\(count)")
            producer.send(.register(device))
        case .starts:
            var event = Event.start(Event.target(activity: "match/\(count)"), 0, id: "s", user: "u")
            event.sequence = sequence
            producer.send(.publish(event))
        case .channels:
            producer.send(
                .channel(
                    ChannelRequest(
                        sequence: sequence, action: .create, app: Trial.app, channel: "match/\(count)",
                        storage: .mostRecent)))
        default: producer.send(.ping(sequence: sequence))
        }
        if count % 64 == 0 { while producer.receive(within: 0) != nil {} }
    }
}
