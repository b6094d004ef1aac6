internal import CarillonConfiguration
internal import Codes
internal import Loops

/// The cluster that `CARILLON_NAME` and `CARILLON_PEERS` describe.
struct ContainerPeers {
    struct Peer {
        let name: String
        let control: Endpoint

        /// Alphabetical, but with n10 after n9.
        fileprivate var order: (Substring, Int, String) { (name.prefix { !$0.isNumber }, name.count, name) }
    }

    static let variable: String = "CARILLON_PEERS"
    static let controlPort: Int = 7711
    private static let voterCount: Int = 3
    private static let example: String = "n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3"

    let own: Peer
    /// Sorted. The order as written must not matter, or each node could bootstrap its own cluster.
    private let all: [Peer]

    var others: [Peer] { all.filter { $0.name != own.name } }
    var voters: [Peer] { Array(all.prefix(Self.voterCount)) }

    /// Nil without `CARILLON_PEERS`.
    init?(_ environment: [String: String]) throws(Fault) {
        let list: String = Quotes.removed(from: environment[Self.variable] ?? "")
        let entries: [Substring] = list.split { $0 == "," || $0.isWhitespace }
        guard !entries.isEmpty else { return nil }
        var peers: [Peer] = []
        for entry in entries {
            guard let peer = Self.peer(entry) else {
                let detail: String =
                    "entry \(peers.count + 1) is not NAME=HOST or NAME=HOST:PORT, as in \(Self.example); a name has "
                    + "a-z, 0-9, - and _, and starts with a letter"
                throw Fault(variable: Self.variable, detail)
            }
            if let twin = peers.first(where: { $0.name == peer.name || $0.control == peer.control }) {
                throw Fault(variable: Self.variable, "lists the name or the address of \(twin.name) twice")
            }
            peers.append(peer)
        }
        guard peers.count >= Self.voterCount else {
            throw Fault(variable: Self.variable, "must list at least three nodes, including this one: \(Self.example)")
        }
        try Self.checkVoters(among: peers)
        all = peers.sorted { $0.order < $1.order }
        guard let own = all.first(where: { $0.name == ContainerVariables(environment)["CARILLON_NAME"] }) else {
            let names: String = all.map(\.name).joined(separator: ", ")
            throw Fault(
                variable: "CARILLON_NAME", "must be one of \(names); to add a node, list it in \(Self.variable) too")
        }
        self.own = own
    }

    /// The first three entries must also be the lowest, so that neither appending nor reordering changes the voters.
    private static func checkVoters(among peers: [Peer]) throws(Fault) {
        guard let last = peers.prefix(voterCount).max(by: { $0.order < $1.order }),
            let early = peers.dropFirst(voterCount).first(where: { $0.order < last.order })
        else { return }
        let detail: String =
            "\(early.name) sorts before \(last.name); begin with the same three nodes on every host, and give further "
            + "nodes names that sort after theirs"
        throw Fault(variable: variable, detail)
    }

    /// A host without `NAME=` gives the node its first label.
    private static func peer(_ entry: Substring) -> Peer? {
        let parts: [Substring] = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let address: Substring = parts[parts.count - 1].trimmingPrefix("tcp://")
        guard let control = Endpoint(authority: address, defaultPort: controlPort) else { return nil }
        let name = String(parts.count == 2 ? parts[0] : control.host.prefix { $0 != "." })
        guard NodeSettings.isName(name), control.isDestination else { return nil }
        return Peer(name: name, control: control)
    }
}
