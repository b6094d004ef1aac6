/// `placement`: reads or changes how shards are spread over the nodes. The response is a `PlacementReport`. It also
/// pauses and resumes an app, which the coordinator commits in the same way; the response is then an `AppPause`.
public struct PlacementRequest: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "placement"
    package static let weights: ClosedRange<Int64> = 0...1000

    package enum Action: String, CaseIterable, Sendable {
        case status, drain, resume, weight
        case resetWeight = "reset-weight"
        case pauseRebalancing = "pause-rebalancing"
        case resumeRebalancing = "resume-rebalancing"
        case pauseApp = "pause-app"
        case resumeApp = "resume-app"

        package var isAboutApp: Bool { self == .pauseApp || self == .resumeApp }

        var needsNodes: Bool { [.drain, .resume, .weight, .resetWeight].contains(self) }
    }

    package var sequence: Int64 = 0
    package let action: Action
    package let nodes: [String]
    /// The new weight, for `Action.weight`.
    package let weight: UInt16?
    package let isDryRun: Bool
    /// Empty unless the action is about an app.
    package let app: String

    package init(
        _ action: Action, nodes: [String] = [], weight: UInt16? = nil, app: String = "", isDryRun: Bool = false
    ) {
        self.app = app
        self.action = action
        self.nodes = nodes
        self.weight = weight
        self.isDryRun = isDryRun
    }

    package var isReadOnly: Bool { action == .status || isDryRun }

    var traits: RequestTraits {
        let names: String = nodes.joined(separator: " ")
        let (command, subject): (String, String) =
            switch action {
            case .status: ("rebalance", "")
            case .drain: ("node drain", names)
            case .resume: ("node resume", names)
            case .weight, .resetWeight: ("node weight", "\(names) \(weight?.description ?? "default")")
            case .pauseRebalancing: ("rebalance pause", "")
            case .resumeRebalancing: ("rebalance resume", "")
            case .pauseApp: ("app pause", app)
            case .resumeApp: ("app resume", app)
            }
        return RequestTraits(
            command, right: action == .status ? .inspect : .administer,
            scope: action.isAboutApp && !isDryRun ? .app(app) : .cluster, weight: 2_500,
            dependsOnOrder: !isReadOnly, audit: isReadOnly ? .never : .always, subject: subject)
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        let action = try header.requireWord("action", Action.self)
        let single = try header.text("node", limit: Member.nameBytesMax)
        let nodes =
            try header.strings("nodes", entries: 256, limit: Member.nameBytesMax) + (single.isEmpty ? [] : [single])
        guard nodes.isEmpty != action.needsNodes else {
            throw header.fault("nodes", nodes.isEmpty ? "missing" : "not allowed with this action")
        }
        self.action = action
        self.nodes = nodes
        weight = action == .weight ? UInt16(try header.require("weight", in: Self.weights)) : nil
        isDryRun = try header.flag("dry_run")
        app = action.isAboutApp ? try header.requireText("app", limit: Key.appBytesMax) : ""
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.string("action", action.rawValue)
        header.strings("nodes", nodes)
        header.integer("weight", weight.map { Int64($0) })
        header.flag("dry_run", isDryRun)
        header.text("app", app)
    }
}
