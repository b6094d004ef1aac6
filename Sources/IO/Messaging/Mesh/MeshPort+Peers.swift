public import Codes
import Loops

/// Connects to peers, and reconnects when their addresses or keys change.
extension MeshPort {
    /// The interval at which `maintain` checks each peer's links and redials unreachable ones.
    private static let pollMilliseconds: Int64 = 500

    /// Sets the endpoints at which `peer` listens on the control and data planes; nil drops that plane's link. Only a
    /// new address or key causes a new connection, and none is made until the peer's certificate is known.
    /// `certificate` is the name in that certificate, if it differs from `peer`.
    ///
    /// Returns at once. Throws if an endpoint is invalid or there are too many peers.
    public func connect(
        _ peer: String, certificate: String? = nil, control: String?, data: String?, now: Int64
    ) throws(Fault) {
        guard peers[peer] != nil || peers.count < Self.peersMax else {
            throw Fault(.badEndpoint, "more than \(Self.peersMax) peers", at: peer)
        }
        _ = senders.refresh()
        let entry = peers[peer] ?? Peer(certificate: certificate ?? peer)
        guard peers[peer] == nil || entry.endpoints[.control] != control || entry.endpoints[.data] != data else {
            return
        }
        peers[peer] = entry
        entry.endpoints[.control] = control
        entry.endpoints[.data] = data
        for plane in MeshPlane.allCases { try update(peer, entry, plane, now) }
    }

    /// Closes the links to a peer, drops the messages queued for it, and forgets it.
    public func disconnect(_ peer: String) {
        guard let entry = peers.removeValue(forKey: peer) else { return }
        for plane in MeshPlane.allCases { drop(entry, plane) }
    }

    /// Redials a peer that has restarted: its host name may have a new address, and a connection to the old one looks
    /// healthy for seconds. A numeric address is redialed only if `isBalanced` says that it is a load balancer's.
    public func dialAgain(_ peer: String, isBalanced: Bool = false, now: Int64) {
        guard let entry = peers[peer] else { return }
        for plane in MeshPlane.allCases {
            guard let link = entry[plane], isBalanced || !link.endpoint.isNumeric else { continue }
            carryOut(link.start(), peer, link, now)
        }
    }

    /// Redials peers whose address may have changed, and applies DNS results and new keys. Call it every turn with the
    /// milliseconds since boot; most calls do nothing.
    public func maintain(now: Int64) {
        takeResponses(now)
        // libzmq blocks once a thousand monitor events are unread.
        for plane in [MeshPlane.control, .data] where !self[plane].monitor.takeCalm() { readMonitor(plane) }
        keepBounds(now: now)
        guard now >= nextPollAt else { return }
        nextPollAt = now + Self.pollMilliseconds
        _ = senders.refresh()
        for (name, entry) in peers {
            for plane in MeshPlane.allCases { check(name, entry, plane, now) }
            entry.isHeard = false
        }
    }

    private func check(_ name: String, _ entry: Peer, _ plane: MeshPlane, _ now: Int64) {
        do throws(Fault) {
            try update(name, entry, plane, now)
        } catch {
            self[plane].statistics.dialsFailed += 1
        }
        guard let link = entry[plane] else { return }
        carryOut(link.check(now: now, isHeard: entry.isHeard), name, link, now)
    }

    /// Creates, replaces or drops the peer's `MeshLink` for `plane`, to match the peer's current endpoint and keys.
    private func update(_ name: String, _ entry: Peer, _ plane: MeshPlane, _ now: Int64) throws(Fault) {
        let keys = senders.keys(of: entry.certificate)
        guard let text = entry.endpoints[plane], settings.security == nil || !keys.isEmpty else {
            drop(entry, plane)
            return
        }
        if let link = entry[plane], link.text == text, let step = link.replaceKeys(keys) {
            return carryOut(step, name, link, now)
        }
        let endpoint = try Endpoint(peer: text)
        drop(entry, plane)
        linksMade += 1
        let bytesMax = plane == .control ? settings.controlBytesMax : settings.dataBytesMax
        let link = MeshLink(linksMade, plane, endpoint, text: text, keys: keys, bytesMax: bytesMax, now: now)
        entry[plane] = link
        carryOut(link.start(), name, link, now)
    }

    private func drop(_ entry: Peer, _ plane: MeshPlane) {
        guard let link = entry[plane] else { return }
        link.close()
        entry[plane] = nil
    }

    /// Records in `sources` the IP address from which the sender of `message` connected, because DNS may still have its
    /// previous one. Behind NAT that address can lead to another node, so it is recorded only for a peer with a key of
    /// its own, which the handshake checks.
    func noteSource(of message: Multipart) {
        guard let name = senders.name(of: message.userID), !name.isEmpty else { return }
        sources[name] = PeerAddress(message.descriptor)?.host
    }

    // MARK: Dialing

    private func carryOut(_ step: MeshLink.Step, _ name: String, _ link: MeshLink, _ now: Int64) {
        switch step {
        case .nothing: break
        case .ask: ask(name, link, now)
        case .dial(let way):
            do throws(Fault) {
                try dial(link, way, now)
            } catch {
                self[link.plane].statistics.dialsFailed += 1
            }
        }
    }

    private func ask(_ name: String, _ link: MeshLink, _ now: Int64) {
        guard !link.isResolving, resolver.ask(link.endpoint, number: link.number) else { return }
        link.asked(now: now)
        resolving[link.number] = name
        hasAskedResolver = true
    }

    private func takeResponses(_ now: Int64) {
        // `wakeup` is cleared even when no look-up is pending. The resolver may signal after its result was taken, and
        // an uncleared signal would end every wait at once.
        guard hasAskedResolver else { return }
        resolver.wakeup.clear()
        resolver.take(into: &answers)
        for answer in answers {
            guard let name = resolving.removeValue(forKey: answer.number), let entry = peers[name] else { continue }
            let addresses = (try? answer.result.get()) ?? []
            for link in [entry.control, entry.data] {
                guard let link, link.number == answer.number else { continue }
                if addresses.isEmpty { self[link.plane].statistics.resolvesFailed += 1 }
                carryOut(link.resolved(addresses, source: sources[name], now: now), name, link, now)
            }
        }
    }

    private func dial(_ link: MeshLink, _ way: MeshLink.Way, _ now: Int64) throws(Fault) {
        var options = Self.options(link.plane, settings)
        options.isWriteOnly = true
        // libzmq aborts if a connection fails just as it drops a half-sent message. Links are often closed because the
        // peer is going away, so a short linger keeps those two events apart.
        options.lingerMilliseconds = 100
        if let security = settings.security, let key = way.key {
            options.security = .client(certificate: security.certificate, serverKey: key)
        }
        let socket = try Socket(.dealer, context: context, options: options)
        try socket.connect(way.address.description)
        link.use(socket, dialedWith: way.key, now: now)
        self[link.plane].statistics.dialed += 1
    }
}
