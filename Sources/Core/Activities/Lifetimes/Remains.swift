import Delivery

/// Rows of a forgotten name, or of an earlier instance of a name, that are still to be deleted.
struct Remains {
    /// Which update tokens go.
    enum Tokens {
        case none
        case instance(UInt32)
        case all
    }

    /// `Key.nameBytes`.
    let rowKey: [UInt8]
    let shard: UInt16
    /// Nil if a take-over found only the starts.
    var name: Name?
    /// The producer that the starts count against until they are deleted.
    var creator: [UInt8] = []
    var tokens = Tokens.none
    var quarantined: [Destination] = []
    var starts: [DeviceStart] = []
    var startRows: [StartRowKey] = []
    /// The reply to send once all rows are deleted.
    var answer: (origin: UInt64, reply: Reply)?

    var tokenCount: Int {
        switch tokens {
        case .none: 0
        case .instance(let instance): name?.followers.tokenCount(of: instance) ?? 0
        case .all: name?.followers.tokenCount ?? 0
        }
    }

    var lastToken: Destination? {
        switch tokens {
        case .none: nil
        // Once the name is forgotten or has moved away, its tokens are no longer for this deletion to remove.
        case .instance(let instance):
            name?.isUsed == true ? name?.followers.tokens(of: instance).last?.destination : nil
        case .all: name?.followers.lastToken?.destination
        }
    }
}

extension Remains {
    init(of name: Name) { self.init(rowKey: name.rowKey, shard: name.shard, name: name, creator: name.creator) }
}
