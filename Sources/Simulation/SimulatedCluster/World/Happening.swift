internal import CarillonDelivery
internal import Wire

/// Everything that can happen in a world.
enum Happening: Sendable {
    // MARK: Nodes

    /// A message is due at its receiver.
    case arrive(Parcel)
    /// A node's core has something to do.
    case turn(Int, run: Int)
    /// A node's sending loop has something to do.
    case loop(Int, run: Int)
    /// A node's sending loop writes what it has chosen.
    case flush(Int, run: Int)
    /// A node's store has written what it was writing.
    case commit(Int, run: Int)
    /// A node that crashed starts again.
    case start(Int)

    // MARK: APNs

    /// The bytes of a request are at APNs.
    case push(PushUnderWay)
    /// A request about channels is there.
    case manage(ManagementUnderWay)
    /// Something from APNs reaches a node's sending loop.
    case apple(Int, run: Int, AppleNews)
    /// A response about a channel reaches a node's core.
    case managed(Int, run: Int, intent: UInt64, AppleResponse?, kind: ManagementUnderWay.Kind)
    /// Deliveries reach devices.
    case deliver

    // MARK: Producers and devices

    /// A producer makes an event.
    case publish(Int)
    /// A producer tries again what is not answered.
    case retry(Attempt.Wish)
    /// A request reaches the node it was sent to.
    case client(UInt64)
    /// A producer's request times out.
    case timeOut(UInt64)
    /// A response reaches its producer.
    case response(UInt64, ProducerResponse)
    /// A device goes off or on.
    case online(phone: Int, Bool)
    /// APNs learns that a token is dead.
    case die(phone: Int)
    /// A phone must have been sent this event by now, or a newer one.
    case served(phone: Int, number: Int)
    /// An instance must have begun on a device by now.
    case begun(producer: Int, instance: Int)
    /// The backend, apps and operator of a story act.
    case story

    // MARK: Faults

    case fault(Fate)
    /// The nemesis considers injecting an aimed fault.
    case nemesis
    /// Time for the plan to go on.
    case scheme
    /// Healing was some seconds ago, so there must be a coordinator.
    case calm
    /// All nodes must know of this restart by now.
    case seen(Int, run: Int)
    /// An operator looks for shards that are stuck.
    case operatorLooks
    /// A node restarts, with an empty data directory unless `keepsDisk` is set.
    case beginAnew(Int, run: Int, keepsDisk: Bool)
    /// A node is told to stop.
    case drain(Int, run: Int)
    /// A node has handed over its shards and exits.
    case drained(Int, run: Int)
}

/// One request to APNs on its way.
struct PushUnderWay: Sendable {
    var node: Int
    var run: Int
    var id: FlightID
    /// The node's and APNs' number of the connection.
    var connection: LinkID
    var appleConnection: UInt64
    var stream: Int32
    var destination: Destination
    var item: PushItem
    var body: [UInt8]
    /// The response does not come back.
    var losesResponse: Bool
    /// Its stream is reset in the place of an answer.
    var isReset = false
}

/// One request about channels on its way.
struct ManagementUnderWay: Sendable {
    enum Kind: Sendable {
        case create(stored: Bool)
        case read
        case delete
        case list
    }

    var node: Int
    var run: Int
    var intent: UInt64
    var app: UInt16
    var kind: Kind
    var channelID: [UInt8]?
    var losesResponse: Bool
}

/// An event on a connection to APNs, delivered to a node's sending loop.
enum AppleNews: Sendable {
    case opened(LinkID)
    case answered(FlightID, CarillonDelivery.ProviderResponse)
    case reset(FlightID, isRefused: Bool)
    case streams(LinkID, Int)
    case goAway(LinkID, reason: String?, unprocessed: [FlightID])
    /// The connection has broken, or could not be opened.
    case closed(LinkID)
    case pong(LinkID)
}

/// A fault that was decided and happens at its time.
enum Fate: Sendable {
    case crash(Int, downMilliseconds: Int64)
    case loseDisk(Int)
    case pause(Int, milliseconds: Int64)
    /// The virtual machine of a node is paused, and its boot clock stands still.
    case suspend(Int, milliseconds: Int64)
    /// Somebody sets the wall clock of a node forward or back.
    case setClock(Int, byMilliseconds: Int64)
    case stallCore(Int, milliseconds: Int64)
    case stallLoop(Int, milliseconds: Int64)
    case cut([(Int, Int)], milliseconds: Int64)
    /// No data gets through; control messages do.
    case cutData([(Int, Int)], milliseconds: Int64)
    /// Only data messages of at most `bytesMax` bytes get through.
    case narrow([(Int, Int)], bytesMax: Int, milliseconds: Int64)
    case mend([(Int, Int)])
    case slow(Int, extra: Int64, milliseconds: Int64)
    case quicken(Int)
    case reset(Int, Int)
    case slowDisk(Int, milliseconds: Int64)
    case failDisk(Int, milliseconds: Int64)
    /// The disk takes no writes for so long that others are to take over.
    case sickenDisk(Int, DiskState, milliseconds: Int64)
    /// APNs is out of reach of one node, or of all.
    case outage(Int?, milliseconds: Int64)
    /// APNs resets every stream, whether it has carried out the request or not.
    case streamResets(milliseconds: Int64)
    case refusals(Int, overloaded: Bool)
    case appleCut(Int)
    /// APNs denies a producer's channel, for good if there is no length.
    case loseChannel(producer: Int, milliseconds: Int64?)
    /// The connections that a node has to APNs stay open and serve no request any more.
    case sickConnections(Int, AppleLink.Sickness)
    /// Somebody sets the wall clock of a node, and puts it right after a while.
    case stepClock(Int, byMilliseconds: Int64, milliseconds: Int64)
}

extension Fate {
    /// How long the fault disturbs communication between nodes, in milliseconds.
    var deafMilliseconds: Int64 {
        switch self {
        case .pause(_, let length), .suspend(_, let length), .stallCore(_, let length), .cut(_, let length),
            .cutData(_, let length), .narrow(_, _, let length), .slow(_, _, let length), .slowDisk(_, let length),
            .failDisk(_, let length), .sickenDisk(_, _, let length):
            length
        case .crash, .loseDisk, .stallLoop, .mend, .quicken, .reset, .outage, .streamResets, .refusals, .appleCut,
            .setClock, .sickConnections, .stepClock, .loseChannel:
            0
        }
    }
}
