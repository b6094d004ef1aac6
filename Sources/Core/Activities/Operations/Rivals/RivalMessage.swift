import CarillonActivityTypes
import CarillonEvents
import CarillonPrimitives
import CarillonRows
import Wire

/// Asks a node which of some update tokens it has too, or responds to that. It may be lost, repeated or late.
struct RivalMessage {
    /// What the asking node has decided about the asked node's registration of a token.
    struct Ruling {
        enum Outcome: UInt8 {
            /// It stays, and the asking node has removed its own.
            case stays = 1
            /// It goes, unless it was repeated meanwhile, which makes it the later one.
            case isEarlier = 2
            case isRefused = 3
        }

        var outcome: Outcome = .stays
        /// The times of the claim that was judged, by the asked node's clock.
        var since: WallTime = .zero
        var registeredAt: WallTime = .zero
        /// Whether the two registrations are in parts of one split activity.
        var isSameActivity: Bool = false
        var isOtherUser: Bool = false

        func applies(to claim: TokenClaim) -> Bool {
            claim.since == since && (outcome != .isEarlier || claim.registeredAt == registeredAt)
        }
    }

    struct Question {
        /// A position in `apps`, because the indexes of apps differ between nodes.
        var app: UInt16 = 0
        /// Where the token lies in `addresses`.
        var address: Range<Int> = 0..<0
        /// The shard in which the asking node has the token.
        var shard: UInt16 = 0
        var ruling: Ruling?
    }

    /// Says that the asked node has the token of a question.
    struct Finding {
        /// The question's position in its message.
        var question: UInt16 = 0
        /// Nil if the token's shard cannot be changed now, so that the question must be asked again.
        var claim: TokenClaim?
    }

    static let questionsMax: Int = 1_024
    /// The first byte, which tells this message from others. It lies where a `PartitionMessage` has its version.
    private static let tag: UInt8 = 0x81

    var sender = OwnerAddress(node: .none, shard: 0)
    var receiver: NodeID = .none
    /// Whether the message goes through a third node, because the direct link may be down.
    var isRelayed: Bool = false
    /// Identifies the questions. A response repeats it, and `askedAt`.
    var number: Int64 = 0
    /// When this attempt was sent, by the asking node's clock.
    var askedAt: WallTime = .zero
    /// When the response was made, by the asked node's clock; nil if this is no response.
    var respondedAt: WallTime?
    var apps: [String] = []
    var questions: [Question] = []
    /// Contains the tokens of all questions, so that a question needs no allocation.
    var addresses: [UInt8] = []
    var findings: [Finding] = []

    init() {}

    init?(bytes: [UInt8]) {
        var message = RivalMessage()
        guard bytes.first == Self.tag, Coder.decode(bytes, { message.code(&$0) }),
            message.questions.allSatisfy({ Int($0.app) < message.apps.count }), message.sender.shard < Shard.count
        else { return nil }
        self = message
        addresses = bytes
    }

    var bytes: [UInt8] {
        var copy: RivalMessage = self
        let capacity: Int = 256 + addresses.count + 8 * questions.count
        return Coder.encode(capacity: capacity) { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        _ = coder.coded(Self.tag)
        sender.node = NodeID(high: coder.coded(sender.node.high), low: coder.coded(sender.node.low))
        coder.field(&sender.shard)
        receiver = NodeID(high: coder.coded(receiver.high), low: coder.coded(receiver.low))
        coder.field(&isRelayed)
        coder.field(&number)
        coder.time(&askedAt)
        coder.optional(&respondedAt, blank: .zero) { $1.time(&$0) }
        coder.list(&apps, limit: Self.questionsMax, smallest: 2, blank: "") { $1.text(&$0, limit: Key.appBytesMax) }
        let buffer: [UInt8] = addresses
        buffer.withUnsafeBytes { addresses in
            coder.list(&questions, limit: Self.questionsMax, smallest: 7, blank: Question()) {
                $0.code(&$1, addresses: addresses)
            }
        }
        coder.list(&findings, limit: Self.questionsMax, smallest: 3, blank: Finding()) { finding, coder in
            coder.field(&finding.question)
            coder.optional(&finding.claim, blank: TokenClaim()) { $0.code(&$1) }
        }
    }
}

extension RivalMessage.Question {
    /// Afterwards `address` is a range of the coder's bytes.
    fileprivate mutating func code(_ coder: inout Coder, addresses: UnsafeRawBufferPointer) {
        coder.field(&app)
        address = coder.place(of: UnsafeRawBufferPointer(rebasing: addresses[address]), limit: TokenRow.addressBytesMax)
        coder.field(&shard)
        coder.optional(&ruling, blank: RivalMessage.Ruling()) { ruling, coder in
            coder.choice(&ruling.outcome)
            coder.time(&ruling.since)
            coder.time(&ruling.registeredAt)
            coder.field(&ruling.isSameActivity)
            coder.field(&ruling.isOtherUser)
        }
    }
}
