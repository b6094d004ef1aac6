package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
package import CarillonEvents
package import CarillonPrimitives
package import CarillonRows
import Wire

/// Makes an update token serve one activity in the whole cluster (Docs/Internals/Cluster.md).
///
/// Whenever a node gains a token, by a registration, an import or loading a shard, it asks all other owners whether
/// they have it too. Of two nodes that do, the one that gained it later therefore finds the other. Nothing of this is
/// stored: after a failover, the next owner asks again.
///
/// Only the node that has the token in the lower shard decides. Two deciders could each give way to the other, because
/// their clocks and registries differ.
package final class RivalFinder {
    /// How long added tokens are gathered, and how often the list of owners is read.
    private static let roundMilliseconds: Int64 = 500
    private static let addedPerTurn: Int = 4_096
    /// Messages beyond this many in one turn are dropped. Their senders repeat them.
    private static let inboxMax: Int = 32
    /// A turn reads its clock once, so a message may arrive this much later than the time that it is handled with.
    private static let turnMilliseconds: Int64 = 50

    private var own: OwnerAddress?
    private var links: [RivalLink] = []
    private var inbox: [RivalMessage] = []
    private var nextRoundAt: BootTime = .distantPast
    /// How many of the added tokens this round has yet to look at.
    private var leftInRound: Int = 0

    /// Returns the owners. It is called in every round, so it must be cheap.
    package var findOwners: () -> OwnerDirectory = { OwnerDirectory() }

    private let context: OwnerContext
    private let tokens: UpdateTokens
    private let judge: RivalJudge

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer) {
        self.context = context
        tokens = events.tokens
        judge = RivalJudge(context: context, events: events, cards: cards)
    }

    private var now: Moment { context.now }

    /// When `takeTurn` next has work. A new owner needs no turn of its own, because members ping each other.
    package var deadline: BootTime {
        guard inbox.isEmpty, leftInRound == 0 else { return now.boot }
        let hasGained: Bool = tokens.gained.addedCount > 0 || !tokens.gained.loadedShards.isEmpty
        var next: BootTime = hasGained ? min(nextRoundAt, judge.deadline) : judge.deadline
        for link in links { next = min(next, link.deadline) }
        return max(next, now.boot)
    }

    /// Queues a `RivalMessage` until the end of the turn, when the node knows whether it has a lease. Returns false if
    /// the bytes are not such a message.
    package func receive(_ bytes: [UInt8]) -> Bool {
        guard let message = RivalMessage(bytes: bytes) else { return false }
        if inbox.count < Self.inboxMax { inbox.append(message) }
        return true
    }

    /// Call it before the turn releases events, so that a token that has lost gets no more.
    package func takeTurn() {
        if nextRoundAt <= now.boot { beginRound() }
        if !inbox.isEmpty { readMessages() }
        if leftInRound > 0 { queueAdded() }
        if judge.deadline <= now.boot { judge.resendDue() }
        for link in links where link.deadline <= now.boot {
            guard let message = link.takeMessage(about: tokens.active, apps: context.settings.apps, now: now) else {
                continue
            }
            send(message, to: link.address)
        }
    }

    private func beginRound() {
        nextRoundAt = now.boot + Self.roundMilliseconds
        let owners: OwnerDirectory = context.featureLevel.supports(.tokenRivals) ? findOwners() : OwnerDirectory()
        own = owners.own
        links = (own == nil ? [] : owners.others).map { address in
            let link: RivalLink = link(to: address.node) ?? RivalLink(to: address)
            link.address = address
            return link
        }
        tokens.gained.isWatched = !links.isEmpty
        leftInRound = tokens.gained.addedCount
        let loaded: Set<UInt16> = tokens.gained.loadedShards.filter {
            context.shards.serves($0) || !context.shards.owns($0)
        }
        tokens.gained.removeLoaded(loaded)
        for link in links { link.sweep.add(loaded) }
    }

    private func link(to node: NodeID) -> RivalLink? { links.first { $0.address.node == node } }

    /// Queues a question about each added token whose row is committed. The others wait for the next round.
    private func queueAdded() {
        let count: Int = min(leftInRound, Self.addedPerTurn)
        leftInRound -= count
        for _ in 0..<count {
            guard let added = tokens.gained.takeAdded(), context.shards.owns(added.shard) else { continue }
            let shard: OwnedShardState = context.shards[added.shard]
            if min(added.batch, shard.written) <= shard.committed {
                for link in links { link.ask(RivalLink.Question(token: added.token, shard: added.shard)) }
            } else {
                tokens.gained.add(added.token, in: added.shard, batch: added.batch)
            }
        }
    }

    private func send(_ message: RivalMessage, to address: OwnerAddress) {
        guard let own else { return }
        var message: RivalMessage = message
        message.sender = own
        context.outbox.emit(.partitionMessage(message.bytes, shard: address.shard, isRelayed: message.isRelayed))
    }

    private func readMessages() {
        // A message goes to the owner of a shard, which may be another node than its sender thought.
        for message in inbox where message.receiver == own?.node {
            if let respondedAt = message.respondedAt {
                read(response: message, lead: lead(ofClockAt: respondedAt, askedAt: message.askedAt))
            } else {
                respond(to: message)
            }
        }
        inbox = []
    }

    /// By how many milliseconds another node's clock is certainly ahead of this one's; negative if it is behind. It was
    /// read between the question and now.
    private func lead(ofClockAt reading: WallTime, askedAt: WallTime) -> Int64 {
        reading - min(max(reading, askedAt - Self.turnMilliseconds), now.wall + Self.turnMilliseconds)
    }

    private func respond(to message: RivalMessage) {
        var response = RivalMessage()
        response.receiver = message.sender.node
        response.isRelayed = message.isRelayed
        response.number = message.number
        response.askedAt = message.askedAt
        response.respondedAt = now.wall
        let apps: [UInt16?] = message.apps.map { context.appIndex[$0] }
        // Hardly any token is kept, so one buffer serves all.
        var address: [UInt8] = []
        for (position, question) in message.questions.enumerated() {
            guard let app = apps[Int(question.app)] else { continue }
            address.removeAll(keepingCapacity: true)
            address += message.addresses[question.address]
            let token = Destination(kind: .token, app: app, address: address)
            // In the same shard it is the same registration, and one of the two nodes is its former owner.
            guard let claim = tokens.claim(to: token), claim.shard != question.shard else { continue }
            if claim.shard < question.shard {
                link(to: message.sender.node)?.ask(RivalLink.Question(token: token, shard: claim.shard))
            } else if !context.mayExchange(in: claim.shard) {
                response.findings.append(RivalMessage.Finding(question: UInt16(position), claim: nil))
            } else if let ruling = question.ruling, ruling.applies(to: claim) {
                judge.obey(ruling, on: token)
            } else {
                response.findings.append(RivalMessage.Finding(question: UInt16(position), claim: claim))
            }
        }
        send(response, to: message.sender)
    }

    private func read(response: RivalMessage, lead: Int64) {
        guard let link = link(to: response.sender.node), let asked = link.complete(with: response) else { return }
        var open: Set<Int> = []
        for finding in response.findings where Int(finding.question) < asked.count {
            open.insert(Int(finding.question))
            let token: Destination = asked[Int(finding.question)].token
            guard let claim = tokens.claim(to: token) else { continue }
            guard let rival = finding.claim, claim.shard < rival.shard, context.mayExchange(in: claim.shard) else {
                tokens.gained.add(token, in: claim.shard, batch: 0)
                continue
            }
            let ruling: RivalMessage.Ruling = judge.decide(token, own: claim, rival: rival, lead: lead)
            link.ask(RivalLink.Question(token: token, shard: claim.shard, ruling: ruling))
        }
        for (position, question) in asked.enumerated() {
            guard let ruling = question.ruling, ruling.outcome != .stays, !open.contains(position) else { continue }
            judge.noteRivalGone(of: question.token, by: ruling)
        }
    }
}
