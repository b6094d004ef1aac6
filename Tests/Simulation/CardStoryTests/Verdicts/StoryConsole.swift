import CarillonAPI
import CarillonConfiguration
import CarillonOverview
import CarillonPipeline
import CarillonPrimitives
import Codes
import Foundation
import LiveActivity
import Wire

@testable import CarillonNode
@testable import CarillonPages

/// `carillon why` and the console, from the documents of a story's nodes.
@MainActor struct StoryConsole {
    private let nodes: [(name: String, documents: ActivityDocuments)]
    private let node: StoryNode

    init(_ node: StoryNode) {
        var settings = Settings()
        settings.apps = [AppSettings()]
        settings.apps[0].name = StoryNode.app
        self.node = node
        nodes = node.members.compactMap { member in
            guard let pipeline = member.pipeline else { return nil }
            let documents = ActivityDocuments(
                core: pipeline.core, gateway: pipeline.gateway, history: EventHistory(core: pipeline.core, apns: nil),
                settings: settings, nodeName: member.name)
            return (member.name, documents)
        }
    }

    func why(_ text: String) -> (isWell: Bool, text: String, json: JSONValue) { why(text, search(text)) }

    /// What is said about each of the activities that the cluster knows.
    func verdicts(on names: [String]) -> [String: Verdict] {
        let waiting = nodes.map {
            (Question(.waiting, of: $0.name), NodeResponse.read($0.documents.waitingDocument(now: node.now)))
        }
        let overview = html(of: "/", Dictionary(uniqueKeysWithValues: waiting))
        return Dictionary(
            uniqueKeysWithValues: names.compactMap { name in verdict(on: name, overview).map { (name, $0) } })
    }

    private func verdict(on name: String, _ overview: String) -> Verdict? {
        let found = search(name)
        guard let owner = found.first(where: { $0.document?["names"]?.array?.isEmpty == false }),
            let target = Target(app: StoryNode.app, kind: .activity, name: name)
        else { return nil }
        let (why, document) = (why(name, found), document(of: name, on: owner.name) ?? .null)
        let address = "/console/name?app=\(StoryNode.app)&activity=\(name)"
        let page = html(of: address, [Question(.name(target)): .success(document)])
        let lead = page.components(separatedBy: "</section>")[0].components(separatedBy: "<p class=\"lead\">").last
        let listed = nodes.first { $0.name == owner.name }?.documents.listDocument(
            nil, holding: name, after: 0, now: node.now)
        let row = (try? NodeResponse.read(listed ?? []).get())?["names"]?.array?.first { $0["name"]?.string == name }
        // The headline and each row of a table.
        let mentions = overview.components(separatedBy: "<section").flatMap { $0.components(separatedBy: "<tr>") }
            .filter { $0.contains("<bdi>\(name)</bdi>") }
        let answers = [
            Verdict.Answer(
                source: "why", lead: Self.lead(of: why.json),
                text: why.text,
                isWell: why.isWell),
            Verdict.Answer(
                source: "the page", lead: Self.words(in: lead ?? ""), text: page,
                isWell: page.contains("class=\"answer good")),
        ]
        return Verdict(
            answers: answers, status: PlainAnswer.cells(ofName: row ?? .null).last ?? "",
            overview: mentions.map(Self.words).joined(separator: " "))
    }

    /// A refused call comes first in `why`. The statement about the cards is then its first finding.
    private static func lead(of why: JSONValue) -> String {
        let first = why["not_applied"]?.array?.isEmpty == false ? why["findings"]?.array?.first : nil
        return [first?["fact"] ?? why["verdict"], (first ?? why)["advice"]].compactMap { $0?.string }.joined(
            separator: " ")
    }

    private static func words(in html: String) -> String {
        let pieces = html.split(separator: "<").map { $0.split(separator: ">", omittingEmptySubsequences: false).last }
        return pieces.compactMap(\.self).joined().replacingOccurrences(of: "\n", with: " ")
    }

    private func search(_ text: String) -> [NodeResponse] {
        nodes.map {
            let bytes = $0.documents.search.bytes(of: text, PhoneRefusals(), payloadApps: [], now: node.now)
            // A story's nodes serve only the shards that it uses, so `why` would call every search incomplete.
            let document = NodeResponse.read(bytes).map {
                JSONValue.object($0.object?.filter { $0.name != "shards" } ?? [])
            }
            return NodeResponse(name: $0.name, result: document)
        }
    }

    private func why(_ text: String, _ found: [NodeResponse]) -> (isWell: Bool, text: String, json: JSONValue) {
        PlainAnswer.why(text, found, activity: { owner, _, name in document(of: name, on: owner) })
    }

    private func document(of name: String, on owner: String) -> JSONValue? {
        guard let key = Key(app: StoryNode.app, kind: .activity, name: name) else { return nil }
        let bytes = nodes.first { $0.name == owner }?.documents.keyDocument(
            of: key, at: nil, holding: "", after: 0, showsPayloads: false, now: node.now)
        return try? NodeResponse.read(bytes ?? []).get()
    }

    /// Stories have no status documents, so the page is told that the cluster is healthy.
    private func html(of address: String, _ responses: [Question: PageData.Response]) -> String {
        let own = nodes[0].name
        let status: JSONValue = [
            "node": .string(own), "phase": "running", "shards": ["total": 1, "owned": 1, "active": 1],
            "cluster": ["coordinator": .string(own), "is_single": true], "stages": ["route": ["keys": 1]],
        ]
        let data = PageData(
            own: own, nodes: [NodeResponse(name: own, result: .success(status))], responses: responses, earlier: [:],
            now: node.now.wall.milliseconds)
        return Page(address)?.response(data).text ?? ""
    }
}
